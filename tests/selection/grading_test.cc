#include "tools/decentctl/tables/grading/grading.h"

#include <gtest/gtest.h>

#include <set>

#include "tests/selection/council.h"
#include "tools/decentctl/tables/grading/final_result.h"

namespace decentd::evaluation {
namespace {

void ExpectGrades(const Reference& reference, const std::vector<std::string>& right,
                  const std::vector<std::string>& wrong) {
  for (const auto* texts : {&right, &wrong}) {
    for (const std::string& text : *texts) {
      const Grade grade = GradeAnswers(reference, {selection::Text(text)})[0];
      EXPECT_EQ(grade.right, texts == &right) << text.substr(0, 99) << " -> " << grade.result;
    }
  }
}

TEST(Grading, Choices) {
  ExpectGrades(
      {Grading::kChoice, {"B"}, "", {"Mars", "Venus", "a moon of Venus"}},
      {"B", "b", "(B)", "B. Venus", "**B**", "Answer: B", "**Answer:**\n\nB", "Venus.",
       "\\boxed{\\text{B}}", "A planet that I know is Venus", "I would pick B here",
       R"({"answer": "B"})", "<answer>B</answer>",
       "(A) is cold. (C) does not exist. The answer is (B).",
       "The answer is A. No, the answer is B", "The correct option is B because (A) is cold",
       "The answer is Venus", "The answer is (B), not (A)."},
      {"", "A", "B or C", "The answer is (B) or (C)", "(A) (B) (C)", "A. Mars\nB. Venus",
       "a moon of Venus", "Both"});
  ExpectGrades({Grading::kChoice, {"A"}}, {"A", "It is A."},
               {"A hard question", "The answer is a planet"});
}

TEST(Grading, Numbers) {
  ExpectGrades(
      {Grading::kNumber, {"1,250"}},
      {"1250", "$1,250.00", "1 250 €", "So 5 * 250 = 1250.", "The answer is 1250 after 3 days",
       "3\n#### 1250", "#### Step 1\nIt is 1250", "\\boxed{1{,}250} for 2",
       "The answer is 5 * 250 = 1250", "1.25e3",
       "The answer is 1250. After 2 checks, my answer is correct.",
       "\\boxed{1250}\nThe answer is \\boxed{12", "The answer is:\n\\[\n1250\n\\]",
       std::string(100'000, '{') + " 1250"},
      {"", "-1250", "−1250", "12500", "1250.5", "1.250", "1250, no: 1300", "1250/0", "1e999"});
  ExpectGrades({Grading::kNumber, {"0,125"}}, {".125", "1/8", "\\boxed{\\frac{1}{8}}"},
               {"125", "0.13"});
  ExpectGrades({Grading::kNumber, {"123456789"}}, {"123,456,789", "123'456'789"}, {"123456788"});
}

TEST(Grading, TextsAndFormulas) {
  ExpectGrades({Grading::kText, {"The Zürich lake", "苏黎世"}},
               {"It is ZURICH-Lake.", "答案是苏黎世。"}, {"Zurich lakes", ""});
  ExpectGrades({Grading::kText, {"No"}}, {"no.", "False"},
               {"Yes, there is no doubt", "I know", "I do not know"});
  ExpectGrades({Grading::kText, {"vitamin A"}}, {"Vitamin A helps"}, {"vitamin C"});
  ExpectGrades({Grading::kText, {"C++"}}, {"c++"}, {"C#", "C"});
  ExpectGrades({Grading::kExact, {"ls -a"}}, {"ls -a\n"}, {"ls -A", "run ls -a"});
  ExpectGrades({Grading::kFormula, {"\\frac{\\pi}{2}"}}, {"So $\\boxed{\\dfrac{\\pi}{2}}$.", "π/2"},
               {"2", "\\pi"});
}

TEST(Grading, APartOfAResultIsNotTheResult) {
  ExpectGrades({Grading::kChoice, {"B"}}, {"The answer is (B). This answer is based on a law."},
               {});
  ExpectGrades({Grading::kText, {"Mars"}, "Mars or Io?"}, {"Mars"},
               {"Mars is small. The answer is Io"});
  ExpectGrades({Grading::kText, {"5 km"}}, {"5 km"}, {"2.5 km", "-5 km"});
  ExpectGrades({Grading::kNumber, {"2"}}, {"\\boxed{2^\\circ}"},
               {"\\boxed{2\\sqrt{3}}", "\\boxed{2^{10}}", "2 million"});
  ExpectGrades({Grading::kNumber, {"1.5"}},
               {"1 1/2", "\\boxed{1\\frac{1}{2}}", "15 \\times 10^{-1}"}, {});
  ExpectGrades({Grading::kFormula, {"\\frac{1+\\sqrt{5}}{2}"}}, {"(1+√5)/2"},
               {"1+\\frac{\\sqrt{5}}{2}"});
}

TEST(Grading, HedgesAndDenialsChooseNoOption) {
  ExpectGrades({Grading::kChoice, {"B"}, "", {"Rome", "Paris", "Oslo"}},
               {"The answer is B since A is in Italy.", "The answer is not (C). It is (B).",
                "(A) is in Italy.\n(B) is in France.\n\n**Final Answer**\n(B)"},
               {"The answer is A or B.", "The answer is either A or B.", "It isn't B",
                "The answer is not (B). It is (C).", "The answer is A as B is in France."});
}

TEST(Grading, YesAndNo) {
  const std::vector<std::string> yes = {"7 has no other divisors, so yes.",
                                        "It has no divisors.\n\n**Yes**",
                                        "Yes. Is 8 prime? No.",
                                        "That is not false.",
                                        "Is it even? No. The answer is yes",
                                        "TRUE",
                                        "### Yes\nSome say no.",
                                        "So yes. There are no $5 fees, and no \"official\" rule."},
                                 no = {
                                     "That is not true. It is Canberra.",
                                     "It isn't true",
                                     "Is this true or false? If it were true, 1 = 2. It is false.",
                                     "No it is not",
                                     "No we cannot",
                                     "The answer is no for all n.",
                                     "The answer is no since it is true that x",
                                     "**No** - never"};
  ExpectGrades({Grading::kText, {"True"}}, yes, no);
  ExpectGrades({Grading::kText, {"no"}}, no, yes);
  for (const char* text : {"No idea", "True or false?", "Nobody knows", "A no-fly zone"})
    EXPECT_EQ(FinalYesOrNo(text), "") << text;
}

TEST(Grading, AnIdiomIsNoVerdict) {
  for (const char* text : {"The answer is no doubt yes", "Answer: no question, it is true",
                           "The answer is no other than yes"})
    EXPECT_EQ(FinalYesOrNo(text), "yes") << text;
  EXPECT_EQ(FinalYesOrNo("The answer is no doubt no."), "no");
  EXPECT_EQ(FinalYesOrNo("The answer is no one knows"), "");
}

TEST(Grading, ARejectedOptionIsNoSecondChoice) {
  ExpectGrades({Grading::kChoice, {"B"}, "", {"Rome", "Lima", "Oslo", "Bern"}},
               {"The answer is B, D is wrong", "The answer is (B), (D) is clearly incorrect.",
                "The answer is B and A isn't", "The answer is B, A, C and D are wrong",
                "The answer is B, D does not fit", "Answer: B is false"},
               {"The answer is B, D", "The answer is B, D is also right",
                "The answer is B and D are correct", "The answer is D, B is wrong"});
}

// Public reports of other graders: openai/simple-evals 33, UKGovernmentBEIS/inspect_ai 5055,
// NVIDIA-NeMo/Skills 1526, EvolvingLMMs-Lab/lmms-eval 1434 and aniri15/OPD-V 2.
TEST(Grading, ChoicesThatOtherGradersMisread) {
  for (const char* text :
       {"Answer:\n\nAnswer: D", "ANSWER: $D$", "Based on this, the correct answer is (D).",
        "\\boxed{\\langle H\\rangle \\ll \\Delta E}\n**Answer: D**", "The correct answer is d.",
        "I considered (A), but it is incorrect. Final answer: D."})
    EXPECT_EQ(FinalChoice(text, {"1", "2", "3", "4", "5"}), "D") << text;
}

TEST(Grading, EquationsWithOtherSubjectsDiffer) {
  const Reference sine{Grading::kFormula, {"\\sin x=1"}};
  ExpectGrades(sine, {"\\boxed{\\sin(x) = 1}", "1"}, {"\\boxed{\\cos x=1}", "\\sin 2x=1"});
  ExpectGrades({Grading::kFormula, {"y=2x"}}, {"f(x) = 2x", "2x"}, {"z=2x"});
  const auto same_vote = [&](const char* a, const char* b) {
    const auto grades = GradeAnswers(sine, {selection::Text(a), selection::Text(b)});
    return grades[0].result == grades[1].result;
  };
  EXPECT_TRUE(same_vote("\\sin x=1", "1"));
  EXPECT_FALSE(same_vote("\\sin x=1", "\\cos x=1"));
}

TEST(Grading, PatternsAndListsOfRequiredParts) {
  ExpectGrades({Grading::kRegex, {"(?i)paris", "^7$"}}, {"PARISIAN", "7"}, {"17", ""});
  ExpectGrades({.accepted = {"red", "blue"}, .needs_all = true}, {"Blue and red."}, {"red"});
}

TEST(Grading, NestedGroupsOfAFormula) {
  const std::vector<std::vector<std::string>> spellings = {
      {R"(\frac{x^{2}}{2})", R"(\dfrac{x^2}2)", "x^2/2"},
      {R"(\frac{\sqrt{x+1}}{2})", R"(\tfrac{\sqrt{x + 1}}{2})", "√(x+1)/2"},
      {R"(\frac{\sqrt{3}}{2})", R"(\sin 60^\circ = \frac{\sqrt3}{2})"},
      {R"(\sqrt{\frac{3}{2}})"},
      {R"(\frac{1}{2}\pi)"},
      {R"(\frac{1}{2\pi})", "1/(2π)"},
      {R"(\sqrt[3]{x+1})"},
      {R"(\sqrt[3]{x}+1)"},
      {R"(e^{\theta})", R"(e^\theta)"},
      {R"(\frac{1}{5!})", "1/5!"},
      {R"(\frac{1}{x_{1}})", "1/x_1"},
      {"x^{2n}"},
      {"x^2n"},
      {R"(\frac{\frac{1}{x}}{y})"},
      {R"(\frac{1}{\frac{x}{y}})"},
      {R"(\text{(E)})", R"(\text{E})"},
      {std::string(100'000, '{') + "x"}};
  std::set<std::string> values;
  for (const auto& equal : spellings) {
    EXPECT_TRUE(values.insert(PlainEquation(equal[0]).value).second) << equal[0];
    for (const std::string& text : equal) {
      EXPECT_EQ(PlainEquation(text).value, PlainEquation(equal[0]).value);
    }
  }
}

TEST(Grading, ASymbolIsNoChoice) {
  for (const char* text :
       {"At 20°C the volume is", "Final Answer: N/A", "So ΔH is", "It draws 5 A",
        "At $20^\\circ \\text{C}$ it", "So \\Delta H is", "Use C++", "An X-ray"}) {
    EXPECT_EQ(FinalChoice(text, {}), "") << text;
  }
  EXPECT_EQ(FinalChoice("At 20°C, I would pick B", {}), "B");
}

TEST(Grading, NumbersBesideTheResult) {
  for (const char* text :
       {"Answer: She has 16-3-4 = 9 eggs.\n#### 18", "The answer is 18 (since 36 / 18 = 2).",
        "The answer is 18 because 36 / 18 = 2", "The answer is 2 * (4 + 5) = 18",
        "Here is how to get the answer:\n1. Count 9\nShe makes $18.",
        "Answer:\n1. Count 9\nShe makes $18.", "The answer is 18.\n\nTo verify the answer: 9 * 2",
        "**Answer:** After 3 days, she has $18.", "Answer: After 18 days, she is done.",
        "Answer:\n- 18", "Pages 3–18", "### Final Answer\n\nShe sold **18** clips in 2 months."}) {
    EXPECT_EQ(FinalNumber(text), 18) << text;
  }
  ExpectGrades(
      {Grading::kNumber, {"-1/2"}},
      {"\\boxed{-\\frac12}", "The answer is –0.5", "\\boxed{- \\frac{1}{2}}", "\\boxed{- 0.5}"},
      {"\\boxed{\\frac12}"});
}

TEST(Grading, BracketsAndSignsBelongToAFormula) {
  ExpectGrades({Grading::kFormula, {"(3,4]"}}, {"\\boxed{\\left(3, 4\\right]}"},
               {"[3,4)", "\\frac{3}{4}"});
  ExpectGrades({Grading::kFormula, {"2x-1"}}, {"2x − 1"}, {"2x + 1"});
}

TEST(Grading, TheFirstAffirmedAlternativeCounts) {
  ExpectGrades(
      {Grading::kText, {"Mars"}, "Which is smaller, Mars or Venus?"},
      {"Mars is smaller than Venus.", "Of Venus and Mars, Mars is.", "Not Venus, but Mars"},
      {"Venus is smaller than Mars.", "Not Mars.", "Venus. Mars is big.", "Mars or Venus"});
}

TEST(Grading, PunctuationInsideAWord) {
  for (const auto& [a, b] :
       {std::pair("U.S.A.", "USA"), {"McDonald's", "McDonalds"}, {"1,000 km", "1000km"}}) {
    ExpectGrades({Grading::kText, {a}}, {b}, {});
    ExpectGrades({Grading::kText, {b}}, {a}, {});
  }
  ExpectGrades({Grading::kText, {"Austen"}}, {"Austen's novel"}, {});
  ExpectGrades({Grading::kText, {"no-fly-zone"}}, {"A no fly zone"}, {"No idea"});
  ExpectGrades({Grading::kText, {"A"}}, {"A", "Vitamin A is"}, {"Answer: B", "A guess: B"});
}

TEST(Grading, AMarkedResultIsAVote) {
  for (const char* text : {"The answer is $18.", "\\boxed{18}", "Answer: 18 eggs", "9\n#### 18"})
    EXPECT_EQ(MarkedVote(text), "18") << text;
  for (const char* text :
       {"It is 18", "Answer:\n```python\nx", "The answer is hard to put in words"})
    EXPECT_EQ(MarkedVote(text), "") << text;
}

TEST(Grading, CallsInAnyOrderAndSpelling) {
  const Reference reference{
      .grading = Grading::kToolCall,
      .calls = {{"", "shell", R"({ "c": "a" })"}, {"", "shell", R"({"c":"b"})"}}};
  for (const std::string calls : {"ab", "ba", "a", "abb", "Ab", ""}) {
    EXPECT_EQ(GradeAnswers(reference, {selection::Calls(calls)})[0].right,
              calls == "ab" || calls == "ba")
        << calls;
  }
}

TEST(Grading, PluralityRecognisesANameInOtherWords) {
  EXPECT_EQ(KeyWords("Who wrote Emma?",
                     {"Jane Austen", "In 1815, Austen wrote Emma.", "Jane Smith", "austen"}),
            (std::vector<std::string>{"austen", "austen", "smith", "austen"}));
}

TEST(Grading, TheVoteDoesNotDependOnTheAcceptedAnswer) {
  const std::vector<std::string> pieces = {"answer is", "\\boxed", "{",    "}", " ", "\n",
                                           "A",         "(B)",     "7",    ",", "/", "-",
                                           "é",         "\xFF",    "####", "="};
  selection::IntegerGenerator random(1);
  for (int trial = 0; trial < 500; ++trial) {
    Answer answer;
    for (auto count = random.Below(9); count > 0; --count)
      answer.text += pieces[random.Below(pieces.size())];
    for (const auto& [name, grading] : GradingsByName()) {
      if (grading == Grading::kFindings) continue;  // counts findings, and has no vote
      ASSERT_EQ(GradeAnswers({grading, {"7"}}, {answer})[0].result,
                GradeAnswers({grading, {"B"}}, {answer})[0].result)
          << name;
    }
  }
}

}  // namespace
}  // namespace decentd::evaluation
