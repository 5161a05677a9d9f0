#include "harness/record/history/compressed_bytes.h"

#include <fmt/format.h>
#include <zlib.h>
#include <zstd.h>

#include <algorithm>
#include <new>
#include <vector>

#include "checker/formats/history_reader.h"

namespace ordeal::harness {
namespace {

constexpr std::size_t gzip_piece = std::size_t{64} << 10;
constexpr int gzip_window = 15 + 16;  // for zlib this means the largest window, with gzip's header

Bytef* as_zlib_bytes(char* text) {
  return reinterpret_cast<Bytef*>(text);
}

// Feeds a decoder with a sequence of frames (gzip calls them members), and reports damaged or truncated input.
class Decompressed : public checker::ByteSource {
 public:
  Decompressed(std::unique_ptr<checker::ByteSource> compressed, std::string name, const char* format, std::size_t piece)
      : compressed_(std::move(compressed)), name_(std::move(name)), format_(format), input_(piece) {}

  std::size_t read(std::span<char> into) final {
    do {
      if (unread_.empty() && !last_.may_hold_output) {
        unread_ = std::span(input_).first(compressed_->read(input_));
        if (unread_.empty() && last_.ends_frame) return 0;
        if (unread_.empty()) reject("unexpected end of data; the file may have been cut short");
      }
      last_ = decode(unread_, into);
      unread_ = unread_.subspan(last_.consumed);
      consumed_ += last_.consumed;
      if (last_.error != nullptr) reject(last_.error);
    } while (last_.produced == 0);
    produced_ += last_.produced;
    checker::check_expansion(name_, consumed_, produced_);
    return last_.produced;
  }

  void rewind() final {
    compressed_->rewind();
    reset();
    unread_ = {};
    last_ = {};
    consumed_ = produced_ = 0;
  }

 protected:
  struct Decoded {
    std::size_t consumed = 0, produced = 0;
    bool ends_frame = false;
    bool may_hold_output = false;  // there may be more output without further input
    const char* error = nullptr;
  };

 private:
  virtual Decoded decode(std::span<char> from, std::span<char> into) = 0;
  virtual void reset() = 0;

  [[noreturn]] void reject(std::string_view what) const {
    throw checker::FormatError(fmt::format("{}: byte {} of the {} data: {}", name_, consumed_, format_, what));
  }

  std::unique_ptr<checker::ByteSource> compressed_;
  std::string name_;
  const char* format_;
  std::vector<char> input_;
  std::span<char> unread_;  // the end of input_
  Decoded last_;
  std::uint64_t consumed_ = 0, produced_ = 0;
};

class Gunzipped final : public Decompressed {
 public:
  Gunzipped(std::unique_ptr<checker::ByteSource> compressed, std::string name)
      : Decompressed(std::move(compressed), std::move(name), "gzip", gzip_piece) {
    if (inflateInit2(&stream_, gzip_window) != Z_OK) throw std::bad_alloc();
  }
  ~Gunzipped() override { inflateEnd(&stream_); }

 private:
  Decoded decode(std::span<char> from, std::span<char> into) override {
    const std::size_t room = std::min(into.size(), std::size_t{1} << 30);
    stream_.next_in = as_zlib_bytes(from.data());
    stream_.avail_in = static_cast<uInt>(from.size());
    stream_.next_out = as_zlib_bytes(into.data());
    stream_.avail_out = static_cast<uInt>(room);
    const int outcome = inflate(&stream_, Z_NO_FLUSH);
    Decoded decoded{.consumed = from.size() - stream_.avail_in, .produced = room - stream_.avail_out};
    if (outcome == Z_STREAM_END) {
      decoded.ends_frame = true;
      reset();
    } else if (outcome != Z_OK && outcome != Z_BUF_ERROR) {
      decoded.error = stream_.msg != nullptr ? stream_.msg : "the data is damaged";
    }
    return decoded;
  }
  void reset() override { inflateReset(&stream_); }

  z_stream stream_ = {};
};

class Unzstded final : public Decompressed {
 public:
  Unzstded(std::unique_ptr<checker::ByteSource> compressed, std::string name)
      : Decompressed(std::move(compressed), std::move(name), "zstd", ZSTD_DStreamInSize()) {
    if (!context_) throw std::bad_alloc();
  }

