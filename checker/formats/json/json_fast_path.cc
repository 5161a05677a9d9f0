// The idea: compare 32 bytes at once, which gives one bit for each byte: "is a comma", "is no digit". These bits tell
// where the fields of a line end. The texts between the numbers are looked up among known parts, and all numbers are
// computed together. Whether everything matched is collected in one value, and only tested at the end of the line. So
// the few branches nearly always go the same way, and the processor starts with the next line, after the newline,
// before this one is finished.  These commas are looked for:
//
//   {"index":13,"time":1253100400,"process":3,"type":"ok","f":"write","key":"7","value":41,"node":"n2"}\n
//                                                        ^           ^         ^          ^

#include "checker/formats/json/json_fast_path.h"

#include <algorithm>
#include <array>
#include <cstddef>

#include "checker/formats/text/word_scan.h"

#if defined(__x86_64__)
#include <immintrin.h>

// With these instructions `ordeal check` of 10^6 operations takes 0.09 s, without them 0.17 s. Functions that use them
// can be inlined only into each other, hence the macros.
#define ORDEAL_WIDE __attribute__((target("avx2,bmi,bmi2")))
#define ORDEAL_WIDE_INLINE __attribute__((target("avx2,bmi,bmi2"), always_inline)) inline

namespace ordeal::checker {
namespace {

using Part = JsonFastPathParts::Part;

constexpr std::size_t index_at = 9, newline_from = 80;  // positions in a line
static_assert(newline_from + 64 < JsonFastPath::reach);

// Eight characters as the word that word_at() would load.
constexpr std::uint64_t word_of(const char (&text)[9]) {
  std::uint64_t word = 0;
  for (unsigned i = 0; i < 8; ++i) word |= std::uint64_t{static_cast<unsigned char>(text[i])} << 8 * i;
  return word;
}

template <typename Byte>
ORDEAL_WIDE_INLINE __m256i bytes_at(const Byte* at) {
  return _mm256_loadu_si256(reinterpret_cast<const __m256i*>(at));
}

// A mask of the high bit of each of 32 bytes.
ORDEAL_WIDE_INLINE std::uint32_t bits_of(__m256i bytes) {
  return static_cast<std::uint32_t>(_mm256_movemask_epi8(bytes));
}

// A mask of those of the 32 bytes at `at` that equal `wanted`.
ORDEAL_WIDE_INLINE std::uint32_t where_is(char wanted, const char* at) {
  return bits_of(_mm256_cmpeq_epi8(bytes_at(at), _mm256_set1_epi8(wanted)));
}

// Adding 0x46 makes '0' to '9' the largest signed bytes, so that one comparison finds them.
ORDEAL_WIDE_INLINE std::uint32_t where_are_digits(const char* at) {
  const __m256i moved = _mm256_add_epi8(bytes_at(at), _mm256_set1_epi8(0x46));
  return bits_of(_mm256_cmpgt_epi8(moved, _mm256_set1_epi8(0x75)));
}

// The same for 64 bytes.
ORDEAL_WIDE_INLINE std::uint64_t where_are(char wanted, const char* at) {
  return where_is(wanted, at) | std::uint64_t{where_is(wanted, at + 32)} << 32;
}

// The position of the lowest bit that is set; 64: none.
ORDEAL_WIDE_INLINE std::ptrdiff_t first_of(std::uint64_t bits) {
  return static_cast<std::ptrdiff_t>(_tzcnt_u64(bits));
}

// For a number of so many digits that ends with a word: the mask of its bytes in that word, and the smallest number of
// that length without a leading zero. For an invalid length that is larger than all numbers, which refuses them.
struct alignas(16) Digits {
  std::uint64_t mask = ~std::uint64_t{0};
  std::int64_t smallest = std::int64_t{1} << 62;
};
constexpr std::ptrdiff_t most_digits = 8;
constexpr std::ptrdiff_t no_number = -9;          // a "length" for a field without a number: its value is 0
constexpr std::ptrdiff_t fewest = no_number - 1;  // the lowest "length" that is ever computed, where a list is missing
// Indexed by length - fewest; a length is at most the 64 bytes that are searched.
using AllDigits = std::array<Digits, 65 - fewest>;
constexpr AllDigits all_digits = [] {
  AllDigits table = {};
  table[no_number - fewest] = {0, 0};
  std::int64_t power = 1;
  for (std::ptrdiff_t i = 1; i <= most_digits; ++i, power *= 10) {
    table[static_cast<std::size_t>(i - fewest)] = {~std::uint64_t{0} << (64 - 8 * i), i == 1 ? 0 : power};
  }
  return table;
}();

ORDEAL_WIDE_INLINE __m128i digits_of(std::ptrdiff_t length) {
  return _mm_load_si128(reinterpret_cast<const __m128i*>(&all_digits[static_cast<std::size_t>(length - fewest)]));
}

// Converts four times eight digits (values 0 to 9) to numbers: first pairs, then fours, then all eight.
ORDEAL_WIDE_INLINE __m256i numbers_of(__m256i digits) {
  const __m256i pairs = _mm256_maddubs_epi16(digits, _mm256_set1_epi16(0x010a));
  const __m256i fours = _mm256_madd_epi16(pairs, _mm256_set1_epi32(0x00010064));
  const __m256i numbers = _mm256_madd_epi16(_mm256_packus_epi32(fours, fours), _mm256_set1_epi32(0x00012710));
  return _mm256_unpacklo_epi32(numbers, _mm256_setzero_si256());
}

// A Part in registers.
struct Text {
  __m256i largest, also_largest, smaller, also_smaller;
};

ORDEAL_WIDE_INLINE Text text_of(const Part& part) {
  return {bytes_at(part.largest.data()), bytes_at(part.largest.data() + 32), bytes_at(part.smaller.data()),
          bytes_at(part.smaller.data() + 32)};
}

// Compares the text at `at` with a part. Bytes of the result that are not 0 differ.
ORDEAL_WIDE_INLINE __m256i odd_bytes(const char* at, const Text& text) {
  return _mm256_or_si256(_mm256_subs_epu8(_mm256_sub_epi8(text.largest, bytes_at(at)), text.smaller),
                         _mm256_subs_epu8(_mm256_sub_epi8(text.also_largest, bytes_at(at + 32)), text.also_smaller));
}

// What all lines of this batch have in common.
struct Front {
  Text text;
  __m128i index_digits;
  __m256i index_begin;  // the value of the digits before the last eight
  std::size_t length, index_end;
};

ORDEAL_WIDE_INLINE Front front_in(const JsonFastPathParts& parts) {
  const auto digits = static_cast<std::ptrdiff_t>(parts.index_digits);
  // Only the last eight digits of the index are read, and any of them may be 0.
  return {text_of(parts.front), _mm_move_epi64(digits_of(std::min(digits, most_digits))),
          _mm256_set_epi64x(0, 0, 0, static_cast<long long>(parts.front.meaning)), parts.front.length,
          index_at + parts.index_digits};
}

// Hides how the value was computed from the compiler, which would branch on the selection, or compute it twice.
template <typename Value>
ORDEAL_WIDE_INLINE Value as_it_is(Value value) {
  asm("" : "+r"(value));
  return value;
}

// The end of a number and how many digits it has. For `no_number` the end may be anywhere.
struct Place {
  const char* end;
  std::ptrdiff_t digits;
};

// Describes the value of a line, if it has one; `end` is the end of the value, or of the key if there is no value.
struct ValueAt {
  std::size_t numbers;  // 0 to 2
  Place first, second;
  const char* end;
  std::uint64_t wrong;  // not 0: the line is refused
};

// `commas` marks the commas from `at` on; the first is the one after the key. Only the rare list takes a branch.
ORDEAL_WIDE_INLINE ValueAt value_behind_key(const char* at, std::uint64_t commas, std::uint64_t middle) {
  const std::ptrdiff_t key_end = first_of(commas);
  commas = _blsr_u64(commas);
  const std::ptrdiff_t comma = first_of(commas);
  const std::ptrdiff_t numbers = as_it_is(std::ptrdiff_t{word_at(at + key_end + 1) == word_of("\"value\":")});
  const std::ptrdiff_t end = key_end + ((comma - key_end) & -numbers);
  const Place number = {at + end, end - key_end - 9};
  if (at[key_end + 9] != '[' || numbers == 0) [[likely]] {
    return {static_cast<std::size_t>(numbers), number, {at, no_number}, number.end, 0};
  }
  const std::ptrdiff_t list_end = first_of(_blsr_u64(commas));
  const bool is_closed = at[list_end - 1] == ']', is_cas = (middle >> LastWord::verb_at & 0xff) == verb::cas;
  return {2,
          {number.end, number.digits - 1},
          {at + list_end - 1, list_end - 1 - (comma + 1)},
          at + list_end,
          std::uint64_t{!is_closed} | std::uint64_t{!is_cas}};
}

ORDEAL_WIDE_INLINE __m256i both(__m128i one, __m128i other) {
  return _mm256_inserti128_si256(_mm256_castsi128_si256(one), other, 1);
}

ORDEAL_WIDE_INLINE __m128i words_before(const char* one, const char* other) {
  return _mm_set_epi64x(static_cast<long long>(word_at(other - 8)), static_cast<long long>(word_at(one - 8)));
}

// Stores index, process and value in the event. Returns non-zero bytes if one of them is no number or has a leading
// zero. Within the vectors the order is index, process, second, first.
ORDEAL_WIDE_INLINE __m256i take_numbers(const Front& front, const char* line, const Place& process,
                                        const ValueAt& value, CompactEvent& event) {
  const __m256i even = both(front.index_digits, digits_of(value.second.digits));
  const __m256i odd = both(digits_of(process.digits), digits_of(value.first.digits));
  const __m256i words =
      both(words_before(line + front.index_end, process.end), words_before(value.second.end, value.first.end));
  const __m256i digits =
      _mm256_and_si256(_mm256_xor_si256(words, _mm256_set1_epi8('0')), _mm256_unpacklo_epi64(even, odd));
  const __m256i numbers = numbers_of(digits);
  static_assert(offsetof(CompactEvent, process) == offsetof(CompactEvent, index) + 8 &&
                offsetof(CompactEvent, second) == offsetof(CompactEvent, value) + 8);
  _mm_storeu_si128(reinterpret_cast<__m128i*>(&event.index),
                   _mm256_castsi256_si128(_mm256_add_epi64(numbers, front.index_begin)));
  static constexpr Atom zeros[][2] = {
      {Atom(), Atom::absent()}, {Atom::integer(0), Atom::absent()}, {Atom::integer(0), Atom::integer(0)}};
  static_assert(Atom::integer(1).bits() == (1 << 2 | Atom::integer(0).bits()));
  const __m128i swapped = _mm_shuffle_epi32(_mm256_extracti128_si256(numbers, 1), 0x4e);
  _mm_storeu_si128(reinterpret_cast<__m128i*>(&event.value),
                   _mm_or_si128(_mm_slli_epi64(swapped, 2),
                                _mm_loadu_si128(reinterpret_cast<const __m128i*>(zeros[value.numbers]))));
  return _mm256_or_si256(_mm256_subs_epu8(digits, _mm256_set1_epi8(9)),
                         _mm256_cmpgt_epi64(_mm256_unpackhi_epi64(even, odd), numbers));
}

// Parses the line at `at` and returns where the next one begins; nullptr: refused, and `event` is undefined.
ORDEAL_WIDE_INLINE const char* take_line(const JsonFastPathParts& parts, const Front& front, const char* at,
                                         CompactEvent& event) {
  const char* const next = at + newline_from + first_of(where_are('\n', at + newline_from)) + 1;
  const char* const process_at = at + front.length;
  const std::ptrdiff_t process_digits = _tzcnt_u32(~where_are_digits(process_at));
  const char* const middle_at = process_at + process_digits;
  const Part& middle = *as_it_is(&parts.middle_at(middle_at));

  // No line has its type further to the left, so the next comma is the one after the type.
  const char* const commas_at = process_at + 12;
  std::uint64_t commas = _blsr_u64(where_are(',', commas_at));
  const std::ptrdiff_t key_from = first_of(commas) + 8;
  commas = _blsr_u64(commas);
  const std::ptrdiff_t key_size = first_of(commas) - key_from;
  const std::uint64_t key_word = _bzhi_u64(word_at(commas_at + key_from), static_cast<std::uint32_t>(8 * key_size));
  const auto& key = *as_it_is(&parts.keys.of(key_word));

  const ValueAt value = value_behind_key(commas_at, commas, middle.meaning);
  const Part& tail = *as_it_is(&parts.tail_at(value.end, next));
  const __m256i odd =
      _mm256_or_si256(_mm256_or_si256(odd_bytes(at, front.text), odd_bytes(middle_at, text_of(middle))),
                      _mm256_or_si256(odd_bytes(value.end, text_of(tail)),
                                      take_numbers(front, at, {middle_at, process_digits}, value, event)));
  const std::uint64_t wrong = (key.word ^ JsonFastPathParts::Keys::sized(key_word, key_size)) | value.wrong |
                              (static_cast<std::size_t>(commas_at + key_from - middle_at) ^ middle.length) |
                              (static_cast<std::size_t>(next - value.end) ^ tail.length);
  set_last_word(event, std::uint64_t{key.number} | middle.meaning | tail.meaning);
  return wrong != 0 || _mm256_testz_si256(odd, odd) == 0 ? nullptr : next;
}

// Needs a front: numbers are loaded with the eight bytes before their end, which lie in the front for short numbers.
ORDEAL_WIDE std::size_t take_lines(const JsonFastPathParts& parts, const char*& at, std::span<CompactEvent> out,
                                   const char** ends) {
  const Front front = front_in(parts);
  const char* line = at;
  CompactEvent* event = out.data();
  CompactEvent* const end = event + out.size();
  for (; event != end; ++event) {
    const char* const next = take_line(parts, front, line, *event);
    if (next == nullptr) [[unlikely]]
      break;
    line = next;
    if (ends != nullptr) *ends++ = next;
  }
  at = line;
  return static_cast<std::size_t>(event - out.data());
}

}  // namespace

bool JsonFastPath::possible() {
  static const bool it_is =
      __builtin_cpu_supports("avx2") != 0 && __builtin_cpu_supports("bmi") != 0 && __builtin_cpu_supports("bmi2") != 0;
  return it_is;
}
}  // namespace ordeal::checker
#else
namespace ordeal::checker {
namespace {
std::size_t take_lines(const JsonFastPathParts&, const char*&, std::span<CompactEvent>, const char**) {
  return 0;
}
}  // namespace

bool JsonFastPath::possible() {
  return false;
}
}  // namespace ordeal::checker
#endif

namespace ordeal::checker {

std::size_t JsonFastPath::take(const char*& at, std::span<CompactEvent> out, const char** ends) {
  constexpr std::size_t debt_of_a_stop = 4, most_debt = 8192;
  constexpr unsigned try_again = 256;
  stopped_ = false;
  if (!possible() || (debt_ >= most_debt && ++let_alone_ % try_again != 0)) return 0;
  const std::size_t taken = parts_.front.length == 0 ? 0 : take_lines(parts_, at, out, ends);
  stopped_ = taken < out.size();
  debt_ -= std::min(debt_, taken);
  if (stopped_) debt_ = std::min(debt_ + debt_of_a_stop, most_debt);
  return taken;
}

void JsonFastPath::learn(const char* line, const CompactEvent& event) {
  if (stopped_) parts_.learn(line, event);
}

}  // namespace ordeal::checker
