#include "tools/decentctl/tables/row_prompt.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "tools/decentctl/tables/rows.h"

namespace decentd::evaluation {
namespace {

// The length of the {NAME} with which the text begins, or 0. A name can contain braces too.
size_t LengthOfColumn(std::string_view text, const Texts& names) {
  size_t longest = 0;
  for (const std::string& name : names) {
    size_t end = text.find('}');
    for (auto inner = std::ranges::count(name, '}'); inner > 0 && end != text.npos; --inner) {
      end = text.find('}', end + 1);
    }
    const std::string key = ColumnKey(name);
    if (end == text.npos || key.empty() || ColumnKey(text.substr(1, end - 1)) != key) continue;
    longest = std::max(longest, end + 1);
  }
  return longest;
}

}  // namespace

RowPrompt::RowPrompt(std::string_view text, const Texts& names) {
  static const re2::RE2 doubled(R"(\{(\{[^{}]*\})\})"), plain(R"re(\{([^{}"\n]+)\})re"),
      mistyped(R"re(^(\{[^{}"\s:][^{}:\n]*\}))re");
  for (re2::StringPiece rest(text.data(), text.size()); !rest.empty();) {
    const size_t length = rest[0] == '{' ? LengthOfColumn({rest.data(), rest.size()}, names) : 0;
    std::string inner;
    if (length > 0) {
      columns_.emplace_back(rest.data() + 1, length - 2);
      rest.remove_prefix(length);
    } else if (re2::RE2::Consume(&rest, doubled, &inner)) {
      texts_.back() += inner;
    } else if (re2::RE2::Consume(&rest, plain, &inner)) {
      columns_.push_back(inner);
    } else {
      if (re2::RE2::PartialMatch(rest, mistyped, &inner)) {
        warnings_.push_back(
            Concat(inner, " in --prompt is no column, so the models read it as text"));
      }
      has_other_braces_ |= rest[0] == '{';
      const size_t bytes = std::min(rest.find('{', 1), rest.size());
      texts_.back().append(rest.data(), bytes);
      rest.remove_prefix(bytes);
    }
    texts_.resize(columns_.size() + 1);
  }
  for (const std::string& column : columns_) {
    const auto contains_it = [&](const std::string& name) {
      return (ColumnKey(column) + ".").starts_with(ColumnKey(name) + ".");
    };
    if (std::ranges::none_of(names, contains_it)) missing_.push_back(column);
  }
}

Texts RowPrompt::Inserted(const Json& row) const {
  Texts cells;
  for (const std::string& name : columns_) {
    // A row of JSON can have both "Text" and "text".
    cells.emplace_back(Trim(PlainValue(
        row.contains(name) ? row[name] : Cells(row).Take({name}, /*exact=*/true).value)));
  }
  return cells;
}

std::string RowPrompt::Fill(const Json& row) const {
  const Texts cells = Inserted(row);
  if (std::ranges::all_of(cells, [](const std::string& cell) { return IsBlank(cell); })) {
    throw BadRow("the cells that --prompt inserts are empty");
  }
  std::string text = texts_[0];
  for (size_t i = 0; i < cells.size(); ++i) Append(text, cells[i], texts_[i + 1]);
  return std::string(Trim(text));
}

}  // namespace decentd::evaluation
