// The files are built from the formats' specifications. Each place for metadata has kSecret.
#include "node/questions/documents/pictures/bare_picture.h"

#include <gmock/gmock.h>
#include <zlib.h>

#include <random>
#include <vector>

#include "node/base/text/text.h"
#include "node/questions/documents/pictures/numbers.h"

namespace decentd::pictures {
namespace {

using namespace std::string_literals;
using Parts = std::vector<std::string>;

const std::string kSecret = "52N13E by Alice";

std::string ExifWith(size_t orientation, bool has_secret, bool little_endian = false) {
  const auto number = little_endian ? LittleEndian : BigEndian;
  std::string exif =
      Concat(little_endian ? "II" : "MM", number(42, 2), number(8, 4), number(1 + has_secret, 2));
  if (has_secret) {
    Append(exif, number(0x010F, 2), number(2, 2), number(kSecret.size(), 4), number(38, 4));
  }
  return Concat(exif, number(0x0112, 2), number(3, 2), number(1, 4), number(orientation, 2),
                std::string(6, '\0'), has_secret ? kSecret : "");
}

// The secret is in the header's date and in a description. Two curves share their content.
std::string ProfileWith(bool has_secret, size_t curve_bytes = 400) {
  std::mt19937 random(1);
  std::string curve = "curv";
  while (curve.size() < curve_bytes) curve += static_cast<char>(random());
  const size_t tags = 2 + has_secret, data_at = 132 + 12 * tags;
  std::string profile = Concat("\0\0\0\0\0\0\0\0\4\0\0\0mntrRGB XYZ "s,
                               has_secret ? kSecret.substr(0, 12) : std::string(12, '\0'), "acsp");
  profile.resize(128);
  profile += BigEndian(tags, 4);
  if (has_secret) Append(profile, "desc", BigEndian(data_at + curve_bytes, 4), BigEndian(15, 4));
  for (const char* name : {"gTRC", "rTRC"}) {
    Append(profile, name, BigEndian(data_at, 4), BigEndian(curve_bytes, 4));
  }
  Append(profile, curve, has_secret ? kSecret : "");
  return profile.replace(0, 4, BigEndian(profile.size(), 4));
}

std::string Segment(char marker, const std::string& data) {
  return Concat("\xFF"s + marker, BigEndian(data.size() + 2, 2), data);
}

std::string Png(const std::string& type, const std::string& data) {
  const std::string body = type + data;
  return Concat(BigEndian(data.size(), 4), body,
                BigEndian(crc32_z(0, reinterpret_cast<const Bytef*>(body.data()), body.size()), 4));
}

std::string Deflated(const std::string& text) {
  uLongf size = compressBound(text.size());
  std::string packed(size, '\0');
  compress(reinterpret_cast<Bytef*>(packed.data()), &size,
           reinterpret_cast<const Bytef*>(text.data()), text.size());
  return packed.substr(0, size);
}

std::string Riff(const std::string& type, const std::string& data) {
  return Concat(type, LittleEndian(data.size(), 4), data, std::string(data.size() % 2, '\0'));
}

std::string Extension(char label, const Parts& blocks) {
  std::string extension = "!"s + label;
  for (const std::string& block : blocks) Append(extension, BigEndian(block.size(), 1), block);
  return extension + '\0';
}

// A picture as a camera or an editor writes it, and the same picture without metadata.
struct Example {
  const char* name;
  Parts written, bare;
  Parts metadata;  // each can stand between any two parts
  std::string (*file)(const Parts&) = [](const Parts& parts) { return Join(parts, ""); };
};

Example JpegExample() {
  const std::string jfif = "JFIF\0\1\1\0\0\1\0\1"s, adobe = "Adobe\0d\0\0\0\0\1"s;
  const std::string icc = "ICC_PROFILE\0"s, large = ProfileWith(true, 70'000);
  const std::string bare = ProfileWith(false, 70'000);
  const std::string scan = Segment('\xDA', "scan") + "a\xFF\0b\xFF\xD0z"s;
  const std::string preview = "\xFF\xD8" + Segment('\xFE', kSecret) + scan + "\xFF\xD9";
  const std::string tables =
      Segment('\xDB', "q") + Segment('\xC2', "frame") + Segment('\xDD', "ri");
  return {
      "Jpeg",
      {"\xFF\xD8" + Segment('\xE1', "Exif\0\0"s + ExifWith(6, true, true) + preview),
       Segment('\xE0', jfif + "\5\1" + kSecret),
       Segment('\xE2', icc + "\2\2" + large.substr(9'000)),
       Segment('\xE2', icc + "\1\2" + large.substr(0, 9'000)), Segment('\xEE', adobe + kSecret),
       tables + kSecret + "\xFF\xFF", scan, Segment('\xC4', "huffman"), scan, "\xFF\xD9"},
      {"\xFF\xD8", Segment('\xE0', jfif + "\0\0"s),
       Segment('\xE1', "Exif\0\0"s + ExifWith(6, false)),
       Segment('\xE2', icc + "\1\2" + bare.substr(0, 65'519)),
       Segment('\xE2', icc + "\2\2" + bare.substr(65'519)), Segment('\xEE', adobe), tables, scan,
       Segment('\xC4', "huffman"), scan, "\xFF\xD9"},
      {Segment('\xE0', "JFXX\0\x10"s + preview), Segment('\xE1', "Exif\0\0"s + ExifWith(3, true)),
       Segment('\xE1', "http://ns.adobe.com/xap/1.0/\0"s + kSecret),
       Segment('\xE2', "MPF\0"s + kSecret), Segment('\xE2', "FPXR\0"s + kSecret),
       Segment('\xE5', kSecret), Segment('\xEB', "JP\0\0jumbc2pa"s + kSecret),
       Segment('\xEC', "Ducky" + kSecret), Segment('\xED', "Photoshop 3.0\0"s + kSecret),
       Segment('\xEE', kSecret), Segment('\xF1', kSecret), Segment('\xFE', kSecret)}};
}

Example PngExample() {
  const std::string head = "\x89PNG\r\n\x1a\n" + Png("IHDR", std::string(13, '\1'));
  const std::string colours = Png("gAMA", "gama") + Png("cICP", "cicp") + Png("PLTE", "rgb") +
                              Png("tRNS", "t") + Png("acTL", "12345678");
  const std::string frame = Png("fcTL", std::string(26, 'f')) + Png("fdAT", "pixels");
  Parts metadata = {Png("gAMA", kSecret), Png("iCCP", kSecret), Png("eXIf", ExifWith(1, true))};
  for (const char* type :
       {"tEXt", "zTXt", "iTXt", "tIME", "pHYs", "sPLT", "caBX", "iDOT", "prVt"}) {
    metadata.push_back(Png(type, kSecret));
  }
  return {"Png",
          {head, Png("iCCP", kSecret + "\0\0"s + Deflated(ProfileWith(true))), colours,
           Png("eXIf", ExifWith(8, true)), Png("IDAT", "pixels"), frame, Png("IEND", "")},
          {head, Png("iCCP", "icc\0\0"s + Deflated(ProfileWith(false))), colours,
           Png("eXIf", ExifWith(8, false)), Png("IDAT", "pixels"), frame, Png("IEND", "")},
          metadata};
}

Example WebpExample(const char* name, Parts written, Parts bare) {
  return {name,
          std::move(written),
          std::move(bare),
          {Riff("XMP ", kSecret), Riff("C2PA", kSecret), Riff("PSAI", kSecret + "!")},
          [](const Parts& parts) { return Riff("RIFF", "WEBP" + Join(parts, "")); }};
}

std::vector<Example> WebpExamples() {
  const auto header = [](char flags) { return Riff("VP8X", flags + "\0\0\0widhei"s); };
  const std::string pixels = Riff("ALPH", "alpha") + Riff("VP8 ", "pixels"), place(16, 'p');
  const std::string lossless = Riff("VP8L", "odd"), loop = Riff("ANIM", "123456");
  return {WebpExample("SimpleWebp", {lossless, Riff("EXIF", ExifWith(6, true))}, {lossless}),
          WebpExample("ExtendedWebp",
                      {header(0x3C), Riff("ICCP", ProfileWith(true)), pixels, Riff("VP8 ", kSecret),
                       Riff("EXIF", "Exif\0\0"s + ExifWith(5, true))},
                      {header(0x38), Riff("ICCP", ProfileWith(false)), pixels,
                       Riff("EXIF", ExifWith(5, false))}),
          WebpExample(
              "AnimatedWebp",
              {header(0x1E), loop, Riff("ANMF", place + pixels + Riff("note", kSecret)),
               Riff("ANMF", place + lossless), Riff("EXIF", ExifWith(1, true))},
              {header(0x12), loop, Riff("ANMF", place + pixels), Riff("ANMF", place + lossless)})};
}

Example GifExample() {
  const std::string head = "GIF89a\1\0\1\0\x80\0\0rgbrgb"s, control = Extension('\xF9', {"ctrl"});
  const std::string frame = ",\0\0\0\0\1\0\1\0\x80rgbrgb\2\2px\1;\0"s;
  const std::string loop = Extension('\xFF', {"NETSCAPE2.0", "\1\0\0"s});
  const std::string text = Extension('\xF9', {"text"}) + Extension('\1', {"123456789012", kSecret});
  const auto profile = [](const std::string& icc) {
    return Extension('\xFF', {"ICCRGBG1012", icc.substr(0, 255), icc.substr(255)});
  };
  return {"Gif",
          {head, Extension('\xFF', {"NETSCAPE2.0", "\1\0\0"s, kSecret}),
           profile(ProfileWith(true, 200)), control, frame, text, frame, ";"},
          {head, loop, profile(ProfileWith(false, 200)), control, frame, frame, ";"},
          {Extension('\xFE', {kSecret, kSecret}), Extension('\xFF', {"XMP DataXMP", kSecret}),
           Extension('\xFF', {"C2PA_GIF\1\0\0"s, kSecret}), Extension('\x42', {kSecret}), "\0"s}};
}

std::vector<Example> Examples() {
  std::vector<Example> examples = WebpExamples();
  examples.insert(examples.end(), {JpegExample(), PngExample(), GifExample()});
  return examples;
}

class BarePictureOf : public ::testing::TestWithParam<Example> {
 protected:
  const Example& example_ = GetParam();
  const std::string written_ = example_.file(example_.written);
  std::mt19937 random_{1};
};

TEST_P(BarePictureOf, HasOnlyPixelsColoursAndOrientation) {
  const std::string bare = example_.file(example_.bare);
  ASSERT_THAT(bare, ::testing::Not(::testing::HasSubstr(kSecret.substr(0, 6))));
  ASSERT_EQ(BarePicture(written_), bare);
  ASSERT_EQ(BarePicture(bare), bare);
  for (int i = 0; i < 200; ++i) {
    Parts parts = example_.written;
    for (size_t left = 1 + random_() % 5; left > 0; --left) {
      parts.insert(parts.begin() + 1 + static_cast<ptrdiff_t>(random_() % parts.size()),
                   example_.metadata[random_() % example_.metadata.size()]);
    }
    // Such as the video of a motion photo, a second picture, or the rest of an uncropped file.
    const Parts trailers = {"", "\0\0\0\x18"s + "ftypmp42" + kSecret, written_};
    ASSERT_EQ(BarePicture(example_.file(parts) + trailers[random_() % trailers.size()]), bare) << i;
  }
}

// A GIF has no length, and can lack its end.
TEST_P(BarePictureOf, ACutFileIsDamaged) {
  const size_t whole = written_.starts_with("GIF") ? written_.find("px\1;") + 5 : written_.size();
  for (size_t missing = 1; missing <= whole; missing += 1 + missing / 500) {
    ASSERT_EQ(BarePicture(written_.substr(0, whole - missing)), std::nullopt) << missing;
  }
}

TEST_P(BarePictureOf, AChangedFileIsDamagedOrHasAStableResult) {
  int accepted = 0;
  for (int i = 0; i < 1'000; ++i) {
    std::string file = written_;
    for (size_t left = 1 + random_() % 3; left > 0; --left) {
      // The middle of the JPEG has only the curve of its profile.
      const size_t distance = random_() % std::min<size_t>(file.size(), 500);
      file[random_() % 2 ? distance : file.size() - 1 - distance] = static_cast<char>(random_());
    }
    const std::optional<std::string> bare = BarePicture(file);
    if (!bare) continue;
    ++accepted;
    ASSERT_EQ(BarePicture(*bare), bare) << i;
  }
  EXPECT_GT(accepted, 100);
}

INSTANTIATE_TEST_SUITE_P(Formats, BarePictureOf, ::testing::ValuesIn(Examples()),
                         [](const auto& test) { return test.param.name; });

TEST(BarePicture, APngWithChangedPixelsIsDamaged) {
  std::string png = Join(PngExample().bare, "");
  png[png.find("IDAT") + 6] = '!';
  EXPECT_EQ(BarePicture(png), std::nullopt);
}

TEST(BarePicture, AProfileThatInflatesLikeABombIsLeftOut) {
  Parts parts = PngExample().bare;
  parts[1] = Png("iCCP", "icc\0\0"s + Deflated(ProfileWith(false) + std::string(1 << 20, '\0')));
  const std::optional<std::string> bare = BarePicture(Join(parts, ""));
  parts[1].clear();
  EXPECT_EQ(bare, Join(parts, ""));
}

}  // namespace
}  // namespace decentd::pictures
