// A question: an argument, files and standard input, in any combination.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "node/questions/asking/transcript.h"
#include "tools/decentctl/asking/question_files.h"

namespace decentd {

// The options that name the parts of a question.
struct QuestionSources {
  std::string words{};     // or "-" for standard input
  bool has_words = false;  // also if they are empty, as from an unset variable of the shell
  std::vector<std::string> files{}, images{};
  bool demands_input = false;  // --stdin
  EncodingOption encoding{};
  // The command's other texts, such as answers. One of them can be standard input.
  std::vector<std::string> other_files{};
  bool for_review = false;  // as in FileReading
};

// A user's message, and how the command reads its other texts.
struct ReadQuestion {
  ChatMessage message;
  FileReading reading;
};

// Joins the parts with empty lines. INVALID_ARGUMENT names a part that is empty or unreadable.
// DEADLINE_EXCEEDED if standard input has not ended.
absl::StatusOr<ReadQuestion> ReadQuestionInput(const Context& context,
                                               const QuestionSources& sources, bool quiet,
                                               absl::Time deadline);

// The question, after the system message if there is one.
Transcript TextOfQuestion(const std::string& system, ChatMessage question);

// INVALID_ARGUMENT if the bytes are not UTF-8, look binary, or have no visible character.
absl::Status CheckQuestion(const std::string& source, std::string_view text);

// A question without quotation marks. `more`: the arguments after the first word that no option
// has used. INVALID_ARGUMENT for an unknown option, and for words that are probably file names.
absl::StatusOr<std::string> JoinQuestionWords(const std::string& first,
                                              const std::vector<std::string>& more);

// INVALID_ARGUMENT if the first word or one of the further `words` is a file that no option sends.
absl::Status CheckFileNames(const Context& context, const QuestionSources& sources,
                            std::vector<std::string> words);

}  // namespace decentd
