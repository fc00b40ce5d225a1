#include "node/llm/output/citations.h"

#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "nlohmann/json.hpp"
#include "node/base/text/text.h"

namespace decentd::llm::citations_test {
namespace {

std::string Cited(std::string answer, const nlohmann::json& list) {
  std::vector<Citation> citations;
  ReadCitations(list, answer, citations);
  AppendCitations(citations, answer);
  return answer;
}

TEST(Citations, AnswersForProgramsAndAnswersWithTheAddressStayUnchanged) {
  const auto list = nlohmann::json::array({"https://a.example"});
  for (const char* answer : {"", R"({"a": "b[1]"})", "[1]", "```json\n{}\n```\n",
                             "See https://a.example.", "Yes ([a](https://a.example))."}) {
    EXPECT_EQ(Cited(answer, list), answer);
  }
  for (const char* answer :
       {"[1] says so.", "See https://a.example.org.", "```\na\n```\nAs [1]."}) {
    EXPECT_EQ(Cited(answer, list), Concat(answer, "\n\n- [1] https://a.example"));
  }
}

TEST(Citations, TheListOfSourcesIsBounded) {
  nlohmann::json many;
  for (int i = 0; i < 500; ++i) many.push_back(Concat("https://a.example/", i));
  EXPECT_EQ(std::ranges::count(Cited("A", many), '['), 100);
  const auto list = nlohmann::json::array({"https://" + std::string(20'000, 'a'), "https://b"});
  EXPECT_EQ(Cited("A", list), "A\n\n- [2] https://b");
}

TEST(Citations, AnyListAddsOnlyLinesWithOneAddress) {
  std::mt19937 random(1);
  const std::vector<std::string> pieces = {"https://", "javascript:", "a", "\n", " ",
                                           "![x](",    "<b>",         "ä", "[2]"};
  const auto noise = [&] {
    std::string text = pieces[random() % 2];
    for (size_t count = random() % 6; count > 0; --count) text += pieces[random() % pieces.size()];
    return text;
  };
  for (int i = 0; i < 500; ++i) {
    const nlohmann::json annotation = {
        {"url", noise()}, {"start_index", random() % 20}, {"end_index", random() % 40}};
    const std::string answer = "Text " + noise();
    const std::string cited =
        Cited(answer, {noise(), annotation, {{"url_citation", annotation}}, 7, nullptr});
    ASSERT_TRUE(cited.starts_with(answer));
    for (const std::string_view line : Split(std::string_view(cited).substr(answer.size()), '\n')) {
      if (line.empty()) continue;
      const std::string_view url = line.substr(line.find("] ") + 2);
      EXPECT_TRUE(url.starts_with("https://") && url.find_first_of(" <[") == url.npos) << line;
    }
  }
}

}  // namespace
}  // namespace decentd::llm::citations_test
