// Whom a request counts for, and how many are under way (SECURITY.md, "The HTTP API").
#include "node/api/routes/callers.h"

#include <gtest/gtest.h>
#include <unistd.h>

namespace decentd {
namespace {

HttpRequest By(const std::string& authorization, const std::string& host = "localhost:8480") {
  HttpRequest request;
  request.authorization = authorization;
  request.host = host;
  request.user = geteuid();
  return request;
}

const ApiKeys kTwoKeys{
    {Sha256("one"), {.max_body_bytes = 100, .max_concurrent_requests = 1}},
    {Sha256("two"), {.max_body_bytes = 200, .max_concurrent_requests = 2}},
};

TEST(Callers, AKeyIsKnownByItsDigestAndHasItsOwnLimits) {
  const Callers callers(kTwoKeys, {});
  const auto one = callers.CallerOf(By("Bearer one")), two = callers.CallerOf(By("bearer  two "));
  ASSERT_TRUE(one && two);
  EXPECT_NE(*one, *two);
  EXPECT_EQ(callers.LimitsOf(*one).max_body_bytes, 100u);
  EXPECT_EQ(callers.LimitsOf(*two).max_body_bytes, 200u);
  for (const char* authorization : {"", "Bearer", "Bearer ", "Bearer three", "Basic one", "one"}) {
    EXPECT_FALSE(callers.CallerOf(By(authorization))) << authorization;
    EXPECT_TRUE(callers.IsStranger(By(authorization))) << authorization;
  }
  EXPECT_FALSE(callers.IsStranger(By("Bearer one", "council.example.org")));
}

TEST(Callers, WithoutKeysAllClientsAreOneCaller) {
  const Callers callers({}, {.max_body_bytes = 300});
  EXPECT_EQ(callers.CallerOf(By("")), callers.CallerOf(By("Bearer any")));
  EXPECT_EQ(callers.LimitsOf(*callers.CallerOf(By(""))).max_body_bytes, 300u);
  for (const char* host : {"localhost", "localhost:1", "127.0.0.1:8480", "[::1]:8480", "[::1]"}) {
    EXPECT_FALSE(callers.IsStranger(By("", host))) << host;
  }
  for (const char* host : {"", ":", "[", "]", "example.org", "example.org:8480", "127.0.0.1.org"}) {
    EXPECT_TRUE(callers.IsStranger(By("", host))) << host;
  }
}

TEST(Callers, ANodeWithoutKeysRejectsAnIssuedKeyInEachHeader) {
  const Callers callers({}, {});
  EXPECT_FALSE(callers.CallerOf(By("Bearer sk-decent-0123")));
  HttpRequest both = By("Bearer placeholder");
  both.path = "/v1/messages";
  both.headers["x-api-key"] = "sk-ant-placeholder";
  EXPECT_TRUE(callers.CallerOf(both));
  both.headers["x-api-key"] = "sk-decent-0123";
  EXPECT_FALSE(callers.CallerOf(both));
}

TEST(Callers, AnotherOrUnknownAccountNeedsAKey) {
  HttpRequest request = By("Bearer one");
  for (const std::optional<uid_t> user : {std::optional(geteuid() + 1), std::optional<uid_t>()}) {
    request.user = user;
    EXPECT_FALSE(Callers({}, {}).CallerOf(request));
    EXPECT_TRUE(Callers({}, {}).IsStranger(request));
    EXPECT_FALSE(Callers(kTwoKeys, {}).IsStranger(request));
  }
  request.user = 0;
  EXPECT_FALSE(Callers({}, {}).IsStranger(request));
}

TEST(Callers, TheOperatorNeedsNoKey) {
  HttpRequest request = By("", "example.org");
  request.user.reset();
  request.from_operator = true;
  EXPECT_EQ(Callers(kTwoKeys, {}).CallerOf(request), PublicKey{});
  EXPECT_FALSE(Callers(kTwoKeys, {}).IsStranger(request));
  EXPECT_FALSE(Callers({}, {}).IsStranger(request));
}

TEST(Callers, RequestsUnderWayCountByKeyUntilTheyEnd) {
  auto callers = std::make_unique<Callers>(kTwoKeys, ClientLimits{});
  const PublicKey one = *callers->CallerOf(By("Bearer one"));
  const PublicKey two = *callers->CallerOf(By("Bearer two"));
  auto first = callers->Begin(one);
  EXPECT_TRUE(first);
  EXPECT_FALSE(callers->Begin(one));
  EXPECT_FALSE(callers->Begin(one)) << "what is refused counts for nothing";
  auto second = callers->Begin(two), third = callers->Begin(two);
  EXPECT_TRUE(second && third);
  EXPECT_FALSE(callers->Begin(two));
  first.reset();
  EXPECT_TRUE(callers->Begin(one));
  EXPECT_TRUE(callers->Begin(one)) << "the one before has ended again";
  third.reset();
  EXPECT_TRUE(callers->Begin(two));
  callers.reset();
  second.reset();  // a connection may outlive the gateway
}

TEST(Callers, WithoutAKeyOrALimitAnyNumberMayBeUnderWay) {
  const Callers keyless({}, {.max_concurrent_requests = 1});
  const Callers unlimited({{Sha256("one"), {.max_concurrent_requests = 0}}}, {});
  for (const Callers* callers : {&keyless, &unlimited}) {
    const PublicKey caller = *callers->CallerOf(By("Bearer one"));
    const auto first = callers->Begin(caller), second = callers->Begin(caller);
    EXPECT_TRUE(first && second);
  }
}

}  // namespace
}  // namespace decentd
