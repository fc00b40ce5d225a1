#include "node/base/text/diff.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

constexpr std::string_view kNoFile = "/dev/null", kDocumentHeader = "whole document";
// git-diff(1), "Generating patch text with -p"
constexpr std::string_view kExtendedHeaders[] = {
    "old mode ", "new mode ",     "deleted file mode ", "new file mode ",    "copy from ",
    "copy to ",  "rename from ",  "rename to ",         "similarity index ", "dissimilarity index ",
    "index ",    "Binary files ", "GIT binary patch",   kDocumentHeader};

bool TakePrefix(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

std::string TakeTextLine(std::string_view& text) {
  std::string_view line = TakeLine(text);
  if (line.ends_with('\r')) line.remove_suffix(1);
  return std::string(line);
}

// A name is quoted as in C if it has unusual bytes. A time can follow it after a tab.
std::string PathInHeader(std::string_view text) {
  std::string path(text.substr(0, text.find('\t'))), plain;
  if (path.size() > 2 && path.front() == '"' && path.back() == '"' &&
      absl::CUnescape(path.substr(1, path.size() - 2), &plain)) {
    path = plain;
  }
  return OneLine(path, path.size());
}

// git puts a different letter before each side, unless diff.noprefix is set.
void SetPaths(std::string before, std::string after, DiffFile& file) {
  for (std::string* path : {&before, &after}) {
    if (before != after && path->size() > 2 && (*path)[1] == '/') path->erase(0, 2);
  }
  file.path = after == kNoFile ? before : after;
  file.old_path = before == kNoFile ? after : before;
}

// "12,3" or "12"
bool ReadRange(std::string_view text, uint32_t& first, uint32_t& count) {
  const size_t comma = text.find(',');
  count = 1;
  if (!ParseNumber(text.substr(0, comma), first)) return false;
  if (comma != text.npos && !ParseNumber(text.substr(comma + 1), count)) return false;
  first += count == 0;  // an empty range names the line before it
  return true;
}

class DiffReader {
 public:
  Diff Read(std::string_view rest) && {
    while (!rest.empty()) {
      ++line_;
      const std::string line = TakeTextLine(rest);
      if (!ReadHunkLine(line) && !BeginHunk(line) && !ReadHeader(line, rest)) ReadText(line);
    }
    if (old_left_ > 0 || new_left_ > 0) Damaged();
    return std::move(diff_);
  }

 private:
  enum class State : uint8_t { kText, kHeader, kHunks };

  DiffFile& file() { return diff_.files.back(); }

  void Damaged() {
    if (diff_.damaged_line == 0) diff_.damaged_line = line_;
    old_left_ = new_left_ = 0;
  }

  // Only the counts tell a removed line "-- a" from the header "--- a".
  bool ReadHunkLine(const std::string& line) {
    if (state_ == State::kHunks && line == "\\ No newline at end of file") return true;
    if (old_left_ == 0 && new_left_ == 0) return false;
    const char mark = line.empty() ? ' ' : line[0];  // editors remove a lone space
    const bool is_old = mark == ' ' || mark == '-', is_new = mark == ' ' || mark == '+';
    if ((!is_old && !is_new) || (is_old && old_left_ == 0) || (is_new && new_left_ == 0)) {
      Damaged();
      return false;
    }
    file().lines.push_back({mark, old_, new_, line.substr(line.empty() ? 0 : 1)});
    old_ += is_old;
    old_left_ -= is_old;
    new_ += is_new;
    new_left_ -= is_new;
    return true;
  }

  bool BeginHunk(std::string_view line) {
    if (!line.starts_with("@@")) return false;
    const size_t plus = line.find(" +"), end = line.find(" @@", plus);
    if (state_ == State::kText || !line.starts_with("@@ -") || end == line.npos ||
        !ReadRange(line.substr(4, plus - 4), old_, old_left_) ||
        !ReadRange(line.substr(plus + 2, end - plus - 2), new_, new_left_)) {
      Damaged();
      return false;
    }
    state_ = State::kHunks;
    file().lines.push_back({'@', old_, new_, std::string(Trim(line.substr(end + 3)))});
    return true;
  }

  bool ReadHeader(const std::string& line, std::string_view& rest) {
    std::string_view text = line;
    const auto begins = [&](std::string_view prefix) { return line.starts_with(prefix); };
    if (TakePrefix(text, "diff --git ") && text.size() > 2) {
      // Names can contain spaces. They are equally long, unless a later line names a renaming.
      const size_t middle = text.size() / 2;
      SetPaths(PathInHeader(text.substr(0, middle)), PathInHeader(text.substr(middle + 1)),
               diff_.files.emplace_back());
      named_ = file().path == file().old_path;
      state_ = State::kHeader;
    } else if (rest.starts_with("+++ ") && TakePrefix(text, "--- ")) {
      const std::string second = TakeTextLine(rest), after = PathInHeader(second.substr(4));
      if (state_ != State::kHeader) diff_.files.emplace_back();
      if (state_ != State::kHeader || !named_) SetPaths(PathInHeader(text), after, file());
      file().deleted = after == kNoFile;
      file().header.insert(file().header.end(), {line, second});
      ++line_;
      state_ = State::kHunks;
      return true;
    } else if (state_ == State::kHeader && std::ranges::any_of(kExtendedHeaders, begins)) {
      ReadExtendedHeader(line);
    } else if (text.ends_with(" differ") && TakePrefix(text, "Binary files ")) {
      const std::string path = PathInHeader(text.substr(0, text.find(" and ")));
      diff_.files.push_back({.path = path, .old_path = path, .binary = true});
      state_ = State::kText;
    } else {
      return false;
    }
    file().header.push_back(line);
    return true;
  }

  void ReadExtendedHeader(std::string_view line) {
    file().binary |= line.starts_with("Binary") || line.starts_with("GIT");
    file().document |= line == kDocumentHeader;
    if (!TakePrefix(line, "rename ") && !TakePrefix(line, "copy ")) return;
    std::string& path = line.starts_with("to ") ? file().path : file().old_path;
    path = PathInHeader(line.substr(line.find(' ') + 1));
    named_ = true;
  }

  void ReadText(const std::string& line) {
    const bool continues_hunk = line.find_first_of("+- ") == 0 && Trim(line) != "--";  // of a mail
    if (state_ == State::kHunks && continues_hunk) Damaged();
    state_ = State::kText;
    if (diff_.files.empty() || !file().header.empty()) diff_.files.push_back({.document = true});
    file().lines.push_back({' ', line_, line_, line});
  }

  Diff diff_;
  State state_ = State::kText;
  bool named_ = false;  // git's header has named the file
  uint32_t line_ = 0, old_ = 0, new_ = 0, old_left_ = 0, new_left_ = 0;
};

}  // namespace

