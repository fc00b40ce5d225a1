#include "node/questions/asking/picture_tokens.h"

#include <algorithm>
#include <cmath>
#include <string>

#include "node/base/text/text.h"

namespace decentd {
namespace {

// In pixels. 0: unknown, also if decoders could disagree.
struct PictureSize {
  int64_t width = 0, height = 0;
};

// Providers count square patches, and scale a picture down if it has too many.
struct PictureRule {
  std::string_view model;  // a part of the name
  int64_t patch_pixels, max_patches;
  double tokens_per_patch;
  int64_t base_tokens;
};

// The first match applies, and bounds all models with such a name. Sources:
// https://developers.openai.com/api/docs/guides/images-vision
// https://platform.claude.com/docs/en/build-with-claude/vision
// https://aistudio.google.com/docs/media-resolution
// xAI's guide of 2025 has 6 tiles, and its agent Grok Build has the 2,408,448 pixels of 12 tiles.
constexpr PictureRule kPictureRules[] = {
    {"gpt-4o-mini", 512, 8, 5'667, 2'833},
    {"gpt-4.1-mini", 32, 6'144, 1.62, 8},
    {"gpt-4.1-nano", 32, 6'144, 2.46, 8},
    {"gpt-4", 512, 8, 170, 85},
    {"gpt-5-nano", 32, 6'144, 2.46, 8},
    {"gpt-5", 32, 30'000, 1.2, 640},  // the base bounds the tiles of the first versions
    {"gpt-6", 32, 30'000, 1.2, 8},
    {"claude", 28, 4'784, 1.05, 8},   // older models count a token for 750 pixels
    {"gemini", 768, 64, 258, 2'240},  // older models count tiles, and newer ones at most the base
    {"grok", 448, 12, 256, 256},
};

// OpenAI rejects a picture with more patches, unless the request has the detail "high". That detail
// leaves at most the last number.
constexpr int64_t kOpenAiPatchPixels = 32, kMaxOriginalPatches = 30'000, kMaxHighPatches = 6'144;
// Anthropic rejects a longer edge, and more than 10 MiB in base64.
constexpr int64_t kMaxClaudeEdge = 8'000;
constexpr size_t kMaxClaudeBytes = (size_t{10} << 20) / 4 * 3;

// Bytes behind the end count as 0.
int64_t ByteOfFile(std::string_view file, size_t at) {
  return at < file.size() ? static_cast<uint8_t>(file[at]) : 0;
}

int64_t BigEndianAt(std::string_view file, size_t at, size_t bytes) {
  int64_t number = 0;
  for (size_t i = 0; i < bytes; ++i) number = number << 8 | ByteOfFile(file, at + i);
  return number;
}

int64_t LittleEndianAt(std::string_view file, size_t at, size_t bytes) {
  int64_t number = 0;
  for (size_t i = 0; i < bytes; ++i) number |= ByteOfFile(file, at + i) << (8 * i);
  return number;
}

// Of the only header before the pixels.
PictureSize SizeOfPng(std::string_view file) {
  constexpr size_t kFirstChunk = 8, kChunkFrame = 12;
  for (size_t at = kFirstChunk; at + kChunkFrame <= file.size();
       at += kChunkFrame + static_cast<size_t>(BigEndianAt(file, at, 4))) {
    const std::string_view type = file.substr(at + 4, 4);
    if ((type == "IHDR") != (at == kFirstChunk)) break;
    if (type == "IDAT") return {BigEndianAt(file, 16, 4), BigEndianAt(file, 20, 4)};
  }
  return {};
}

// Of the only frame before the first scan. A thumbnail lies within another segment.
PictureSize SizeOfJpeg(std::string_view file) {
  PictureSize size;
  int frames = 0;
  for (size_t at = 2; ByteOfFile(file, at) == 0xFF;
       at += 2 + static_cast<size_t>(BigEndianAt(file, at + 2, 2))) {
    const int64_t marker = ByteOfFile(file, at + 1);
    if (marker == 0xDA && frames == 1) return size;
    const bool is_table = marker == 0xC4 || marker == 0xDB || marker == 0xDD;
    const bool is_metadata = (marker >= 0xE0 && marker <= 0xEF) || marker == 0xFE;
    if (is_table || is_metadata) continue;
    if (marker < 0xC0 || marker > 0xC2) break;
    size = {BigEndianAt(file, at + 7, 2), BigEndianAt(file, at + 5, 2)};
    ++frames;
  }
  return {};
}

PictureSize SizeOfWebp(std::string_view file) {
  constexpr size_t kHeaderBytes = 30;
  constexpr int64_t k14Bits = 0x3FFF;
  if (file.size() < kHeaderBytes) return {};
  const std::string_view type = file.substr(8, 8);
  if (type == "WEBPVP8X") return {1 + LittleEndianAt(file, 24, 3), 1 + LittleEndianAt(file, 27, 3)};
  if (type == "WEBPVP8 ") {
    return {LittleEndianAt(file, 26, 2) & k14Bits, LittleEndianAt(file, 28, 2) & k14Bits};
  }
  if (type != "WEBPVP8L") return {};
  const int64_t bits = LittleEndianAt(file, 21, 4);
  return {1 + (bits & k14Bits), 1 + (bits >> 14 & k14Bits)};
}

// The frames of a GIF can exceed the size in its header, so its size stays unknown.
PictureSize SizeOfPicture(std::string_view file) {
  if (file.starts_with("\x89PNG")) return SizeOfPng(file);
  if (file.starts_with("\xFF\xD8")) return SizeOfJpeg(file);
  return file.starts_with("RIFF") ? SizeOfWebp(file) : PictureSize();
}

int64_t PatchesOf(const PictureSize& size, int64_t patch_pixels) {
  const auto along = [&](int64_t pixels) { return (pixels + patch_pixels - 1) / patch_pixels; };
  return along(size.width) * along(size.height);
}

bool HasTooManyPatches(const PictureSize& size) {
  return PatchesOf(size, kOpenAiPatchPixels) > kMaxOriginalPatches;
}

int64_t TokensUnderRule(const PictureRule& rule, const PictureSize& size) {
  int64_t patches = PatchesOf(size, rule.patch_pixels);
  if (patches == 0 || patches > rule.max_patches) patches = rule.max_patches;
  if (HasTooManyPatches(size)) patches = std::min(patches, kMaxHighPatches);
  return rule.base_tokens +
         std::llround(std::ceil(rule.tokens_per_patch * static_cast<double>(patches)));
}

}  // namespace

std::optional<int64_t> PublishedPictureTokens(std::string_view model, std::string_view file) {
  const std::string name = LowerCase(model);
  for (const PictureRule& rule : kPictureRules) {
    if (name.find(rule.model) != name.npos) return TokensUnderRule(rule, SizeOfPicture(file));
  }
  return std::nullopt;
}

int64_t MaxPictureTokens(std::string_view model, std::string_view file) {
  if (const auto published = PublishedPictureTokens(model, file)) return *published;
  const PictureSize size = SizeOfPicture(file);
  int64_t highest = 0;
  for (const PictureRule& rule : kPictureRules) {
    highest = std::max(highest, TokensUnderRule(rule, size));
  }
  return highest;
}

bool NeedsHighDetail(std::string_view file) { return HasTooManyPatches(SizeOfPicture(file)); }

std::string WhyPictureIsTooLarge(std::string_view model, std::string_view file) {
  const std::string name = LowerCase(model);
  // The agent of a plan can shrink a picture itself.
  if (!ContainsAny(name, {"claude"}) || name.starts_with("claude-code/")) return "";
  const PictureSize size = SizeOfPicture(file);
  if (std::max(size.width, size.height) > kMaxClaudeEdge) {
    return Concat("it has ", size.width, " x ", size.height, " pixels (limit ", kMaxClaudeEdge,
                  " on each edge)");
  }
  if (file.size() <= kMaxClaudeBytes) return "";
  return Concat("it has ", file.size(), " bytes (limit ", kMaxClaudeBytes, ")");
}

}  // namespace decentd
