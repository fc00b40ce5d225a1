#include <map>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/base/text/text.h"
#include "node/config/client_config.h"
#include "node/config/node_check.h"
#include "node/config/node_config.h"

namespace decentd {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

absl::StatusOr<LoadedNodeConfig> ParseOld(std::string_view more) {
  return ParseNodeConfig(Concat("name: a\nidentity_key: k\ndata_directory: d\nroster: r\n", more),
                         "node.yaml");
}

std::map<std::string, std::string> ValuesByPath(const std::vector<Setting>& settings) {
  std::map<std::string, std::string> values;
  for (const Setting& setting : settings) values[setting.path] = setting.value;
  return values;
}

TEST(StoredSettings, AnOldNameSetsTheNewSettingWithOneWarning) {
  for (const auto& [section, old_name, name, value] : std::vector<std::array<std::string, 4>>{
           {"gateway", "requests_per_minute", "max_requests_per_minute", "3"},
           {"gateway", "rounds_in_flight", "max_open_rounds", "3"},
           {"gateway", "body_bytes", "max_body_bytes", "3000"},
           {"gateway", "requests_at_once", "max_concurrent_requests", "3"},
           {"gateway", "longest_wait", "request_timeout", "3s"},
           {"gateway", "connections", "max_connections", "3"},
           {"clients", "requests_per_minute", "max_requests_per_minute", "3"},
           {"clients", "rounds_in_flight", "max_open_rounds", "3"},
           {"limits", "rounds_open", "max_open_rounds", "3"},
           {"limits", "model_calls_waiting", "max_waiting_model_calls", "3"}}) {
    const std::string text = Concat(section, ":\n  ", old_name, ": ", value, "\n");
    SCOPED_TRACE(text);
    const auto loaded = ParseOld(text);
    ASSERT_TRUE(loaded.ok()) << loaded.status();
    const std::string path = Concat(section == "limits" ? "limits." : "http.", name);
    EXPECT_EQ(ValuesByPath(loaded->settings)[path], value);
    EXPECT_THAT(loaded->warnings, Contains(HasSubstr(name)).Times(1));
    EXPECT_FALSE(ParseOld(Concat(text, "  ", name, ": ", value)).ok());
    if (section != "gateway") continue;
    EXPECT_EQ(ValuesByPath(ParseOld(text + "clients: {}")->settings)[path], value);
  }
}

TEST(StoredSettings, TheAddressIsThatOfHttpOrClientsOrGateway) {
  for (const auto& [text, address] : std::vector<std::array<std::string, 2>>{
           {"clients: {}\ngateway: {}\nmetrics: {listen: 0.0.0.0:9}", "127.0.0.1:8400"},
           {"clients: {listen: 127.0.0.1:1}\ngateway: {listen: 127.0.0.1:2}", "127.0.0.1:1"},
           {"clients: {listen: 127.0.0.1:1}\nhttp: {require_agreed: pay}", "127.0.0.1:1"},
           {"clients: {listen: 127.0.0.1:1}\nhttp: {listen: 127.0.0.1:3}", "127.0.0.1:3"},
           {"gateway: {listen: 127.0.0.1:2}", "127.0.0.1:2"},
           {"gateway: {}", "127.0.0.1:8480"}}) {
    const auto loaded = ParseOld(text);
    ASSERT_TRUE(loaded.ok()) << loaded.status();
    EXPECT_EQ(loaded->config.http.listen, address) << text;
    EXPECT_FALSE(loaded->config.http.needs_key()) << text;
    EXPECT_FALSE(loaded->warnings.empty()) << text;
  }
  EXPECT_TRUE(ParseOld("http: {max_open_rounds: 3}")->warnings.empty());
}

TEST(StoredSettings, TheListenerHasTheTlsOfItsAddressAndTheKeysOfTheGateway) {
  const std::string gateway = "\ngateway: {listen: 0.0.0.0:2, insecure: true, api_keys: keys}";
  const HttpOptions http =
      ParseOld("clients: {listen: 0.0.0.0:1, tls_certificate: c, tls_key: k}" + gateway)
          ->config.http;
  EXPECT_EQ(http.tls_key, "k");
  EXPECT_FALSE(http.insecure);
  EXPECT_EQ(http.api_keys_file, "keys");
  EXPECT_FALSE(ParseOld("clients: {listen: 0.0.0.0:1}" + gateway).ok());
  EXPECT_EQ(ParseOld("clients: {}\ngateway: {api_keys_env: KEYS}")->config.http.api_keys_env,
            "KEYS");
}

TEST(StoredSettings, ARestrictedListenerNeedsApiKeys) {
  const std::string key = Sha256("a").Hex();
  for (const std::string& restriction :
       {Concat("allowed_keys: [", key, "]"), std::string("allowed_keys: []"),
        std::string("allowed_keys: "), std::string("insecure: yes"),
        std::string("listen: 0.0.0.0:7, insecure: true"),
        std::string("tls_certificate: c, tls_key: k")}) {
    for (const char* other : {"", "gateway: {}", "http: {progress: true}"}) {
      const std::string text = Concat("clients: {", restriction, "}\n", other);
      const auto loaded = ParseOld(text);
      ASSERT_TRUE(loaded.ok()) << text << loaded.status();
      EXPECT_TRUE(loaded->config.http.needs_key()) << text;
      EXPECT_THAT(loaded->warnings, Contains(HasSubstr("access add"))) << text;
      EXPECT_THAT(CheckNode(loaded->config, ProcessEnvironment()).problems,
                  Not(Contains(HasSubstr("http.listen"))));
    }
  }
  EXPECT_FALSE(ParseOld("clients: {insecure: no}")->config.http.needs_key());
  const std::string listed = Concat("clients: {allowed_keys: [", key, "]}\n");
  EXPECT_TRUE(ParseOld(listed + "http: {listen: 127.0.0.1:8400}")->config.http.needs_key());
  // The restricted address is not served at all.
  EXPECT_FALSE(ParseOld(listed + "http: {listen: 127.0.0.1:3}")->config.http.needs_key());
}

TEST(StoredSettings, TheLowerLimitOfBothSectionsApplies) {
  struct Case {
    std::string clients, gateway, expected;
  };
  for (const auto& [old_name, name] : {std::pair("requests_per_minute", "max_requests_per_minute"),
                                       std::pair("rounds_in_flight", "max_open_rounds")}) {
    const std::string path = Concat("http.", name);
    const std::string fallback = ValuesByPath(ParseOld("")->settings)[path];
    const auto section = [key = old_name](const std::string& value) {
      return value.empty() ? "{}" : Concat("{", key, ": ", value, "}");
    };
    for (const Case& one : std::vector<Case>{{"2", "3", "2"},
                                             {"3", "2", "2"},
                                             {"0", "100", "100"},
                                             {"100", "0", "100"},
                                             {"0", "0", "0"},
                                             {"0", "", fallback},
                                             {"", "100", fallback}}) {
      const std::string text =
          Concat("clients: ", section(one.clients), "\ngateway: ", section(one.gateway));
      const auto loaded = ParseOld(text);
      ASSERT_TRUE(loaded.ok()) << loaded.status();
      EXPECT_EQ(ValuesByPath(loaded->settings)[path], one.expected) << text;
      EXPECT_THAT(loaded->warnings,
                  Contains(HasSubstr("lower limit")).Times(one.clients == one.gateway ? 0 : 1));
    }
  }
}

TEST(StoredSettings, MistakesRemainErrors) {
  for (const char* text :
       {"clients: {listen: 0.0.0.0:7}", "clients: {alowed_keys: [abc]}", "clients: 7",
        "clients: {insecure: maybe}", "clients: {rounds_in_flight: many}\ngateway: {}",
        "clients: {}\ngateway: {api_key: keys}", "gateway: {api_keys: a}\nhttp: {api_keys: b}",
        "gateway: {insecure: true}\nhttp: {insecure: false}", "gateway: {}\nhttp: [a]",
        "clients: {}\nhttp: [a]"}) {
    EXPECT_TRUE(absl::IsInvalidArgument(ParseOld(text).status())) << text;
  }
}

// The file must load, so that `decentctl access add` can mend it.
TEST(StoredSettings, AnOpenGatewayWithoutKeysPreventsTheStart) {
  const auto loaded = ParseOld("gateway: {listen: 0.0.0.0:7, insecure: true}");
  ASSERT_TRUE(loaded.ok()) << loaded.status();
  EXPECT_THAT(CheckNode(loaded->config, ProcessEnvironment()).problems,
              Contains(HasSubstr("http.listen")));
}

TEST(StoredSettings, ApiKeysKeepTheirLimits) {
  const LoadedNodeConfig loaded = *ParseOld("http: {api_keys_env: KEYS}");
  const Environment keys = [](const std::string&) {
    return Concat(Sha256("a").Hex(), " body_bytes=2000\n", Sha256("b").Hex(), " body_bytes=3000");
  };
  EXPECT_EQ(ReadApiKeys(loaded.config.http, keys)->at(Sha256("b")).max_body_bytes, 3000U);
  std::vector<std::string> warnings;
  WarnOfOldNames(loaded, keys, warnings);
  EXPECT_THAT(warnings, ElementsAre(HasSubstr("max_body_bytes")));
}

TEST(StoredSettings, TlsOfAClientChoosesTheScheme) {
  for (const auto& [tls, scheme] : {std::pair("true", "https://"), {"false", "http://"}}) {
    const auto loaded =
        ParseClientConfig(Concat("nodes: [a:1, 'https://b:1']\nkey: k\ntls: ", tls), "c");
    ASSERT_TRUE(loaded.ok()) << loaded.status();
    EXPECT_THAT(loaded->config.nodes, ElementsAre(Concat(scheme, "a:1"), "https://b:1"));
    EXPECT_THAT(loaded->warnings, ElementsAre(HasSubstr(scheme)));
  }
}

}  // namespace
}  // namespace decentd
