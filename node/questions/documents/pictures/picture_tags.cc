#include "node/questions/documents/pictures/picture_tags.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "node/base/text/text.h"
#include "node/questions/documents/pictures/numbers.h"

namespace decentd::pictures {
namespace {

constexpr size_t kTagEntryBytes = 12, kProfileHeaderBytes = 128;

// Of ICC.1: tables, primaries, curves, white and black points, and code points.
constexpr std::string_view kColourTags =
    "A2B0 A2B1 A2B2 B2A0 B2A1 B2A2 D2B0 D2B1 D2B2 D2B3 B2D0 B2D1 B2D2 B2D3 "
    "rXYZ gXYZ bXYZ rTRC gTRC bTRC kTRC wtpt bkpt chad chrm lumi cicp";

// Without the date, the device, the platform and the creator.
std::string BareProfileHeader(std::string_view profile, size_t size) {
  // The version with the class and the colour spaces, the signature, and the intent with the light.
  constexpr std::pair<size_t, size_t> kFields[] = {{8, 16}, {36, 4}, {64, 16}};
  std::string header = BigEndian(size, 4);
  header.resize(kProfileHeaderBytes);
  for (const auto& [at, length] : kFields) header.replace(at, length, profile.substr(at, length));
  return header;
}

}  // namespace

std::string BareExif(std::string_view exif) {
  constexpr size_t kOrientationTag = 0x0112, kShort = 3, kLong = 4;
  if (exif.starts_with(kExifStart)) exif.remove_prefix(kExifStart.size());
  const auto number = exif.starts_with("II") ? LittleEndianAt : BigEndianAt;
  const size_t first = number(exif, 4, 4) + 2;
  const size_t end = first + kTagEntryBytes * number(exif, first - 2, 2);
  for (size_t at = first; at < end && at + kTagEntryBytes <= exif.size(); at += kTagEntryBytes) {
    if (number(exif, at, 2) != kOrientationTag) continue;
    const size_t orientation = number(exif, at + 8, number(exif, at + 2, 2) == kLong ? 4 : 2);
    if (orientation < 2 || orientation > 8) break;
    // TIFF's header, and one directory with one entry and no successor.
    return Concat("MM", BigEndian(42, 2), BigEndian(8, 4), BigEndian(1, 2),
                  BigEndian(kOrientationTag, 2), BigEndian(kShort, 2), BigEndian(1, 4),
                  BigEndian(orientation, 2), std::string(6, '\0'));
  }
  return "";
}

std::string BareColourProfile(std::string_view profile) {
  constexpr size_t kTableAt = kProfileHeaderBytes + 4;
  const size_t end = kTableAt + kTagEntryBytes * BigEndianAt(profile, kProfileHeaderBytes, 4);
  if (end > profile.size() || profile.size() > kMaxProfileBytes) return "";
  const std::vector<std::string_view> allowed = Split(kColourTags, ' ');
  std::map<std::string_view, std::string_view> tags;
  for (size_t at = kTableAt; at < end; at += kTagEntryBytes) {
    const std::string_view name = profile.substr(at, 4);
    if (std::ranges::count(allowed, name) == 0) continue;
    const size_t offset = BigEndianAt(profile, at + 4, 4), size = BigEndianAt(profile, at + 8, 4);
    if (offset < end || offset + size > profile.size()) return "";
    tags.emplace(name, profile.substr(offset, size));
  }
  const size_t data_at = kTableAt + kTagEntryBytes * tags.size();
  std::string table, data;
  std::map<std::string_view, size_t> offsets;  // tags can share their content
  for (const auto& [name, content] : tags) {
    const auto [known, is_new] = offsets.emplace(content, data_at + data.size());
    if (is_new) Append(data, content, std::string((4 - content.size() % 4) % 4, '\0'));
    Append(table, name, BigEndian(known->second, 4), BigEndian(content.size(), 4));
  }
  // Only tags that overlap can make the profile grow by more than their padding.
  const size_t size = data_at + data.size();
  if (tags.empty() || size > std::min(profile.size() + 3 * tags.size(), kMaxProfileBytes))
    return "";
  return Concat(BareProfileHeader(profile, size), BigEndian(tags.size(), 4), table, data);
}

}  // namespace decentd::pictures
