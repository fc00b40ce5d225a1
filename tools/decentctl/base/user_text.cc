#include "tools/decentctl/base/user_text.h"

#include <re2/re2.h>

#include <utility>

#include "node/base/text/encoding.h"
#include "node/base/text/text.h"
#include "node/config/files.h"

namespace decentd {

void AddEncodingOption(CLI::App* command, std::string& encoding) {
  command
      ->add_option("--encoding", encoding,
                   "Encoding of text that is not UTF-8, such as windows-1252, gbk or cp932")
      ->check([](const std::string& name) { return MessageOf(CheckEncodingName(name)); });
}

absl::Status ErrorOfUserText(std::string_view name, const absl::Status& error,
                             const EncodingOption& encoding) {
  static const RE2 with_line(R"((is not \S+) in line (\d+)(.*))");
  std::string message = " " + MessageOf(error);
  if (std::string start, line, rest;
      RE2::FullMatch(MessageOf(error), with_line, &start, &line, &rest)) {
    message = Concat(":", line, " ", start, rest);
  }
  const size_t cut = message.find(kCutCharacter);
  if (encoding && encoding->empty() && cut != std::string::npos) {
    message.replace(cut, std::string::npos, kCutCharacter);
    message +=
        ". Pass --encoding utf-8 to replace only this character. For another encoding, name it, "
        "such as windows-1252";
  } else if (encoding && absl::IsOutOfRange(error)) {
    const bool may_be_wide = ContainsAny(message, {"UTF-16", "byte order"});
    Append(message, ", or pass --encoding ",
           may_be_wide ? "utf-16le, utf-16be, ..." : "windows-1252, gbk, cp932, ...");
  }
  return InvalidArgument(name, message);
}

absl::StatusOr<std::string> DecodeUserText(const Reporter& reporter, std::string_view name,
                                           std::string_view bytes, const EncodingOption& encoding) {
  absl::StatusOr<DecodedText> decoded = DecodeText(bytes, encoding.value_or(""));
  if (!decoded.ok()) return ErrorOfUserText(name, decoded.status(), encoding);
  if (!decoded->warning.empty()) reporter.Warn(Concat(name, " ", decoded->warning));
  return std::move(decoded->text);
}

EncodingOption EncodingAmongTexts(std::string_view bytes, const EncodingOption& encoding) {
  return encoding && IsUtf8Text(bytes) ? "" : encoding;
}

absl::StatusOr<std::string> DecodeDefinitions(std::string_view name, std::string_view bytes,
                                              const EncodingOption& encoding) {
  absl::StatusOr<DecodedText> decoded =
      DecodeText(bytes, EncodingAmongTexts(bytes, encoding).value_or(""));
  if (decoded.ok() && !decoded->warning.empty()) decoded = DecodeText(bytes);  // names the line
  if (!decoded.ok()) return ErrorOfUserText(name, decoded.status(), encoding);
  return std::move(decoded->text);
}

absl::StatusOr<std::string> ReadDefinitions(const std::string& path,
                                            const EncodingOption& encoding) {
  const absl::StatusOr<std::string> bytes = ReadFileBytes(path, kMaxConfigBytes);
  return bytes.ok() ? DecodeDefinitions(path, *bytes, encoding) : bytes;
}

void RemoveMarkdownFence(std::string& text) {
  if (re2::RE2::Replace(&text, R"(^(\s*)```\w*)", R"(\1)")) {
    re2::RE2::Replace(&text, R"(\n```\s*$)", "");
  }
}

}  // namespace decentd
