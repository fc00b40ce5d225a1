#include "node/questions/documents/pictures/bare_picture.h"

#include <zlib.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>

#include "node/base/text/text.h"
#include "node/questions/asking/pictures.h"
#include "node/questions/documents/pictures/numbers.h"
#include "node/questions/documents/pictures/picture_tags.h"

namespace decentd::pictures {
namespace {

using std::string_view_literals::operator""sv;

// JPEG (ITU-T T.81, annex B) is a list of segments. Each has a marker, a length and data.

std::string JpegSegment(char marker, std::string_view data) {
  return Concat(std::string{'\xFF', marker}, BigEndian(2 + data.size(), 2), data);
}

// The position of the next marker, or npos. The pixels contain restart markers and escaped bytes.
size_t NextJpegMarker(std::string_view file, size_t from) {
  for (size_t at = file.find('\xFF', from); at != file.npos; at = file.find('\xFF', at + 1)) {
    const size_t marker = BigEndianAt(file, at + 1, 1);
    if (marker != 0 && marker != 0xFF && (marker < 0xD0 || marker > 0xD7)) return at;
  }
  return file.npos;
}

// What the application segments of a JPEG say about its colours and its orientation.
class JpegHints {
 public:
  void Read(size_t marker, std::string_view data) {
    if (marker == 0xE0 && data.starts_with("JFIF\0"sv)) is_jfif_ = true;
    if (marker == 0xE1 && data.starts_with(kExifStart) && !exif_) exif_ = BareExif(data);
    if (marker == 0xE2 && data.starts_with(kProfile) && data.size() >= kProfileHeadBytes) {
      profile_.emplace(BigEndianAt(data, kProfile.size(), 1), data.substr(kProfileHeadBytes));
    }
    if (marker == 0xEE && data.starts_with("Adobe")) adobe_ = data.substr(0, kAdobeBytes);
  }

  std::string Segments() const {
    std::string segments, whole;
    // Without a resolution and a thumbnail. Decoders infer the colour model from this segment.
    if (is_jfif_) segments += JpegSegment('\xE0', "JFIF\0\1\1\0\0\1\0\1\0\0"sv);
    if (exif_ && !exif_->empty()) segments += JpegSegment('\xE1', Concat(kExifStart, *exif_));
    for (const auto& [number, piece] : profile_) whole += piece;
    const std::string profile = BareColourProfile(whole);
    const size_t pieces = (profile.size() + kPieceBytes - 1) / kPieceBytes;
    for (size_t i = 0; i < pieces; ++i) {
      segments += JpegSegment('\xE2', Concat(kProfile, BigEndian(i + 1, 1), BigEndian(pieces, 1),
                                             profile.substr(i * kPieceBytes, kPieceBytes)));
    }
    if (!adobe_.empty()) segments += JpegSegment('\xEE', adobe_);
    return segments;
  }

 private:
  static constexpr std::string_view kProfile = "ICC_PROFILE\0"sv;
  static constexpr size_t kProfileHeadBytes = kProfile.size() + 2;  // "piece 1 of 3"
  static constexpr size_t kPieceBytes = 0xFFFF - 2 - kProfileHeadBytes;
  static constexpr size_t kAdobeBytes = 12;  // up to the colour transform