Diff ParseDiff(std::string_view text) { return DiffReader().Read(text); }

std::string WriteDiff(const DiffFile& file, std::span<const DiffLine> lines) {
  std::string out = Join(file.header, "\n") + "\n";
  for (auto line = lines.begin(); line != lines.end();) {
    const std::string heading = line->mark == '@' ? (line++)->text : "";
    const auto first = line;
    uint32_t old_count = 0, count = 0;
    std::string body;
    for (; line != lines.end() && line->mark != '@'; ++line) {
      old_count += line->mark != '+';
      count += line->mark != '-';
      Append(body += line->mark, line->text, "\n");
    }
    if (body.empty()) continue;
    Append(out, "@@ -", first->old_number - (old_count == 0), ",", old_count, " +",
           first->number - (count == 0), ",", count, " @@ ", heading, "\n", body);
  }
  return out;
}

DiffFile AddedFile(std::string_view path, std::string_view content, bool document) {
  const std::string name = OneLine(path, path.size()), quoted = absl::Utf8SafeCEscape(name);
  DiffFile file{.path = name, .old_path = name, .document = document};
  file.header = {Concat("diff --git \"a/", quoted, "\" \"b/", quoted, "\""),
                 std::string(document ? kDocumentHeader : "new file mode 100644"),
                 Concat("--- ", kNoFile), Concat("+++ \"b/", quoted, "\"")};
  for (uint32_t number = 1; !content.empty(); ++number) {
    file.lines.push_back({'+', 1, number, TakeTextLine(content)});
  }
  return file;
}

}  // namespace decentd
