// Turns numbers, strings and the buffers of NuRaft into bytes, and back.
#pragma once

#include <cstdint>
#include <cstring>
#include <libnuraft/nuraft.hxx>
#include <mutex>
#include <string>
#include <string_view>

using nuraft::buffer;
using nuraft::cs_new;
using nuraft::ptr;
using Lock = std::lock_guard<std::recursive_mutex>;

// FNV-1a, cut to 48 bits so that every JSON parser reads it exactly.
inline uint64_t hash_of(std::string_view bytes) {
  uint64_t hash = 14695981039346656037u;
  for (unsigned char byte : bytes) hash = (hash ^ byte) * 1099511628211u;
  return (hash ^ hash >> 48) & 0xffffffffffff;
}

inline std::string to_bytes(const buffer& from) { return {reinterpret_cast<char*>(from.data_begin()), from.size()}; }

inline ptr<buffer> to_buffer(std::string_view bytes) {
  ptr<buffer> to = buffer::alloc(bytes.size());
  std::memcpy(to->data_begin(), bytes.data(), bytes.size());
  return to;
}

inline std::string number(uint64_t value) { return {reinterpret_cast<char*>(&value), sizeof value}; }
inline std::string field(const std::string& bytes) { return number(bytes.size()) + bytes; }

// Decodes number() and field(). Data that ends early yields zeros and short strings.
struct Reader {
  std::string_view rest;

  std::string take(size_t size) {
    std::string bytes(rest.substr(0, size));
    rest.remove_prefix(bytes.size());
    return bytes;
  }
  uint64_t number() {
    uint64_t value = 0;
    take(sizeof value).copy(reinterpret_cast<char*>(&value), sizeof value);
    return value;
  }
  std::string field() { return take(number()); }
};
