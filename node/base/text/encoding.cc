#include "node/base/text/encoding.h"

#include <dlfcn.h>
#include <iconv.h>
#include <sys/auxv.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

constexpr std::string_view kUtf8Name = "UTF-8";

struct ByteOrderMark {
  std::string_view bytes, encoding;
};

// Empty without a mark.
ByteOrderMark MarkOf(std::string_view bytes) {
  // The mark of UTF-16LE is a prefix of the first one.
  constexpr std::array<ByteOrderMark, 5> kMarks{{{{"\xFF\xFE\0\0", 4}, "UTF-32LE"},
                                                 {{"\0\0\xFE\xFF", 4}, "UTF-32BE"},
                                                 {"\xFF\xFE", "UTF-16LE"},
                                                 {"\xFE\xFF", "UTF-16BE"},
                                                 {kUtf8Mark, kUtf8Name}}};
  for (const ByteOrderMark& mark : kMarks) {
    if (bytes.starts_with(mark.bytes)) return mark;
  }
  return {};
}

// The text up to the first byte that the encoding does not allow.
struct Conversion {
  std::string text{};
  bool is_whole = true;
};

// No value if iconv lacks the encoding.
std::optional<Conversion> Iconv(std::string_view bytes, std::string_view encoding) {
  iconv_t converter = iconv_open("UTF-8", std::string(encoding).c_str());
  if (reinterpret_cast<intptr_t>(converter) == -1) return std::nullopt;
  Conversion out;
  char* in = const_cast<char*>(bytes.data());
  size_t left = bytes.size();
  // The last call has no input. It releases a letter that waits for its accent.
  for (bool last = false; !last && out.is_whole;) {
    last = left == 0;
    std::array<char, 1 << 15> block;
    char* end = block.data();
    size_t room = block.size();
    out.is_whole =
        iconv(converter, last ? nullptr : &in, &left, &end, &room) != SIZE_MAX || errno == E2BIG;
    out.text.append(block.data(), end);
  }
  iconv_close(converter);
  return out;
}

// The archive has its own C library, with the tables of iconv beside it. The library reads the
// variable once. Child processes use the system's library, so they must not inherit the variable.
[[gnu::constructor]] void UseTablesOfArchive() {
  Dl_info library{};
  if (getauxval(AT_BASE) != 0 || std::getenv("GCONV_PATH") != nullptr) return;
  if (dladdr(dlsym(RTLD_DEFAULT, "iconv_open"), &library) == 0) return;
  const std::string path = library.dli_fname;
  setenv("GCONV_PATH", Concat(path.substr(0, path.rfind('/')), "/gconv").c_str(), 1);
  Iconv("", "ASCII");
  unsetenv("GCONV_PATH");
}

// "UTF_16-LE" -> "utf16le"
std::string BareName(std::string_view encoding) {
  std::string name = LowerCase(encoding);
  std::erase_if(name, [](char c) { return c == '-' || c == '_'; });
  return name;
}

// Empty if the encoding is unknown.
std::string NameForIconv(std::string_view encoding) {
  // The Shift JIS of iconv lacks the backslash, and its other names lack the signs of Windows, such
  // as the euro in Latin-1.
  static const std::map<std::string, std::string_view> kAliases = {
      {"shiftjis", "cp932"},     {"sjis", "cp932"},          {"gb2312", "gbk"},
      {"euckr", "cp949"},        {"latin1", "windows-1252"}, {"iso88591", "windows-1252"},
      {"macroman", "macintosh"}, {"utf8", kUtf8Name},        {"utf8sig", kUtf8Name}};
  const std::string bare = BareName(encoding);
  if (kAliases.contains(bare)) return std::string(kAliases.at(bare));
  // iconv takes the locale for an empty name, and loses characters with a suffix such as //IGNORE.
  const auto is_plain = [](char c) { return absl::ascii_isalnum(c) || c == '.' || c == ':'; };
  if (bare.empty() || !std::ranges::all_of(bare, is_plain)) return "";
  if (Iconv("", encoding)) return std::string(encoding);
  return Iconv("", bare) ? bare : "";
}

size_t ValidUtf8Bytes(std::string_view bytes) {
  size_t size = 0;
  while (const size_t length = Utf8CharacterLength(bytes.substr(size))) size += length;
  return size;
}