  bool is_jfif_ = false;
  std::optional<std::string> exif_;             // of the first such segment
  std::map<size_t, std::string_view> profile_;  // its pieces by their numbers
  std::string_view adobe_;
};

// Ends with the first picture. Previews, depth maps and the video of a motion photo follow it.
std::optional<std::string> BareJpeg(std::string_view file) {
  constexpr size_t kFirstFrameMarker = 0xC0, kStart = 0xD8, kEnd = 0xD9, kScan = 0xDA;
  constexpr size_t kFirstApplicationMarker = 0xE0;
  JpegHints hints;
  std::string kept;
  bool has_scan = false;
  for (size_t at = NextJpegMarker(file, 2); at != file.npos;) {
    const size_t marker = BigEndianAt(file, at + 1, 1), length = BigEndianAt(file, at + 2, 2);
    if (marker == kEnd && has_scan) return Concat("\xFF\xD8", hints.Segments(), kept, "\xFF\xD9");
    if (marker < kFirstFrameMarker || marker == kStart || marker == kEnd || length < 2) break;
    const size_t next = NextJpegMarker(file, at + 2 + length);
    if (next == file.npos) break;
    has_scan |= marker == kScan;
    if (marker < kFirstApplicationMarker) {
      kept += file.substr(at, marker == kScan ? next - at : 2 + length);
    } else if (!has_scan) {
      hints.Read(marker, file.substr(at + 4, length - 2));
    }
    at = next;
  }
  return std::nullopt;
}

// PNG (W3C, third edition) is a list of chunks. Each has a length, a type, data and a checksum.

constexpr size_t kPngSignatureBytes = 8, kPngFrameBytes = 12;

// The chunks that are copied, with their maximum length.
constexpr std::pair<std::string_view, size_t> kPngChunks[] = {
    {"IHDR", 13}, {"PLTE", 768}, {"IDAT", SIZE_MAX}, {"tRNS", 256}, {"bKGD", 6},
    {"gAMA", 4},  {"cHRM", 32},  {"sRGB", 1},        {"sBIT", 4},   {"cICP", 4},
    {"mDCV", 24}, {"cLLI", 8},   {"acTL", 8},        {"fcTL", 26},  {"fdAT", SIZE_MAX}};

const Bytef* ZlibBytes(std::string_view bytes) {
  return reinterpret_cast<const Bytef*>(bytes.data());
}

std::string PngChunk(std::string_view type, std::string_view data) {
  const std::string body = Concat(type, data);
  return Concat(BigEndian(data.size(), 4), body,
                BigEndian(crc32_z(0, ZlibBytes(body), body.size()), 4));
}

// `data`: a name, a zero, the method of compression, and the compressed profile.
std::string BarePngProfile(std::string_view data) {
  constexpr size_t kMaxRatio = 32;  // real profiles hardly shrink, and a bomb would cost time
  data.remove_prefix(std::min(data.size(), data.find('\0') + 2));
  uLongf size = std::min(kMaxRatio * data.size(), kMaxProfileBytes);
  std::string buffer(size, '\0');
  if (uncompress(reinterpret_cast<Bytef*>(buffer.data()), &size, ZlibBytes(data), data.size()) !=
      Z_OK) {
    return "";
  }
  const std::string profile = BareColourProfile(std::string_view(buffer).substr(0, size));
  size = compressBound(profile.size());
  buffer.resize(size);
  if (profile.empty() || compress(reinterpret_cast<Bytef*>(buffer.data()), &size,
                                  ZlibBytes(profile), profile.size()) != Z_OK) {
    return "";
  }
  // The next call would drop such a profile.
  if (kMaxRatio * size < profile.size()) return "";
  return PngChunk("iCCP", Concat("icc\0\0"sv, buffer.substr(0, size)));
}

// Empty if the picture does not need the chunk.
std::string BarePngChunk(std::string_view type, std::string_view data) {
  if (type == "iCCP") return BarePngProfile(data);
  if (type == "eXIf") {
    const std::string exif = BareExif(data);
    return exif.empty() ? "" : PngChunk(type, exif);
  }
  const bool is_listed = std::ranges::any_of(kPngChunks, [&](const auto& listed) {
    return listed.first == type && data.size() <= listed.second;
  });
  return is_listed ? PngChunk(type, data) : "";
}

std::optional<std::string> BarePng(std::string_view file) {
  std::string kept(file.substr(0, kPngSignatureBytes));
  bool has_pixels = false;
  for (size_t at = kPngSignatureBytes; at + kPngFrameBytes <= file.size();) {
    const std::string_view type = file.substr(at + 4, 4);
    const std::string_view data = file.substr(at + 8, BigEndianAt(file, at, 4));
    if (type == "IEND" && has_pixels) return kept + PngChunk(type, "");
    if (type == "IEND" || (type == "IHDR") != (at == kPngSignatureBytes)) break;
    const std::string chunk = BarePngChunk(type, data);
    // The copy has a new checksum. Decoders ignore a wrong one of the other chunks.
    const bool is_needed = type == "IHDR" || type == "PLTE" || type == "IDAT";
    if (is_needed && chunk != file.substr(at, kPngFrameBytes + data.size())) break;
    has_pixels |= type == "IDAT";
    kept += chunk;
    at += kPngFrameBytes + data.size();
  }
  return std::nullopt;
}

// WebP (RFC 9649) is a list of chunks. Each has a type, a length, and data of an even size.

struct WebpChunk {
  std::string_view type, data;

