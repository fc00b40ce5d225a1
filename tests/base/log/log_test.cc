// Each event is one log line with fields, and the number of lines is limited.
#include "node/base/log/log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <spdlog/sinks/ostream_sink.h>

#include <nlohmann/json.hpp>
#include <sstream>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "node/base/log/formatters.h"
#include "node/base/log/limited_sink.h"

namespace decentd {
namespace {

using ::testing::AllOf;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::SizeIs;

class LogTest : public ::testing::Test {
 protected:
  std::vector<std::string> Lines() const {
    return absl::StrSplit(out_.str(), '\n', absl::SkipEmpty());
  }
  // Logs a line with the given time. With `lasting`, the line describes a state that lasts.
  void At(int seconds, const std::string& cause, const std::string& peer,
          const std::string& lasting = "") {
    const LogFields fields{cause, peer, "", !lasting.empty()};
    // The sink uses the time of the message.
    spdlog::logger one("", std::make_shared<Retimed>(limited_, seconds));
    Log(one, spdlog::level::warn, fields, lasting.empty() ? absl::StrCat("at ", seconds) : lasting);
  }
  class Retimed final : public spdlog::sinks::base_sink<std::mutex> {
   public:
    Retimed(std::shared_ptr<spdlog::sinks::sink> to, int seconds) : to_(to), seconds_(seconds) {}
    void sink_it_(const spdlog::details::log_msg& message) override {
      spdlog::details::log_msg moved = message;
      moved.time = spdlog::log_clock::time_point(std::chrono::seconds(seconds_));
      to_->log(moved);
    }
    void flush_() override {}

   private:
    const std::shared_ptr<spdlog::sinks::sink> to_;
    const int seconds_;
  };

  std::ostringstream out_;
  const std::shared_ptr<spdlog::sinks::sink> sink_ =
      std::make_shared<spdlog::sinks::ostream_sink_mt>(out_);
  const std::shared_ptr<LimitedSink> limited_ =
      std::make_shared<LimitedSink>(sink_, LogLimit{2, std::chrono::seconds(10),
                                                      std::chrono::seconds(100), 100});
  spdlog::logger logger_{"", limited_};
};

TEST_F(LogTest, TextNamesPeerAndRound) {
  limited_->set_formatter(TextLines("alice"));
  Log(logger_, spdlog::level::warn, {"equivocation", "bob", "ab12"}, "he lied");
  logger_.info("ready");
  ASSERT_THAT(Lines(), SizeIs(2));
  EXPECT_THAT(Lines()[0], EndsWith("warning alice: he lied peer=bob round=ab12"));
  EXPECT_THAT(Lines()[1], EndsWith("info alice: ready"));
}

TEST_F(LogTest, JsonHasThemAsFields) {
  limited_->set_formatter(JsonLines("alice"));
  Log(logger_, spdlog::level::warn, {"equivocation", "bob", "ab12"}, "he \"lied\" \xff");
  const auto line = nlohmann::json::parse(Lines().at(0));
  EXPECT_EQ(line["message"], "he \"lied\" \xEF\xBF\xBD");
  EXPECT_EQ(line["peer"], "bob");
  EXPECT_EQ(line["round"], "ab12");
  EXPECT_EQ(line["cause"], "equivocation");
  EXPECT_EQ(line["node"], "alice");
  logger_.info("ready");
  EXPECT_FALSE(nlohmann::json::parse(Lines().at(1)).contains("peer"));
}

// Text from a peer cannot add lines or fields.
TEST_F(LogTest, WhatAPeerSaysStaysInItsText) {
  limited_->set_formatter(JsonLines("alice"));
  Log(logger_, spdlog::level::warn, {"refused", "bob", ""},
      "bob says: x\x1f" "cause\x1fmallory\nforged line");
  ASSERT_THAT(Lines(), SizeIs(1));
  const auto line = nlohmann::json::parse(Lines()[0]);
  EXPECT_EQ(line["peer"], "bob");
  EXPECT_EQ(line["message"], "bob says: x cause mallory forged line");
}

TEST_F(LogTest, OneCauseOfOnePeerIsLimitedAndWhatIsLeftOutIsCounted) {
  limited_->set_formatter(TextLines("alice"));
  for (int i = 0; i < 5; ++i) At(100, "refused", "bob");
  EXPECT_THAT(Lines(), SizeIs(2));
  At(100, "refused", "carol");
  At(100, "linked", "bob");
  EXPECT_THAT(Lines(), SizeIs(4)) << "others have a budget of their own";
  At(109, "refused", "bob");
  EXPECT_THAT(Lines(), SizeIs(4));
  At(110, "refused", "bob");
  ASSERT_THAT(Lines(), SizeIs(5));
  EXPECT_THAT(Lines()[4], AllOf(HasSubstr("at 110"), HasSubstr(" 4)"), EndsWith("peer=bob")));
  At(130, "refused", "bob");
  ASSERT_THAT(Lines(), SizeIs(6));
  EXPECT_THAT(Lines()[5], EndsWith("at 130 peer=bob"));
}

TEST_F(LogTest, EqualLinesAboutAStateThatLastsAreRare) {
  limited_->set_formatter(TextLines("alice"));
  for (int second : {0, 1, 99}) At(second, "refused", "bob", "a");
  EXPECT_THAT(Lines(), SizeIs(1));
  At(99, "refused", "bob", "b");
  ASSERT_THAT(Lines(), SizeIs(2));
  EXPECT_THAT(Lines()[1], HasSubstr(" 2)"));
  At(150, "refused", "bob", "b");
  EXPECT_THAT(Lines(), SizeIs(2));
  At(199, "refused", "bob", "b");
  EXPECT_THAT(Lines(), SizeIs(3));
}

TEST_F(LogTest, ALineWithoutACauseIsNeverLeftOut) {
  for (int i = 0; i < 50; ++i) logger_.info("line");
  EXPECT_THAT(Lines(), SizeIs(50));
}

}  // namespace
}  // namespace decentd
