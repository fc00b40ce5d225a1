#include "tools/decentctl/tables/question_options.h"

#include <algorithm>
#include <utility>

#include "node/base/text/encoding.h"
#include "node/codec/peer_codec.h"
#include "node/questions/documents/office/office.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/base/user_text.h"
#include "tools/decentctl/tables/cells.h"

namespace decentd::evaluation {
namespace {

// A mistyped member, as in {mail.bdy}, would be empty in each question.
std::string MissingMember(const RowPrompt& prompt, const Rows& rows, const Texts& columns) {
  for (const std::string& name : prompt.columns()) {
    bool found = std::ranges::count(columns, ColumnKey(name), ColumnKey) > 0;
    for (size_t i = 0; !found && i < rows.size(); ++i) {
      found = !Member(rows.At(i).cells, {name}).is_null();
    }
    if (!found) return Concat("--prompt names '", name, "', but no row has this member");
  }
  return "";
}

absl::StatusOr<TableText> TextOfSheet(const std::string& bytes, const QuestionOptions& options) {
  const auto values = std::make_shared<office::SheetValues>();
  absl::StatusOr<Document> file = ReadSheet(bytes, options.sheet, values.get());
  if (!file.ok()) return InvalidArgument("the file ", file.status().message());
  TableText table{std::move(file->content), /*quotes=*/true, values, /*of_spreadsheet=*/true};
  for (const auto& warning : file->warnings)
    table.warnings.push_back("the file " + warning.message);
  return table;
}

absl::StatusOr<TableText> TextOfPlainTable(const std::string& bytes,
                                           const QuestionOptions& options) {
  const EncodingOption encoding =
      options.has_definitions ? EncodingAmongTexts(bytes, options.encoding) : options.encoding;
  absl::StatusOr<DecodedText> file = DecodeText(bytes, encoding.value_or(""));
  if (!file.ok()) return ErrorOfUserText("", file.status(), options.encoding);
  const bool of_spreadsheet =
      bytes.starts_with(kUtf8Mark) || bytes.ends_with("\r\n") || !IsValidUtf8(bytes);
  TableText table{std::move(file->text), !options.no_quotes, nullptr, of_spreadsheet};
  if (!file->warning.empty()) table.warnings.push_back("the file " + file->warning);
  return table;
}

}  // namespace

void CheckQuery(Query query, size_t max_bytes) {
  query.nonce.resize(limits::kNonceBytes);
  query.expiry_unix_ms = int64_t{1} << 42;  // at least as long in bytes as a real one
  const std::string body = EncodeBody(query);
  if (body.size() > max_bytes)
    throw BadRow("the question has ", body.size(), " bytes; the limit is ", max_bytes);
  if (!DecodeQuery(body))
    throw BadRow("nodes would reject this question; check its roles and its tools");
}

absl::StatusOr<Rows> ReadTable(const std::string& bytes, const QuestionOptions& options,
                               const Rows::HeaderTest& is_header) {
  const bool of_sheet = MayBeOffice(bytes);
  const std::string format = of_sheet || HasWideMark(bytes) ? "" : BinaryFormat(bytes);
  if (!format.empty() && format != kUnknownBinary) {
    return InvalidArgument("the format is ", format,
                           "; unpack or save it as XLSX, CSV or JSON Lines");
  }
  if (!of_sheet && !options.sheet.empty()) return InvalidArgument("--sheet needs an XLSX file");
  absl::StatusOr<TableText> table =
      of_sheet ? TextOfSheet(bytes, options) : TextOfPlainTable(bytes, options);
  if (!table.ok()) return table.status();
  return Rows(*std::move(table), options.header, is_header);
}

std::string PromptProblem(const std::string& text, const Rows& rows, const Texts& columns) {
  const RowPrompt prompt(text, columns);
  const Texts& missing = prompt.missing();
  // Only the readable rows of JSON show their columns.
  if (columns.empty() && rows.size() > 0) {
    if (const Row first = rows.At(0); !first.problem.empty())
      return Concat("line ", first.line, ": ", first.problem);
  }
  if (!text.empty() && prompt.columns().empty()) return kPromptWithoutCell + rows.header_limit();
  if (missing.empty()) return MissingMember(prompt, rows, columns);
  if (columns.empty() && rows.size() == 0) return "the file has no rows";
  return Concat("--prompt names the column '", missing[0], "', but the file has ",
                columns.empty() ? "none" : "only: " + OneLine(Join(columns, ", "), 300),
                ". --header names the columns of CSV without a header, and {{", missing[0],
                "}} is plain text", rows.header_limit());
}

}  // namespace decentd::evaluation
