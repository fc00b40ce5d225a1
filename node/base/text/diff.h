// Reads and writes unified diffs, as git and `diff -u` print them. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace decentd {

struct DiffLine {
  char mark = ' ';  // ' ', '+', '-', or '@' for the heading of a hunk
  // If a side lacks the line, its number is that of its next line.
  uint32_t old_number = 0, number = 0;
  std::string text{};  // without the mark and the line's end; in the file's encoding
};

struct DiffFile {
  std::string path{}, old_path{};  // on one line of UTF-8; empty for text between the files
  std::vector<std::string> header{};
  std::vector<DiffLine> lines{};
  bool binary = false, deleted = false;
  bool document = false;  // a whole text, and no change
};

struct Diff {
  std::vector<DiffFile> files{};
  uint32_t damaged_line = 0;  // the first one that contradicts a hunk's counts, or 0
};

// Accepts any text, and loses no line. Lines outside a diff become documents without a path.
Diff ParseDiff(std::string_view text);

// A diff with these consecutive lines of the file.
std::string WriteDiff(const DiffFile& file, std::span<const DiffLine> lines);

// The diff that creates the file.
DiffFile AddedFile(std::string_view path, std::string_view content, bool document);

}  // namespace decentd