// The number of the line in which the text ends. Old spreadsheets end lines with a single CR.
size_t LastLineOf(std::string_view text) {
  size_t line = 1;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\r' || (text[i] == '\n' && (i == 0 || text[i - 1] != '\r'))) ++line;
  }
  return line;
}

// ISO-2022 has only bytes of ASCII, and begins each run of wide characters with this escape.
constexpr std::string_view kIso2022Escape = "\x1B$";

// Whether UTF-8 remains without a part of a character at each end, as after `tail -c` or `head -c`.
// Cuts can also lie within the text, if they are fewer than its whole characters outside ASCII.
bool IsCutUtf8(std::string_view bytes) {
  constexpr size_t kMaxPartBytes = 3;
  const auto continues = [](char byte) { return (static_cast<uint8_t>(byte) & 0xC0) == 0x80; };
  for (size_t i = 0; i < kMaxPartBytes && !bytes.empty() && continues(bytes.front()); ++i) {
    bytes.remove_prefix(1);
  }
  size_t whole = 0, invalid = 0;
  while (!bytes.empty()) {
    const size_t length = Utf8CharacterLength(bytes);
    const bool is_last_part = length == 0 && bytes.size() <= kMaxPartBytes &&
                              static_cast<uint8_t>(bytes.front()) >= 0xC2 &&
                              std::ranges::all_of(bytes.substr(1), continues);
    if (is_last_part) break;
    whole += length > 1 ? 1 : 0;
    invalid += length == 0 ? 1 : 0;
    bytes.remove_prefix(std::max<size_t>(length, 1));
  }
  return invalid == 0 || invalid < whole;
}

// The messages of all errors end with the remedy, so that a command can add its option.
absl::Status WrongEncodingError(std::string_view text_before, std::string_view encoding,
                                bool has_mark, bool is_cut = false) {
  const std::string problem = Concat("is not ", encoding, " in line ", LastLineOf(text_before));
  if (is_cut) {
    return {has_mark ? absl::StatusCode::kDataLoss : absl::StatusCode::kOutOfRange,
            Concat(problem, kCutCharacter, ". Get it again, or save it as UTF-8")};
  }
  if (has_mark) {
    return absl::DataLossError(problem +
                               ", despite its byte order mark. Get it again, or save it as UTF-8");
  }
  return absl::OutOfRangeError(problem + ". Save it as UTF-8 (in Excel: \"CSV UTF-8\")");
}

absl::StatusOr<std::string> Convert(std::string_view bytes, std::string_view encoding,
                                    bool has_mark) {
  std::optional<Conversion> read =
      encoding == kUtf8Name ? Conversion{std::string(bytes)} : Iconv(bytes, encoding);
  if (!read) return InvalidArgument("needs iconv's table for ", encoding, ", which is missing");
  // iconv also accepts values above U+10FFFF.
  const size_t valid = ValidUtf8Bytes(read->text);
  if (read->is_whole && valid == read->text.size()) return std::move(read->text);
  return WrongEncodingError(std::string_view(read->text).substr(0, valid), encoding, has_mark,
                            encoding == kUtf8Name && IsCutUtf8(bytes));
}

// Random bytes are valid in many encodings, but a tenth of them are control characters.
bool HasManyControls(std::string_view text) {
  const auto controls = std::ranges::count_if(text, [](unsigned char byte) {
    return byte != 0 && byte < ' ' && !absl::ascii_isspace(byte) && byte != 0x1A && byte != 0x1B;
  });
  return controls > 2 + std::ssize(text) / 50;
}

absl::Status BinaryDataError() {
  return absl::OutOfRangeError(
      Concat("has an unsupported format (", kUnknownBinary, "). Save it as text in UTF-8"));
}

}  // namespace