  std::string Encoded() const {
    return Concat(type, LittleEndian(data.size(), 4), data, std::string(data.size() % 2, '\0'));
  }
};

// Removes the first chunk from the list. No value if it is incomplete.
std::optional<WebpChunk> TakeWebpChunk(std::string_view& list) {
  const size_t length = LittleEndianAt(list, 4, 4);
  if (8 + length > list.size()) return std::nullopt;
  const WebpChunk chunk{list.substr(0, 4), list.substr(8, length)};
  list.remove_prefix(std::min(list.size(), 8 + length + length % 2));
  return chunk;
}

// The first transparency and the first pixels of the list. Empty without pixels.
std::string WebpPixels(std::string_view list) {
  std::string transparency;
  while (const std::optional<WebpChunk> chunk = TakeWebpChunk(list)) {
    if (chunk->type == "ALPH" && transparency.empty()) transparency = chunk->Encoded();
    if (chunk->type == "VP8 " || chunk->type == "VP8L") return transparency + chunk->Encoded();
  }
  return "";
}

// `header`: the data of the chunk VP8X. `list`: the chunks behind it. Empty if they are damaged.
std::string BareExtendedWebp(std::string_view header, std::string_view list) {
  constexpr size_t kHeaderBytes = 10, kAnimationBytes = 6, kFrameHeaderBytes = 16;
  constexpr size_t kHasProfile = 0x20, kHasAlpha = 0x10, kHasExif = 0x08, kIsAnimated = 0x02;
  const size_t flags = LittleEndianAt(header, 0, 1) & (kHasAlpha | kIsAnimated);
  const bool is_animated = (flags & kIsAnimated) != 0;
  std::string pixels = is_animated ? "" : WebpPixels(list), profile, exif, animation;
  while (const std::optional<WebpChunk> chunk = TakeWebpChunk(list)) {
    const auto [type, data] = *chunk;
    if (type == "ICCP") profile = BareColourProfile(data);
    if (type == "EXIF") exif = BareExif(data);
    if (!is_animated) continue;
    if (type == "ANIM") animation = WebpChunk{type, data.substr(0, kAnimationBytes)}.Encoded();
    if (type != "ANMF") continue;
    const std::string frame = WebpPixels(data.substr(std::min(data.size(), kFrameHeaderBytes)));
    if (frame.empty()) return "";
    pixels += WebpChunk{type, Concat(data.substr(0, kFrameHeaderBytes), frame)}.Encoded();
  }
  if (header.size() < kHeaderBytes || pixels.empty()) return "";
  const size_t new_flags =
      flags | (profile.empty() ? 0 : kHasProfile) | (exif.empty() ? 0 : kHasExif);
  return Concat(
      WebpChunk{"VP8X", Concat(LittleEndian(new_flags, 4), header.substr(4, 6))}.Encoded(),
      profile.empty() ? "" : WebpChunk{"ICCP", profile}.Encoded(), animation, pixels,
      exif.empty() ? "" : WebpChunk{"EXIF", exif}.Encoded());
}

std::optional<std::string> BareWebp(std::string_view file) {
  const std::optional<WebpChunk> riff = TakeWebpChunk(file);
  if (!riff || !riff->data.starts_with("WEBP")) return std::nullopt;
  const std::string_view list = riff->data.substr(4);
  std::string_view rest = list;
  const std::optional<WebpChunk> first = TakeWebpChunk(rest);
  const std::string kept =
      first && first->type == "VP8X" ? BareExtendedWebp(first->data, rest) : WebpPixels(list);
  if (kept.empty()) return std::nullopt;
  return WebpChunk{"RIFF", "WEBP" + kept}.Encoded();
}

// GIF (89a) is a list of frames (',') and extensions ('!'). Each ends with a chain of blocks.

size_t GifPaletteBytes(std::string_view file, size_t flags_at) {
  const size_t flags = BigEndianAt(file, flags_at, 1);
  return flags < 0x80 ? 0 : size_t{6} << (flags & 7);
}

// Joins the chain of blocks at `at`, and moves behind it. That can be behind the end of the file.
std::string TakeGifBlocks(std::string_view file, size_t& at) {
  std::string data;
  while (const size_t length = BigEndianAt(file, at++, 1)) {
    data += file.substr(at, length);
    at += length;
  }
  return data;
}

// Keeps the number of loops and the colour profile. `data` begins with the application's name.
std::string BareGifApplication(std::string_view data) {
  constexpr size_t kNameBytes = 11, kLoopBytes = 3, kBlockBytes = 255;
  const std::string_view name = data.substr(0, kNameBytes), content = data.substr(name.size());
  std::string bare;
  if (name == "NETSCAPE2.0" || name == "ANIMEXTS1.0") bare = content.substr(0, kLoopBytes);
  if (name == "ICCRGBG1012") bare = BareColourProfile(content);
  if (bare.empty()) return "";
  std::string extension = Concat("!\xFF\x0B", name);
  for (size_t at = 0; at < bare.size(); at += kBlockBytes) {
    const std::string block = bare.substr(at, kBlockBytes);
    Append(extension, BigEndian(block.size(), 1), block);
  }
  return extension + '\0';
}

// Many files lack the final ';', or have zeros between their parts.
std::optional<std::string> BareGif(std::string_view file) {
  constexpr size_t kPlainText = 0x01, kControl = 0xF9, kApplication = 0xFF, kControlBytes = 4;
  size_t at = 13 + GifPaletteBytes(file, 10);
  std::string kept(file.substr(0, at));
  std::string control;  // the delay and the transparency of the next frame or plain text
  bool has_frame = false;
  while ((at = file.find_first_not_of('\0', at)) != file.npos) {
    const size_t start = at, label = BigEndianAt(file, at + 1, 1);
    const bool is_frame = file[at] == ',';
    if (!is_frame && file[at] != '!') break;
    at += is_frame ? 11 + GifPaletteBytes(file, at + 9) : 2;
    const std::string data = TakeGifBlocks(file, at);
    if (at > file.size()) return std::nullopt;
    has_frame |= is_frame;
    if (is_frame) {
      Append(kept, std::exchange(control, ""), file.substr(start, at - start));
    } else if (label == kControl && data.size() >= kControlBytes) {
      control = Concat("!\xF9\x04", data.substr(0, kControlBytes), "\0"sv);
    } else if (label == kApplication) {
      kept += BareGifApplication(data);
    } else if (label == kPlainText) {
      control.clear();
    }
  }
  return has_frame ? std::optional(kept + ";") : std::nullopt;
}

}  // namespace
}  // namespace decentd::pictures

namespace decentd {

std::optional<std::string> BarePicture(std::string_view file) {
  const std::string type = PictureType(file);
  if (type == "image/jpeg") return pictures::BareJpeg(file);
  if (type == "image/png") return pictures::BarePng(file);
  if (type == "image/webp") return pictures::BareWebp(file);
  if (type == "image/gif") return pictures::BareGif(file);
  return std::nullopt;
}

}  // namespace decentd
