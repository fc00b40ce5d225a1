// The drafts of a round below its progress. Each line begins with a sign of decentctl, so a draft
// cannot pass for another member's, or for the result. Not thread-safe.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "node/questions/report/draft_events.h"
#include "tools/decentctl/base/screen.h"

namespace decentd {

class DraftsPicture {
 public:
  // `name_of` returns a printable line.
  explicit DraftsPicture(std::function<std::string(NodeIndex)> name_of)
      : name_of_(std::move(name_of)) {}

  void Update(const ShownDrafts& drafts);
  // At most `height` lines that fit the screen. The drafts share them in the order of arrival. A
  // growing draft shows its end, and a complete one its beginning.
  std::vector<std::string> Lines(const Screen& screen, size_t height);

 private:
  struct Block {
    NodeIndex node;
    ShownDraft draft{};
    std::vector<std::string> rows{};
    size_t width = 0;  // of the screen for which `rows` is valid; 0: none
  };

  void AppendBlock(std::vector<std::string>& lines, const Block& block, size_t rows,
                   const Screen& screen) const;

  const std::function<std::string(NodeIndex)> name_of_;
  std::vector<Block> blocks_;
};

}  // namespace decentd