absl::StatusOr<DecodedText> DecodeText(std::string_view bytes, std::string_view encoding) {
  if (absl::Status known = CheckEncodingName(encoding); !known.ok()) return known;
  const std::string named = NameForIconv(encoding);
  const auto [mark, marked] = MarkOf(bytes);
  bytes.remove_prefix(mark.size());
  std::string_view used = mark.empty() ? std::string_view(named) : marked;
  if (used.empty()) used = kUtf8Name;
  if (used == kUtf8Name && LooksBinary(bytes)) return BinaryDataError();
  if (const std::string bare = BareName(used); bare == "utf16" || bare == "utf32") {
    return absl::OutOfRangeError(
        Concat("has no byte order mark, which ", used, " needs. Save it as UTF-8"));
  }
  DecodedText decoded;
  if (used == kUtf8Name && named == kUtf8Name && !IsValidUtf8(bytes)) {
    decoded = {WithReplacementCharacters(bytes),
               Concat("has damaged characters, first in line ",
                      LastLineOf(bytes.substr(0, ValidUtf8Bytes(bytes))), "; they become \uFFFD")};
  } else {
    absl::StatusOr<std::string> text = Convert(bytes, used, !mark.empty());
    if (!text.ok()) return text.status();
    decoded.text = *std::move(text);
  }
  if (LooksBinary(decoded.text) || (decoded.text != bytes && HasManyControls(decoded.text))) {
    return BinaryDataError();
  }
  if (const size_t escape = bytes.find(kIso2022Escape);
      mark.empty() && named.empty() && escape != std::string_view::npos) {
    return WrongEncodingError(bytes.substr(0, escape), kUtf8Name, /*has_mark=*/false);
  }
  return decoded;
}

absl::Status CheckEncodingName(std::string_view encoding) {
  if (encoding.empty() || !NameForIconv(encoding).empty()) return absl::OkStatus();
  return InvalidArgument("unknown encoding '", OneLine(encoding, 80),
                         "'; expected a name from 'iconv -l' without a suffix, such as gbk");
}

absl::StatusOr<std::string> ToUtf8(std::string bytes) {
  if (!HasWideMark(bytes)) return bytes;
  const auto [mark, encoding] = MarkOf(bytes);
  return Convert(std::string_view(bytes).substr(mark.size()), encoding, /*has_mark=*/true);
}

std::string WithReplacementCharacters(std::string_view bytes) {
  std::string text;
  while (true) {
    const size_t valid = ValidUtf8Bytes(bytes);
    text += bytes.substr(0, valid);
    if (valid == bytes.size()) return text;
    if (!text.ends_with("\uFFFD")) text += "\uFFFD";
    bytes.remove_prefix(valid + 1);
  }
}

bool HasWideMark(std::string_view bytes) {
  return !MarkOf(bytes).bytes.empty() && !bytes.starts_with(kUtf8Mark);
}

bool IsUtf8Text(std::string_view bytes) {
  return IsValidUtf8(bytes) && !LooksBinary(bytes) && !ContainsAny(bytes, {kIso2022Escape});
}

bool LooksBinary(std::string_view bytes) {
  const auto low = std::ranges::count_if(bytes, [](unsigned char byte) { return byte < '\t'; });
  return 3 * static_cast<size_t>(low) > bytes.size();
}

std::string BinaryFormat(std::string_view bytes) {
  using namespace std::string_view_literals;
  struct Signature {
    size_t offset;
    std::string_view start, format;
  };
  static constexpr Signature kSignatures[] = {
      {0, "PK\3\4", "DOCX, XLSX, PPTX, OpenDocument, EPUB or ZIP"},
      {0, "\xD0\xCF\x11\xE0", "DOC, XLS, PPT or MSG"},
      {0, "\x1F\x8B", "gzip"},
      {0, "\x28\xB5\x2F\xFD", "Zstandard"},
      {257, "ustar\0"sv, "tar"},
      {257, "ustar  \0"sv, "tar"},
      {0, "PAR1", "Parquet"},
      {0, "ARROW1", "Arrow"},
      {0, "II*\0"sv, "TIFF"},
      {0, "MM\0*"sv, "TIFF"},
      {4, "ftyphei", "HEIC"},
      {4, "ftypmif1", "HEIC"},
      {4, "ftypavif", "AVIF"},
  };
  for (const auto& [offset, start, format] : kSignatures) {
    if (offset < bytes.size() && bytes.substr(offset).starts_with(start))
      return std::string(format);
  }
  return LooksBinary(bytes) ? kUnknownBinary : "";
}

}  // namespace decentd
