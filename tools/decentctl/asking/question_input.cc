#include "tools/decentctl/asking/question_input.h"

#include <re2/re2.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <string_view>
#include <utility>
#include <vector>

#include "node/base/text/encoding.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/documents/encoded_pictures.h"
#include "tools/decentctl/asking/question_files.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

absl::StatusOr<std::string> ReadStandardInput(const Context& context, const AskOptions& options) {
  std::istream& in = context.in;
  std::string bytes;
  for (char block[4096]; in && bytes.size() <= limits::kMaxQueryBytes;) {
    bytes.append(block, static_cast<size_t>(in.read(block, sizeof block).gcount()));
  }
  if (bytes.size() > limits::kMaxQueryBytes) {
    return InvalidArgument("the question is too long: the limit is ", limits::kMaxQueryBytes,
                           " bytes");
  }
  return DecodeUserText(
      context, "standard input", bytes,
      ReadsOneText(options) ? options.encoding : EncodingAmongTexts(bytes, options.encoding));
}

std::string WithoutPicturesOfInput(const Context& context, std::string text) {
  Document input{"text/plain", std::move(text)};
  LeaveOutEncodedPictures(input);
  for (const DocumentWarning& one : input.warnings) context.Warn("standard input " + one.message);
  return std::move(input.content);
}

absl::Status AppendTypedText(const std::string& source, absl::StatusOr<std::string> text,
                             std::string& question) {
  if (!text.ok()) return text.status();
  text->erase(text->find_last_not_of("\r\n") + 1);
  if (text->empty()) return InvalidArgument(source, " is empty");
  Append(question, question.empty() ? "" : "\n\n", *text);
  return absl::OkStatus();
}

// An option can also name standard input as a file, such as /dev/stdin.
bool OptionsReadInput(const AskOptions& options) {
  if (options.read_stdin || options.question == "-") return true;
  struct stat input {};
  if (fstat(STDIN_FILENO, &input) != 0) return false;
  std::vector<std::string> files = options.files;
  files.push_back(options.tools);
  files.insert(files.end(), options.answer_files.begin(), options.answer_files.end());
  files.insert(files.end(), options.images.begin(), options.images.end());
  return std::ranges::any_of(files, [&](const std::string& file) {
    struct stat named {};
    return stat(file.c_str(), &named) == 0 && named.st_dev == input.st_dev &&
           named.st_ino == input.st_ino;
  });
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
    return InvalidArgument("to add standard input to a question, use --stdin in place of '-'");
  }
  if (NamesAllFilesHere(words)) {
    return InvalidArgument("the shell seems to have replaced * by the files of this folder; ",
                           "put the question in quotation marks, or --file before a file");
  }
  return Join(words, " ");
}

absl::StatusOr<ChatMessage> ReadQuestionInput(const Context& context, const AskOptions& options) {
  ChatMessage question{"user", ""};
  const bool reviews = options.model.starts_with(kReviewModelName);  // findings name their file
  const auto append_input = [&] {
    absl::StatusOr<std::string> text = ReadStandardInput(context, options);
    // The hunks of a diff must keep their lines.
    if (text.ok() && !reviews) text = WithoutPicturesOfInput(context, *std::move(text));
    return AppendTypedText("standard input", std::move(text), question.content);
  };
  absl::Status status;
  if (options.question == "-") {
    status = append_input();
  } else if (!options.question.empty()) {
    status = AppendTypedText("the question", options.question, question.content);
  }
  if (status.ok()) {
    status = AppendFiles(context, options.files, question, options.encoding, reviews,
                         ReadsOneText(options));
  }
  if (status.ok() && options.read_stdin && options.question != "-") status = append_input();
  if (!status.ok()) return status;
  if (question.content.empty()) {
    return InvalidArgument("expected a question; pass it as an argument, with --file or --stdin");
  }
  status = CheckQuestion("the question", question.content);
  if (!status.ok()) return status;
  return question;
}

absl::Status CheckFileNames(const Context& context, const AskOptions& options,
                            std::vector<std::string> words) {
  // After "--file *.txt", the option has received only the first name.
  const bool sends_files = !options.files.empty() || !options.images.empty();
  words.insert(words.begin(), options.question);
  for (const std::string& word : words) {
    std::error_code ignored;
    const auto is_it = [&](const std::string& file) {
      return std::filesystem::equivalent(file, word, ignored);
    };
    if (!std::filesystem::is_regular_file(word, ignored) ||
        std::ranges::any_of(options.files, is_it) || std::ranges::any_of(options.images, is_it)) {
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

bool ReadsOneText(const AskOptions& options) {
  const bool reads_input = options.read_stdin || options.question == "-";
  const size_t others = (reads_input ? 1 : 0) + (options.tools.empty() ? 0 : 1);
  return options.files.size() + options.answer_files.size() + others == 1;
}

bool IsInputRedirected(const Context& context) {
  struct stat input {};
  // A terminal is a character device. Its waiting bytes are the user's next command.
  return &context.in == &std::cin && fstat(STDIN_FILENO, &input) == 0 && !S_ISCHR(input.st_mode);
}

bool HasUnreadInput(const Context& context, const AskOptions& options) {
  int waiting = 0;
  return IsInputRedirected(context) && ioctl(STDIN_FILENO, FIONREAD, &waiting) == 0 &&
         waiting > 0 && !OptionsReadInput(options);
}

}  // namespace decentd
