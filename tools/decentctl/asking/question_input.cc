#include "tools/decentctl/asking/question_input.h"

#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <utility>
#include <vector>

#include "node/base/text/encoding.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "tools/decentctl/asking/standard_input.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

constexpr char kNameOfInput[] = "standard input";

bool DemandsInput(const QuestionSources& sources) {
  return sources.demands_input || sources.words == "-";
}

bool HasOtherPart(const QuestionSources& sources) {
  return !sources.words.empty() || !sources.files.empty() || !sources.images.empty();
}

bool ReadsInput(const Context& context, const QuestionSources& sources) {
  if (DemandsInput(sources)) return true;
  // An unset variable of the shell must not make the input a question.
  if (sources.has_words && !HasOtherPart(sources)) return false;
  return IsInputPiped(context, /*is_only_source=*/!HasOtherPart(sources)) &&
         !NamesStandardInput(sources.files) && !NamesStandardInput(sources.images) &&
         !NamesStandardInput(sources.other_files);
}

// Returns whether the input has a text or a picture.
absl::StatusOr<bool> AppendInput(const Context& context, std::string bytes, FileReading reading,
                                 ChatMessage& question) {
  if (bytes.empty()) return false;
  reading.keeps_encoded_pictures = reading.for_review;  // the hunks of a diff must keep their lines
  absl::StatusOr<Document> input =
      ConvertUserBytes(context, kNameOfInput, std::move(bytes), reading);
  if (!input.ok()) return input.status();
  std::optional<std::string> heading;
  if (input->type.starts_with("application/")) heading = "";
  return AppendDocument(*std::move(input), heading, question);
}

absl::Status PrependImages(const std::vector<std::string>& files, ChatMessage& question) {
  std::vector<Image> images;
  for (const std::string& file : files) {
    const absl::StatusOr<std::string> bytes = ReadFileBytes(file, kMaxDocumentBytes);
    if (!bytes.ok()) return bytes.status();
    absl::StatusOr<Document> picture = ReadPicture(*bytes);
    if (!picture.ok()) return InvalidArgument(file, " ", MessageOf(picture.status()));
    images.push_back({std::move(picture->type), std::move(picture->content)});
  }
  question.images.insert(question.images.begin(), images.begin(), images.end());
  return absl::OkStatus();
}

// `input`: no value if the command does not read it.
absl::Status JoinParts(const Context& context, const QuestionSources& sources,
                       std::optional<std::string> input, ReadQuestion& read) {
  ChatMessage& question = read.message;
  const auto append_input = [&]() -> absl::Status {
    const absl::StatusOr<bool> has_content =
        AppendInput(context, *std::move(input), read.reading, question);
    if (!has_content.ok() || *has_content || !DemandsInput(sources)) return has_content.status();
    return InvalidArgument(kNameOfInput, " is empty");
  };
  const bool begins_with_input = sources.words == "-";
  if (begins_with_input) {
    if (absl::Status appended = append_input(); !appended.ok()) return appended;
  } else if (!sources.words.empty() &&
             !AppendDocument({"text/plain", sources.words}, {}, question)) {
    return InvalidArgument("the question is empty");
  }
  if (auto files = AppendFiles(context, sources.files, read.reading, question); !files.ok())
    return files;
  if (input && !begins_with_input) {
    if (absl::Status appended = append_input(); !appended.ok()) return appended;
  }
  return PrependImages(sources.images, question);
}

absl::Status FileWithoutOption(const std::string& word, std::string_view advice = "") {
  return InvalidArgument("to send the file ", PrintableLine(word), ", put --file before it",
                         advice);
}

// As the shell leaves them for the "*" of 17 * 23.
bool NamesAllFilesHere(const std::vector<std::string>& words) {
  size_t files = 0;
  std::error_code error;
  for (std::filesystem::directory_iterator it(".", error), end; !error && it != end;
       it.increment(error)) {
    const std::string name = it->path().filename();
    if (name.starts_with('.')) continue;
    if (std::ranges::find(words, name) == words.end()) return false;
    ++files;
  }
  return files > 0;
}

}  // namespace

