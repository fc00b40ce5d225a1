#include "tools/decentctl/view/members_view.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/str_format.h"
#include "node/base/json/members.h"
#include "node/proof/bill.h"
#include "node/proof/disposition.h"
#include "node/questions/report/json.h"
#include "tools/decentctl/base/screen.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/recent_words.h"
#include "tools/decentctl/view/text_table.h"

namespace decentd {
namespace members_view {
namespace {

constexpr size_t kWidth = 80;

// A column that shows one field of a member's row as a share of another one.
struct Rate {
  const char *title, *field, *base;
};
constexpr Rate kRates[] = {{"won", "won", "answers"},
                           {"none agreed", "alone", "answers"},
                           {"did not win", "overruled", "answers"},
                           {"check won", "check_won", "check_answers"},
                           {"check: none agreed", "check_alone", "check_answers"},
                           {"objected", "objected", "sheets"},
                           {"missing", "missing", "rounds"}};
constexpr char kTitleOfMember[] = "model (member)", kTitleOfChanged[] = "decided the result";

constexpr char kShortLegend[] =
    "The other judges give the score, from 0 to 20, and a persuasive lie can have the highest. "
    "Best: its result won, as all equal ones do. Outvoted: most members shared another result. "
    "For all columns, add --details.";

uint64_t Number(const Json& json, const char* name) { return CountAt(json, {name}).value_or(0); }

std::string Paragraph(size_t width, const std::string& text, const std::string& label = "") {
  return Screen{.width = width}.Entry(label, PrintableLine(text));
}

// A rare event must not look like none, and a rare exception not like all.
std::string Share(const Json& row, const char* part, const char* whole) {
  const uint64_t some = Number(row, part), all = Number(row, whole);
  if (all == 0) return "-";
  const uint64_t percent = (200 * some + all) / (2 * all);
  if (percent == 0 && some > 0) return "<1%";
  return percent == 100 && some < all ? ">99%" : Concat(percent, "%");
}

// The member's name is never displaced, so that a model's name cannot imitate another member.
std::string Label(const Json& row, size_t width) {
  const std::string name = Shorten(PrintableLine(TextAt(row, {"member"})), width / 2);
  const char* mark = ValueAt(row, {"current"}) == true ? "" : "*";
  const std::string member = Concat(" (", name, ")", mark);
  std::string model = PrintableLine(TextAt(row, {"model"}));
  std::erase_if(model, [](char c) { return c == '(' || c == ')'; });
  if (model.empty()) model = ValueAt(row, {"other_models"}) == true ? "(others)" : "(unknown)";
  const size_t room = width - DisplayWidth(member);
  if (DisplayWidth(model) > room) model.erase(0, model.rfind('/') + 1);
  return Shorten(model, room) + member;
}

std::string Time(const Json& row, const char* name) {
  const std::optional<uint64_t> ms = CountAt(row, {name});
  if (!ms) return "-";
  return *ms > 86'400'000 ? ">1 day" : DurationText(absl::Milliseconds(static_cast<int64_t>(*ms)));
}

std::string Money(const Json& row, bool has_plan) {
  const Json& usd = ValueAt(row, {"cost_usd"});
  const bool partial = Number(row, "unpriced_calls") > 0;
  const double value = usd.is_number() ? usd.get<double>() : -1;
  if (value < 0 || (partial && value == 0)) return "unknown";
  if (value == 0) return has_plan ? "in your plan" : "$0";
  return (partial ? Symbol("≥", ">=") : "") + FormatUsd(value);
}

std::string Tokens(const Json& row) {
  const uint64_t tokens = Number(row, "prompt_tokens") + Number(row, "completion_tokens");
  if (tokens == 0) return "unknown";
  return tokens < 10'000'000 ? Concat(tokens) : Concat(tokens / 1'000'000, "M");
}

std::string NoteOnFormerRows(const Json& rows) {
  const auto is_former = [](const Json& row) { return ValueAt(row, {"current"}) != true; };
  return std::any_of(rows.begin(), rows.end(), is_former) ? "* an earlier model or member\n" : "";
}

std::string Score(const Json& row) {
  const Json& score = ValueAt(row, {"score"});
  return score.is_number() ? absl::StrFormat("%.1f", score.get<double>()) : "-";
}

std::string Outvoted(const Json& row) {
  const uint64_t compared = Number(row, "compared");
  return compared == 0 ? "-" : Concat(Number(row, "outvoted"), " of ", compared);
}

// The figures by which an operator chooses between the models.
std::string ShortTable(const Json& rows, size_t width) {
  std::vector<TextTable::Column> columns = {{kTitleOfMember}};
  for (const char* title : {"score", "best", "outvoted", "missing", "time", "cost"}) {
    columns.push_back({title, TextTable::Align::kRight});
  }
  TextTable table(columns);
  for (const Json& row : rows) {
    table.Add({Label(row, 30), Score(row), Share(row, "won", "answers"), Outvoted(row),
               Share(row, "missing", "rounds"), Time(row, "mean_answer_ms"),
               Money(row, IsPlanModel(TextAt(row, {"model"})))});
  }
  return table.Folded(0, width) + NoteOnFormerRows(rows);
}

// The label of the member's present answer model. The period can have no round of it.
std::string LabelOfNamed(const Json& rows, const std::string& member) {
  const auto row = std::find_if(rows.begin(), rows.end(), [&](const Json& one) {
    return TextAt(one, {"member"}) == member && ValueAt(one, {"current"}) == true &&
           Number(one, "compared") > 0;
  });
  return row == rows.end() ? PrintableLine(member) : Label(*row, 48);
}

std::string Findings(const Json& reply, size_t width, const Invocation& invocation) {
  std::string text;
  for (const Json& one : ItemsAt(reply, {"named"})) {
    const auto recent = FromJson<RecentComparisons>(ValueAt(one, {"recent"}));
    if (!recent.ok()) continue;
    const std::string label = LabelOfNamed(ItemsAt(reply, {"data"}), TextAt(one, {"member"}));
    Append(text, Paragraph(width, Concat(label, " ", OutvotedInWords(*recent), "."), "!  "),
           "   Read the latest: ", CommandForOutvoted(*recent, invocation), "\n");
  }
  uint64_t withheld = 0;
  for (const Disposition cause : kWithheldDispositions) {
    withheld += Number(ValueAt(reply, {"withheld"}), CauseOfWithholding(cause));
  }
  if (withheld == 0) return text;
  return Concat(text, withheld, " of ", FormatCount(Number(reply, "answers"), "answer"),
                withheld == 1 ? " was" : " were", " withheld.\n");
}

std::string Costs(const Json& rows, size_t width) {
  constexpr auto kRight = TextTable::Align::kRight;
  TextTable costs({{kTitleOfMember},
                   {"rounds", kRight},
                   {"time", kRight},
                   {"tokens", kRight},
                   {"cost", kRight}});
  for (const Json& row : rows) {
    costs.Add({Label(row, 34), Concat(Number(row, "rounds")), Time(row, "mean_answer_ms"),
               Tokens(row), Money(row, IsPlanModel(TextAt(row, {"model"})))});
  }
  return costs.Folded(0, width) + NoteOnFormerRows(rows);
}

std::vector<const Rate*> RatesOf(const Json& rows) {
  const bool has_checks = std::any_of(
      rows.begin(), rows.end(), [](const Json& row) { return Number(row, "check_answers") > 0; });
  std::vector<const Rate*> shown;
  for (const Rate& rate : kRates) {
    const bool of_checks = std::string_view(rate.base) == "check_answers";
    if (!of_checks || has_checks) shown.push_back(&rate);
  }
  return shown;
}

std::string Tables(const Json& rows, const Screen& screen) {
  const std::vector<const Rate*> rates = RatesOf(rows);
  std::vector<TextTable::Column> columns = {{kTitleOfMember}};
  for (const Rate* rate : rates) columns.push_back({rate->title, TextTable::Align::kRight});
  for (const char* title : {kTitleOfChanged, "score", "outvoted"}) {
    columns.push_back({title, TextTable::Align::kRight});
  }
  TextTable results(columns);
  for (const Json& row : rows) {
    std::vector<std::string> cells = {Label(row, 27)};
    for (const Rate* rate : rates) {
      cells.push_back(Share(row, rate->field, rate->base));
      const uint64_t base = Number(row, rate->base);
      if (base > 0) Append(cells.back(), " of ", base);
    }
    cells.insert(cells.end(), {Concat(Number(row, "changed")), Score(row), Outvoted(row)});
    results.Add(cells);
  }
  return Concat(results.Folded(0, screen.width), "\n", Costs(rows, screen.width));
}

// Names each kind of cost that the sum lacks.
std::string Total(const Json& reply, size_t width) {
  const Json& total = ValueAt(reply, {"total"});
  bool late = false, plan = false;
  for (const Json& row : ItemsAt(reply, {"data"})) {
    late |= Number(row, "missing") + Number(row, "not_needed") > 0;
    plan |= IsPlanModel(TextAt(row, {"model"}));
  }
  std::string text = Concat("Total cost: ", Money(total, plan), ". Tokens: ", Tokens(total), ".");
  if (const uint64_t count = Number(total, "unpriced_calls"); count > 0) {
    Append(text, " The price of ", FormatCount(count, "call"), " is unknown.");
  }
  if (late) text += " Calls that a round did not wait for are not included.";
  if (plan) text += " The fee of your plan is not included.";
  if (ValueAt(reply, {"rounds_deleted"}) == true) {
    text += " The real cost can be higher, because the node has deleted rounds.";
  }
  return "\n" + Paragraph(width, text);
}

std::string Omissions(const Json& reply, size_t width, const Invocation& invocation) {
  std::string text;
  if (const uint64_t count = Number(reply, "uncounted"); count > 0) {
    text += Paragraph(width,
                      Concat("Incomplete: the node is still counting ", FormatCount(count, "round"),
                             ". Run this command again in a minute."));
  }
  if (const uint64_t count = Number(reply, "unreadable"); count > 0) {
    text += Paragraph(
        width, Concat("Left out: ", FormatCount(count, "round"), " with a damaged proof. See '",
                      invocation.Advised("db check"), "'."));
  }
  return text;
}

}  // namespace
}  // namespace members_view

std::string ModelCostsText(const nlohmann::ordered_json& reply, const Screen& screen) {
  const Json& rows = ItemsAt(reply, {"data"});
  return rows.empty() ? "" : members_view::Costs(rows, screen.width);
}

std::string MembersText(const nlohmann::ordered_json& reply, bool details, const Screen& screen,
                        const Invocation& invocation) {
  using members_view::Number, members_view::Omissions, members_view::Paragraph;
  const Json& rows = ItemsAt(reply, {"data"});
  const size_t width = std::min(screen.MaxLineWidth() + 1, members_view::kWidth);
  const auto since = static_cast<int64_t>(Number(reply, "since_unix_ms"));
  if (rows.empty() && since == 0) {
    const std::string omissions = Omissions(reply, width, invocation);
    return omissions.empty()
               ? "No stored rounds yet. Ask a question with '" + invocation.Advised("ask") + "'.\n"
               : omissions;
  }
  const uint64_t failed = Number(reply, "failed");
  std::string text = Concat(FormatCount(Number(reply, "rounds"), "stored round"),
                            since > 0 ? " since " + FormatLocalTime(since) : "",
                            failed > 0 ? Concat(", of which ", failed, " failed") : "", "\n",
                            Omissions(reply, width, invocation));
  // The total comes last, where a terminal still shows it.
  const std::string total = members_view::Total(reply, width);
  const std::string findings = members_view::Findings(reply, width, invocation);
  if (rows.empty()) return text + findings + total;
  if (!details) {
    return Concat(text, "\n", members_view::ShortTable(rows, screen.width), findings, "\n",
                  Paragraph(width, members_view::kShortLegend), total);
  }
  Append(text, "\n", members_view::Tables(rows, screen), findings, "\n");
  const auto define = [&](const char* title, const char* field) {
    text +=
        Paragraph(width, TextAt(reply, {"definitions", field}), absl::StrFormat("%-20s", title));
  };
  for (const auto* rate : members_view::RatesOf(rows)) {
    define(rate->title, rate->field);
  }
  define(members_view::kTitleOfChanged, "changed");
  for (const char* column : {"score", "outvoted", "rounds", "time", "cost"}) define(column, column);
  text += Paragraph(width, "The short table's name of \"won\".", absl::StrFormat("%-20s", "best"));
  return Concat(text, "\n", Paragraph(width, TextAt(reply, {"caution"})), total);
}

}  // namespace decentd
