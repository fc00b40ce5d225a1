#include "tools/decentctl/review/parts.h"

#include <algorithm>
#include <cctype>
#include <iterator>
#include <map>
#include <utility>

#include "crypto/digest.h"
#include "node/base/text/text.h"
#include "tools/decentctl/secrets/source_keys.h"

namespace decentd::review {
namespace {

// git's "function" can be a whole class, or a whole file of data.
constexpr size_t kMaxContextLines = 50;
constexpr size_t kMaxContextLineBytes = 2'000;  // longer lines are pictures or data
constexpr size_t kMaxBackgroundBytes = 8'000;   // of the messages, and of each file of rules
constexpr size_t kNumberBytes = 8;              // that a node puts before each line
constexpr size_t kHeadingBytes = 120;

constexpr char kNoteOnKeys[] =
    "Each [secret:N] replaces a key or password that the file contains. If the change adds a real "
    "one, report that.\n\n";

// At most `limit` bytes.
std::string AsBackground(const std::string& heading, const std::string& text, size_t limit) {
  constexpr std::string_view kCut = "\n(cut)\n\n";
  std::string out = Concat("Background, which is not under review. ", heading, ":\n");
  if (IsBlank(text) || out.size() + kCut.size() >= limit) return "";
  for (const std::string_view line : Split(Trim(text), '\n')) Append(out, "> ", line, "\n");
  if (out.size() < limit) return out + "\n";
  return Concat(Utf8Prefix(out, limit - kCut.size()), kCut);
}

// For each position, the distance to the nearest one that is set.
std::vector<size_t> DistancesTo(const std::vector<bool>& is_set) {
  std::vector<size_t> distances(is_set.size(), SIZE_MAX / 2);
  for (size_t i = 0; i < is_set.size(); ++i) {
    if (i > 0) distances[i] = distances[i - 1] + 1;
    if (is_set[i]) distances[i] = 0;
  }
  for (size_t i = is_set.size(); i > 1; --i) {
    distances[i - 2] = std::min(distances[i - 2], distances[i - 1] + 1);
  }
  return distances;
}

std::vector<size_t> DistancesToFunctions(const ChangedFile& file) {
  std::vector<bool> needed;
  for (const DiffLine& line : file.lines) needed.push_back(IsChange(line));
  const std::vector<size_t> to_change = DistancesTo(needed);
  for (size_t i = 0; i < needed.size(); ++i) {
    const DiffLine& line = file.lines[i];
    if (line.mark != ' ' || to_change[i] > kMaxContextLines) continue;
    needed[i] = !file.in_functions || file.in_functions->contains(line.old_number);
  }
  return DistancesTo(needed);
}

size_t BytesOfFunctions(const Part& part) {
  size_t bytes = 0;
  for (const Piece* piece : part) bytes += piece->bytes;
  return bytes;
}

size_t Less(size_t bytes, size_t used) { return bytes - std::min(bytes, used); }

}  // namespace

std::set<std::string> PathsOf(const Part& part) {
  std::set<std::string> paths;
  for (const Piece* piece : part) paths.insert(piece->file->path);
  return paths;
}

Division::Division(Change& change, size_t part_bytes, std::string focus)
    : change_(change),
      part_bytes_(part_bytes),
      message_bytes_(change.from_git ? std::min(kMaxBackgroundBytes, part_bytes / 8) : 0),
      context_line_bytes_(std::min(kMaxContextLineBytes, part_bytes / 4)),
      focus_(std::move(focus)) {
  size_t total = 0;
  bool is_full = false;
  std::set<std::string> ids;
  for (const ChangedFile& file : change.files) {
    std::vector<Piece> pieces = PiecesOf(file);
    size_t bytes = 0;
    for (Piece& piece : pieces) {
      const std::string text = Written(piece, 0);
      piece.id = Sha256(text).Hex().substr(0, 24);
      bytes += text.size();
    }
    if (pieces.empty() || total + bytes > kMaxChangeBytes) {
      change.skipped.push_back({file.path, "too_large"});
      is_full |= !pieces.empty();
      continue;
    }
    total += bytes;
    for (Piece& piece : pieces) {  // two pushed branches can have the same one
      if (ids.insert(piece.id).second) pieces_.push_back(std::move(piece));
    }
  }
  if (!is_full) return;
  change.notes.push_back(
      Concat("One review reads at most ", kMaxChangeBytes >> 20,
             " MiB. Review or push fewer commits at a time, or --exclude folders."));
}

size_t Division::BytesOf(const DiffLine& line) const {
  if (line.mark == '@') return 0;
  if (IsChange(line)) return kNumberBytes + line.text.size();
  return kNumberBytes + std::min(line.text.size(), context_line_bytes_);
}

// Empty if one line exceeds a part.
std::vector<Piece> Division::PiecesOf(const ChangedFile& file) const {
  const std::vector<size_t> distances = DistancesToFunctions(file);
  const size_t header = Join(file.header, "\n").size() + 2 * kNumberBytes;
  std::vector<size_t> sizes(distances.size());
  size_t total = header;
  for (size_t i = 0; i < sizes.size(); ++i) {
    if (distances[i] > 0) continue;
    sizes[i] = BytesOf(file.lines[i]);
    if (sizes[i] > part_bytes_) return {};
    if (i > 1 && distances[i - 1] > 0) sizes[i] += kHeadingBytes;
    total += sizes[i];
  }
  // A whole file is worth more than the commits' messages.
  size_t room = RoomFor({file.path});
  if (total <= room + message_bytes_) room = total;
  std::vector<Piece> pieces = {{&file, 0, {}, header}};
  for (size_t i = 0; i < sizes.size(); ++i) {
    if (sizes[i] > 0 && pieces.back().bytes > header && pieces.back().bytes + sizes[i] > room) {
      pieces.push_back({&file, i, {}, header});
    }
    pieces.back().bytes += sizes[i];
    pieces.back().distances.push_back(distances[i]);
  }
  return pieces;
}

std::string Division::Rules(const std::set<std::string>& paths) const {
  std::vector<std::string> folders;
  for (const auto& [folder, text] : change_.rules) {
    const auto inside = paths.lower_bound(folder);
    if (inside != paths.end() && inside->starts_with(folder)) folders.push_back(folder);
  }
  std::string out;
  for (const std::string& folder : folders) {
    out += AsBackground(folder.empty() ? "The project's rules" : "The rules for " + folder,
                        change_.rules.at(folder),
                        std::min(kMaxBackgroundBytes, part_bytes_ / 4 / folders.size()));
  }
  return out;
}

size_t Division::RoomFor(const std::set<std::string>& paths) const {
  return part_bytes_ - message_bytes_ - Rules(paths).size();
}

std::vector<Part> Division::Pack(const std::vector<const Piece*>& pieces) const {
  std::vector<Part> parts;
  std::set<std::string> paths;  // of the last part, in which a place must be unambiguous
  size_t bytes = 0;
  for (const Piece* piece : pieces) {
    const bool is_new_path = paths.insert(piece->file->path).second;
    bytes += piece->bytes;
    if (parts.empty() || !is_new_path || bytes > RoomFor(paths)) {
      parts.emplace_back();
      paths = {piece->file->path};
      bytes = piece->bytes;
    }
    parts.back().push_back(piece);
  }
  return parts;
}

// Replaces the context beyond `reach` with a heading: its last line that begins a definition.
std::string Division::Written(const Piece& piece, size_t reach) const {
  std::vector<DiffLine> kept;
  for (size_t i = 0; i < piece.distances.size(); ++i) {
    const DiffLine& line = piece.file->lines[piece.first + i];
    if (line.mark != ' ' || piece.distances[i] <= reach) {
      kept.push_back(line);
      if (IsChange(line) || line.text.size() <= context_line_bytes_) continue;
      kept.back().text = Concat(Utf8Prefix(line.text, context_line_bytes_ / 2),
                                " [... the rest of this unchanged line is not shown]");
      continue;
    }
    if (kept.empty() || kept.back().mark != '@') kept.push_back({'@'});
    if (std::isalpha(static_cast<unsigned char>(line.text[0])) != 0) {
      kept.back().text = Utf8Prefix(line.text, kHeadingBytes);
    }
  }
  return WriteDiff(*piece.file, kept);
}

std::string Division::Material(const Part& part, Extent extent) const {
  std::map<size_t, size_t> further;  // bytes by their distance
  for (const Piece* piece : part) {
    for (size_t i = 0; extent == Extent::kFiles && i < piece->distances.size(); ++i) {
      const size_t distance = piece->distances[i];
      if (distance > 0) further[distance] += BytesOf(piece->file->lines[piece->first + i]);
    }
  }
  size_t reach = 0, room = Less(RoomFor(PathsOf(part)), BytesOfFunctions(part));
  for (const auto& [distance, bytes] : further) {
    if (bytes > room) break;
    room -= bytes;
    reach = distance;
  }
  std::string diff;
  for (const Piece* piece : part) diff += Written(*piece, reach);
  return diff;
}

std::vector<ChatMessage> Division::Question(const Part& part, Extent extent) const {
  const std::string material = Material(part, extent);
  std::string background = Rules(PathsOf(part));
  const bool has_keys = std::ranges::any_of(part, [](auto* one) { return one->file->has_marks; });
  if (has_keys && ContainsAny(material, {kKeyMark})) background.insert(0, kNoteOnKeys);
  const size_t room = Less(part_bytes_, background.size() + BytesOfFunctions(part));
  background +=
      AsBackground("The commits' messages", change_.messages, std::min(message_bytes_, room));
  std::vector<ChatMessage> messages = {
      {"system", focus_}, {"user", background}, {"user", material}};
  std::erase_if(messages, [](const ChatMessage& one) { return one.content.empty(); });
  return messages;
}

std::string Division::QuestionId(const Part& part, Extent extent) const {
  const std::string background = Sha256(focus_).Hex() + Sha256(Rules(PathsOf(part))).Hex();
  return Sha256(background + Material(part, extent)).Hex().substr(0, 32);
}

}  // namespace decentd::review