absl::Status CheckQuestion(const std::string& source, std::string_view text) {
  static const RE2 visible(R"([^\p{Z}\p{Cc}\p{Cf}])");
  if (!IsValidUtf8(text) || LooksBinary(text)) {
    return InvalidArgument(source, " is not text in UTF-8; convert it, for example with iconv");
  }
  if (RE2::PartialMatch(std::string(text), visible)) return absl::OkStatus();
  return InvalidArgument(source, " is empty", text.empty() ? "" : ", apart from white space");
}

absl::StatusOr<std::string> JoinQuestionWords(const std::string& first,
                                              const std::vector<std::string>& more) {
  static const RE2 option(R"((?s)--?[^\d\s.-].*)");
  std::vector<std::string> words = {first};
  bool options_ended = false;
  for (const std::string& word : more) {
    if (word == "--" && !std::exchange(options_ended, true)) continue;
    if (!options_ended && RE2::FullMatch(word, option)) {
      return InvalidArgument("unknown option ", PrintableLine(word),
                             "; see 'decentctl ask --help', ",
                             "or put the question in quotation marks");
    }
    if (first.find(' ') != first.npos && access(word.c_str(), F_OK) == 0) {
      return FileWithoutOption(word);
    }
    words.push_back(word);
  }
  if (words.size() == 1) return first;
  if (first == "-" || words.back() == "-") {
    return InvalidArgument("a pipe follows the question by itself, so leave out '-'");
  }
  if (NamesAllFilesHere(words)) {
    return InvalidArgument("the shell seems to have replaced * by the files of this folder; ",
                           "put the question in quotation marks, or --file before a file");
  }
  return Join(words, " ");
}

absl::StatusOr<ReadQuestion> ReadQuestionInput(const Context& context,
                                               const QuestionSources& sources, bool quiet,
                                               absl::Time deadline) {
  std::optional<std::string> input;
  if (ReadsInput(context, sources)) {
    absl::StatusOr<std::string> bytes = ReadStandardInput(context, sources.encoding, deadline);
    if (!bytes.ok()) return bytes.status();
    input = *std::move(bytes);
  }
  const size_t input_bytes = input ? input->size() : 0;
  const size_t texts =
      sources.files.size() + sources.other_files.size() + (input_bytes > 0 ? 1 : 0);
  ReadQuestion read{{"user", ""}, {sources.encoding, texts == 1, sources.for_review}};
  // A loop can lose its list to a command that has not asked for it, so --quiet does not hide that.
  const bool is_unasked = !DemandsInput(sources) && HasOtherPart(sources);
  if (input && (!quiet || (is_unasked && input_bytes > 0))) {
    context.err << "Read " << FormatBytes(input_bytes) << " from standard input." << std::endl;
  }
  if (auto joined = JoinParts(context, sources, std::move(input), read); !joined.ok())
    return joined;
  if (read.message.content.empty()) {
    return InvalidArgument("expected a question; pass it as an argument, with --file or in a pipe");
  }
  if (auto valid = CheckQuestion("the question", read.message.content); !valid.ok()) return valid;
  return read;
}

Transcript TextOfQuestion(const std::string& system, ChatMessage question) {
  std::vector<ChatMessage> messages;
  if (!system.empty()) messages.push_back({"system", system});
  question.role = "user";
  messages.push_back(std::move(question));
  return Transcript::OfRequest(std::move(messages));
}

absl::Status CheckFileNames(const Context& context, const QuestionSources& sources,
                            std::vector<std::string> words) {
  // After "--file *.txt", the option has received only the first name.
  const bool sends_files = !sources.files.empty() || !sources.images.empty();
  words.insert(words.begin(), sources.words);
  for (const std::string& word : words) {
    std::error_code ignored;
    const auto is_it = [&](const std::string& file) {
      return std::filesystem::equivalent(file, word, ignored);
    };
    if (!std::filesystem::is_regular_file(word, ignored) ||
        std::ranges::any_of(sources.files, is_it) || std::ranges::any_of(sources.images, is_it)) {
      continue;
    }
    if (sends_files || ContainsAny(word, {".", "/"})) {
      return FileWithoutOption(word,
                               "; to send only its name, put the question in quotation marks");
    }
    // An ordinary word, such as "install", can be a file's name by chance.
    context.Warn(Concat("the models see only the name of ", PrintableLine(word),
                        "; to send this file, put --file before it"));
  }
  return absl::OkStatus();
}

}  // namespace decentd
