// The question and the answers as a judge reads them, whole or in parts. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/llm/backend.h"
#include "node/llm/common_beginnings.h"

namespace decentd::llm {

// Bytes of a text. A character belongs to the range that contains its last byte.
struct TextRange {
  size_t begin = 0;
  size_t end = 0;

  size_t size() const { return end - begin; }
  // The halves overlap, so that a sentence or a command at the border is whole in one of them.
  // If the text `grows` with each step of an agent, the border seldom moves, for the sake of
  // caches.
  std::array<TextRange, 2> Halves(bool grows = false) const;
};

// The range with marks for the text around it. A later part repeats the first bytes of the text,
// which name the tool or the subject.
std::string TextPart(std::string_view text, TextRange range);

// The beginning and the end, where long requests have their instructions, and answers their result.
std::string BothEnds(std::string_view text, size_t each, std::string_view between);

// The tools, the requested format and the conversation as one text. The text of a continued
// conversation has the same beginning, so that model servers can use their caches.
//
// Two secret words keep a message from forging a turn. The mark is the same for all turns, and
// changes if a message contains it. A judge's published reason can reveal the mark, so each turn
// also has a seal. The seal depends on the turn's own text, and its author cannot know it in
// advance.
class JudgedQuestion {
 public:
  // Rows of a table that are equal up to `common` get the same beginning, because a turn ends
  // there. The rest of a row is then guarded like a later turn of a conversation. REQUIRES: the
  // conversation outlives the object.
  JudgedQuestion(const Conversation& conversation, std::string_view secret,
                 std::optional<TextPlace> common = std::nullopt);

  const std::string& mark() const { return mark_; }
  // A label for the whole question, with the same properties as the mark.
  const std::string& fence() const { return fence_; }

  TextRange whole() const { return {0, text_.size()}; }
  // Each part names the role of its first turn, and shows the user's last request.
  std::string Part(TextRange range) const;
  // The ends of the turns and the places of the pictures in a part.
  std::vector<BlockEnd> BlocksIn(std::string_view part) const;

 private:
  struct Turn {
    std::string role, seal;
    bool cache_mark = false;
  };

  void ChooseLabels(const Conversation& conversation, std::string_view secret,
                    std::optional<TextPlace> common);
  std::string WithPictures(const ChatMessage& message);
  void AddTurn(const std::string& role, const std::string& text, std::string_view secret,
               bool cache_mark = false);

  std::string mark_, fence_;
  std::string text_;
  std::map<size_t, Turn> turns_;  // by their starts
  std::vector<const Image*> images_;
  std::map<std::string, size_t, std::less<>> starts_;  // of the turns, by their seals
  TextRange last_request_;
};

}  // namespace decentd::llm