 private:
  Decoded decode(std::span<char> from, std::span<char> into) override {
    ZSTD_inBuffer in{from.data(), from.size(), 0};
    ZSTD_outBuffer out{into.data(), into.size(), 0};
    const std::size_t outcome = ZSTD_decompressStream(context_.get(), &out, &in);
    return {.consumed = in.pos,
            .produced = out.pos,
            .ends_frame = outcome == 0,
            .may_hold_output = out.pos == out.size && outcome != 0,
            .error = ZSTD_isError(outcome) != 0 ? ZSTD_getErrorName(outcome) : nullptr};
  }
  void reset() override { ZSTD_DCtx_reset(context_.get(), ZSTD_reset_session_only); }

  std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context_{ZSTD_createDCtx(), ZSTD_freeDCtx};
};

class Gzipped final : public checker::ByteSink {
 public:
  explicit Gzipped(std::unique_ptr<checker::ByteSink> out) : out_(std::move(out)), output_(gzip_piece) {
    if (deflateInit2(&stream_, Z_DEFAULT_COMPRESSION, Z_DEFLATED, gzip_window, 8, Z_DEFAULT_STRATEGY) != Z_OK) {
      throw std::bad_alloc();
    }
  }
  ~Gzipped() override { deflateEnd(&stream_); }
  Gzipped(const Gzipped&) = delete;
  Gzipped& operator=(const Gzipped&) = delete;

  void write(std::string_view bytes) override { put(bytes, Z_NO_FLUSH); }
  void finish() override {
    put({}, Z_FINISH);
    out_->finish();
  }

 private:
  void put(std::string_view bytes, int flush) {
    std::string input(bytes);  // zlib's interface lacks a const
    stream_.next_in = as_zlib_bytes(input.data());
    stream_.avail_in = static_cast<uInt>(input.size());
    do {
      stream_.next_out = as_zlib_bytes(output_.data());
      stream_.avail_out = static_cast<uInt>(output_.size());
      deflate(&stream_, flush);
      out_->write({output_.data(), output_.size() - stream_.avail_out});
    } while (stream_.avail_out == 0);
  }

  std::unique_ptr<checker::ByteSink> out_;
  std::vector<char> output_;
  z_stream stream_ = {};
};

class Zstded final : public checker::ByteSink {
 public:
  explicit Zstded(std::unique_ptr<checker::ByteSink> out) : out_(std::move(out)), output_(ZSTD_CStreamOutSize()) {
    if (!context_) throw std::bad_alloc();
    ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_checksumFlag, 1);
  }

  void write(std::string_view bytes) override { put(bytes, ZSTD_e_continue); }
  void finish() override {
    put({}, ZSTD_e_end);
    out_->finish();
  }

 private:
  void put(std::string_view bytes, ZSTD_EndDirective directive) {
    ZSTD_inBuffer in{bytes.data(), bytes.size(), 0};
    bool done = false;
    while (!done) {
      ZSTD_outBuffer out{output_.data(), output_.size(), 0};
      const std::size_t left = ZSTD_compressStream2(context_.get(), &out, &in, directive);
      if (ZSTD_isError(left) != 0) throw std::bad_alloc();  // nothing else can fail here
      out_->write({output_.data(), out.pos});
      done = directive == ZSTD_e_end ? left == 0 : in.pos == in.size;
    }
  }

  std::unique_ptr<checker::ByteSink> out_;
  std::vector<char> output_;
  std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context_{ZSTD_createCCtx(), ZSTD_freeCCtx};
};

}  // namespace

std::unique_ptr<checker::ByteSource> gunzipped(std::unique_ptr<checker::ByteSource> compressed, std::string name) {
  return std::make_unique<Gunzipped>(std::move(compressed), std::move(name));
}

std::unique_ptr<checker::ByteSink> gzipped(std::unique_ptr<checker::ByteSink> out) {
  return std::make_unique<Gzipped>(std::move(out));
}

std::unique_ptr<checker::ByteSource> unzstded(std::unique_ptr<checker::ByteSource> compressed, std::string name) {
  return std::make_unique<Unzstded>(std::move(compressed), std::move(name));
}

std::unique_ptr<checker::ByteSink> zstded(std::unique_ptr<checker::ByteSink> out) {
  return std::make_unique<Zstded>(std::move(out));
}

}  // namespace ordeal::harness
