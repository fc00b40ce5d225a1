#include <array>
#include <map>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "node/config/roster_plan.h"
#include "node/config/roster_words.h"
#include "node/questions/asking/model_names.h"
#include "tests/codec/test_cluster.h"
#include "tools/decentctl/stored/rival_roster.h"
#include "tools/decentctl/up/members.h"
#include "tools/decentctl/up/next_roster.h"
#include "tools/decentctl/up/placement.h"
#include "tools/decentctl/up/plan.h"
#include "tools/decentctl/up/summary.h"
#include "tools/decentctl/up/yaml_edit.h"
#include "tools/decentctl/view/roster_effects.h"

namespace decentd::up {
namespace {

auto MembersOf(const std::vector<std::string>& arguments,
               const std::map<std::string, std::string>& variables = {}) {
  return ParseMembers(arguments, Site{}, [&](const std::string& name) {
    return variables.contains(name) ? std::optional(variables.at(name)) : std::nullopt;
  });
}

TEST(UpNames, NoNameEverMeansTwoModels) {
  const std::vector<std::string> labels = {"",      "m",    "M:latest", "a/m", "b/m",
                                           "b/a/m", "m@v1", "a/m@a",    "n"};
  for (unsigned seed = 0; seed < 30; ++seed) {
    std::mt19937 random(seed);
    std::string file;
    std::map<std::string, std::string> meant;
    std::vector<NodeToName> nodes(5);
    for (size_t i = 0; i < nodes.size(); ++i) nodes[i].member = NameOfNode(i);
    for (int step = 0; step < 30; ++step) {
      NodeToName& changed = nodes[random() % nodes.size()];
      changed.label = labels[random() % labels.size()];
      changed.digest =
          changed.label.empty() ? "" : Sha256(Concat(changed.label, random() % 2)).Hex();
      NameRecord record(file);
      record.Assign(nodes);
      file = record.Text();
      for (const NodeToName& node : nodes) {
        std::set<std::string> names = NamesOfModel(node.family);
        if (!node.digest.empty()) names.insert(node.member);
        for (const std::string& name : names) {
          ASSERT_EQ(meant.emplace(name, node.digest).first->second, node.digest) << name << "\n"
                                                                                 << file;
        }
      }
    }
  }
}

TEST(UpParameters, ChosenRulesRemainWhileTheyAreValid) {
  const std::vector<RosterNode> four = testing::TestCluster(4).roster().nodes();
  std::vector<RosterNode> two = four;
  for (const size_t witness : {2u, 3u}) two[witness].worker = two[witness].evaluator = false;
  const Roster small(1, two, NextParameters(std::nullopt, two));
  EXPECT_FALSE(small.parameters().majority);
  RosterParameters chosen = NextParameters(small, four);
  EXPECT_TRUE(chosen.majority);
  EXPECT_FALSE(NextParameters(Roster(2, four, chosen), two).majority);

  chosen.majority = false;
  chosen.faulty_workers = 0;
  chosen.faulty_evaluators = 1;
  const Roster approved(3, four, chosen);
  EXPECT_EQ(Roster(3, four, NextParameters(approved, four)).cluster_id(), approved.cluster_id());
  const Roster shrunk(4, two, NextParameters(approved, two));
  EXPECT_EQ(shrunk.parameters().faulty_workers, 0);
  EXPECT_EQ(shrunk.parameters().faulty_evaluators, -1);
  EXPECT_NE(DescribeChange(approved, shrunk, {}).find("faulty_evaluators"), std::string::npos);
}

TEST(UpParameters, EachShapeHasTheMajorityOfJoinAndLosesNoProtection) {
  std::mt19937 random(1);
  const std::vector<RosterNode> all = testing::TestCluster(10).roster().nodes();
  for (int shape = 0; shape < 500; ++shape) {
    std::vector<RosterNode> nodes = all;
    nodes.resize(1 + random() % all.size());
    for (RosterNode& node : nodes) {
      node.worker = random() % 2 == 0;
      node.evaluator = random() % 2 == 0;
      node.addresses = {node.name + ":7400"};
    }
    nodes.front().worker = nodes.back().evaluator = true;
    RosterParameters parameters = NextParameters(std::nullopt, nodes);
    const Roster usual(1, nodes, parameters);
    EXPECT_EQ(FoundRoster(nodes)->parameters().majority, parameters.majority);
    EXPECT_FALSE(SharingWarning(usual));
    parameters.majority = true;
    const Roster with(1, nodes, parameters);
    for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
      EXPECT_EQ(usual.panel_faulty(phase), with.panel_faulty(phase));
    }
  }
}

TEST(UpParameters, OnlyAnUpgradeAddsMajorityToAStoredRoster) {
  const Roster stored(1, testing::TestCluster(5).roster().nodes(), NewRosterParameters());
  RosterTarget wanted{.stored = stored, .seating = {stored.nodes()}};
  EXPECT_EQ(PlanNextRoster(wanted)->roster.cluster_id(), stored.cluster_id());
  wanted.upgrade = true;
  const Roster next = PlanNextRoster(wanted)->roster;
  EXPECT_TRUE(next.parameters().majority);
  EXPECT_EQ(next.epoch(), 2u);
}

TEST(UpPlacement, AContainerCannotClaimAnotherOnesModel) {
  Site site{};
  site.containers = true;
  const auto placed =
      PlaceModels(site, {{"alice", "a@http://one", /*confirmed=*/false}, {"bob", "a@http://one"}},
                  NameRecord(), *MembersOf({"a@http://one", "b@http://two"}));
  EXPECT_EQ(placed.at(0).model + placed.at(1).model, "ba");
}

// `roles`: w for each worker, and e for each evaluator. Each member has a model of its own.
Plan PlanOfRoles(const std::string& roles) {
  std::vector<std::string> list, evaluators;
  for (size_t i = 0; i < roles.size(); ++i) {
    (roles[i] == 'w' ? list : evaluators).push_back(Concat("model", i, "@http://host/v1"));
  }
  const auto members = ParseLists(list, evaluators, Site{}, ProcessEnvironment()).value();
  std::vector<RosterNode> nodes =
      testing::TestCluster(static_cast<int>(members.size())).roster().nodes();
  std::vector<PlannedNode> planned;
  for (size_t i = 0; i < members.size(); ++i) {
    planned.push_back({ConfigWithOnly(members[i], i).value()});
    const NodeConfig& config = planned.back().config;
    nodes[i].name = config.name;
    nodes[i].worker = config.answer_model.has_value();
    nodes[i].evaluator = config.judge_model.has_value();
  }
  return {Roster(1, nodes, NextParameters(std::nullopt, nodes)), planned, {}, {}};
}

TEST(UpRoles, EachRoleHasItsOwnLimit) {
  // The nodes, the faulty workers, the faulty evaluators, and the stopped nodes.
  const std::map<std::string, std::array<int, 4>> councils = {{"wwweee", {6, 1, 1, 1}},
                                                              {"wwweeeeeee", {10, 1, 3, 3}},
                                                              {"wwwwwe", {6, 2, 0, 1}},
                                                              {"we", {4, 0, 0, 1}},
                                                              {"wwe", {4, 0, 0, 1}}};
  for (const auto& [roles, expected] : councils) {
    const Plan plan = PlanOfRoles(roles);
    const std::array found = {plan.roster.n(), ToleratedModels(plan, Phase::kAnswer),
                              ToleratedModels(plan, Phase::kSheet), plan.roster.f()};
    EXPECT_EQ(found, expected) << roles;
    EXPECT_EQ(plan.roster.parameters().majority, roles.size() > 3) << roles;
    EXPECT_EQ(plan.roster.panel_size(Phase::kSheet), std::ranges::count(roles, 'e'));
    EXPECT_EQ(plan.roster.panel_size(Phase::kAnswer), std::ranges::count(roles, 'w'));
  }
  EXPECT_NE(DescribeCouncil(PlanOfRoles("wwwwwe"), {}).find("0 evaluators"), std::string::npos);
}

TEST(UpRoles, ANewCouncilGetsTheWitnessesThatJoinAdvises) {
  for (size_t workers = 1; workers <= 16; workers += 3) {
    for (size_t evaluators = 1; evaluators <= 16; evaluators += 2) {
      const WantedModels wanted{std::vector<std::string>(workers, "scripted"),
                                std::vector<std::string>(evaluators, "scripted")};
      const Roster bare =
          PlanOfRoles(std::string(workers, 'w') + std::string(evaluators, 'e')).roster;
      Site site{};
      site.common = "/nonexistent";
      EXPECT_EQ(PlaceInCouncil(site, wanted).value().size(),
                std::min<size_t>(bare.n() + MissingWitnesses(bare), kMaxMembers));
      site.containers = true;
      EXPECT_EQ(PlaceInCouncil(site, wanted).value().size(), bare.nodes().size());
    }
  }
}

TEST(UpRoles, AModelCountsOnceInEachRole) {
  Plan plan = PlanOfRoles("wwweee");
  const auto copy_model = [&](size_t worker, size_t evaluator) {
    plan.nodes[evaluator].config.judge_model->backend = *plan.nodes[worker].config.answer_model;
  };
  copy_model(0, 3);
  EXPECT_EQ(ToleratedModels(plan), 1);
  copy_model(0, 4);
  EXPECT_EQ(ToleratedModels(plan, Phase::kAnswer), 1);
  EXPECT_EQ(ToleratedModels(plan, Phase::kSheet), 0);
}

TEST(UpRoles, AModelKeepsItsNameInEachRoleAndAfterAnEarlierRelease) {
  Member member = MembersOf({"a@http://one"})->front();
  const std::string digest = DigestOfModels({}, *ConfigWithOnly(member, 0));
  EXPECT_EQ(digest, Sha256("a\na@http://one\na@http://one").Hex());
  for (const ModelRole role : {ModelRole::kEvaluator, ModelRole::kWorker}) {
    member.role = role;
    EXPECT_EQ(DigestOfModels({}, *ConfigWithOnly(member, 0)), digest);
  }
  NameRecord record(Sha256("a\na@http://one\n").Hex() + "\terin\ta\n");
  record.RenewDigest({}, *ConfigWithOnly(member, 0));
  EXPECT_TRUE(record.Gives("erin", digest));
}

TEST(UpParameters, AnOlderVersionStaysOnlyWithGuestsAndWithoutAnotherChange) {
  const std::vector<RosterNode> nodes = testing::TestCluster(5).roster().nodes();
  for (const int version : {1, 3, 4, 5, 6, 7}) {
    const Roster stored(1, nodes, {.rule = DefaultRuleOf(version), .version = version});
    RosterTarget with_guest{.stored = stored, .upgrade = true};
    with_guest.seating = {.nodes = {nodes.begin(), nodes.end() - 1}, .guests = {nodes.back()}};
    EXPECT_EQ(PlanNextRoster(with_guest)->roster.cluster_id(), stored.cluster_id());
    std::vector<RosterTarget> changes(3, with_guest);
    changes[0].seating = {nodes};
    changes[1].new_members = true;
    changes[2].new_epoch = true;
    for (RosterTarget& wanted : changes) {
      wanted.upgrade = false;
      const NextRoster next = PlanNextRoster(wanted).value();
      EXPECT_EQ(next.roster.parameters().version, kNewestRosterVersion);
      EXPECT_EQ(next.roster.parameters().rule, Rule::kMembersFirst);
      EXPECT_TRUE(next.roster.parameters().majority);
      EXPECT_EQ(next.roster.epoch(), 2u);
      EXPECT_EQ(next.replaced.at(0).cluster_id(), stored.cluster_id());
    }
  }
}

TEST(UpParameters, ARivalAndAProposalBothKeepTheirChangesOfMembers) {
  const std::vector<RosterNode> all = testing::TestCluster(7).roster().nodes();
  const auto with = [&](std::initializer_list<int> members, int changed, const char* family) {
    std::vector<RosterNode> nodes;
    for (const int member : members) nodes.push_back(all[member]);
    nodes[changed].model_family = family;
    return Roster(1, nodes, NewRosterParameters());
  };
  const std::vector<RosterNode> members = MembersAfterBoth(
      with({0, 1, 2, 3, 4}, 0, "first"), /*approved=*/with({0, 1, 2, 4, 5}, 1, "approved"),
      /*rival=*/with({0, 1, 2, 3, 6}, 0, "rival"));
  std::vector<RosterNode> expected = with({0, 1, 2, 6, 5}, 0, "rival").nodes();
  expected[1].model_family = "approved";
  EXPECT_EQ(Roster(1, members, NewRosterParameters()).cluster_id(),
            Roster(1, expected, NewRosterParameters()).cluster_id());
}

TEST(UpRoles, AnUpgradeKeepsThePapersRule) {
  RosterParameters old;
  old.version = 1;
  old.rule = Rule::kGeometricMedian;
  const Roster stored(1, testing::TestCluster(4).roster().nodes(), old);
  const RosterTarget wanted{.stored = stored, .seating = {stored.nodes()}};
  const RosterParameters next = PlanNextRoster(wanted).value().roster.parameters();
  EXPECT_EQ(next.version, kNewestRosterVersion);
  EXPECT_EQ(next.rule, Rule::kGeometricMedian);
}

TEST(UpMembers, AProvidersKeyGoesOnlyToThatProvider) {
  const auto members = MembersOf(
      {"openai/a", "openai/b@http://one/v1/chat/completions/", "ollama/c:8b", "d@https://two"},
      {{"DECENTD_API_KEY", "x"}, {"DECENTD_API_KEY_4", "y"}});
  ASSERT_TRUE(members.ok()) << members.status();
  std::vector<std::string> keys;
  for (const Member& member : *members) {
    keys.push_back(ServersOf(*ConfigWithOnly(member, 0))[0]->api_key_env);
  }
  EXPECT_EQ(keys, (std::vector<std::string>{"OPENAI_API_KEY", "DECENTD_API_KEY", "",
                                            "DECENTD_API_KEY_4"}));
  EXPECT_EQ((*members)[1].url, "http://one/v1");
}

TEST(UpMembers, AnyPrintableNameReachesTheServerUnchanged) {
  const std::vector<std::string> pieces = {"openai/", "@",    ": x", "#",   "\"", "'",
                                           "\\",      "{",    "*",   "ü",   "~",  "null",
                                           "-",       "$(x)", ",",   "1e3", "\nx"};
  std::mt19937 random(1);
  for (int i = 0; i < 200; ++i) {
    std::string name = pieces[random() % (pieces.size() - 1)];
    while (random() % 4 != 0) name += pieces[random() % pieces.size()];
    if (name.find_first_of(", ", name.find("openai/")) != name.npos) continue;  // can be a list
    const auto members = MembersOf({name + "@http://host/v1"});
    ASSERT_EQ(members.ok(), name.find('\n') == name.npos) << name << members.status();
    if (!members.ok()) continue;
    EXPECT_EQ(ModelLabel(*ConfigWithOnly(members->front(), 0)), name);
  }
}

TEST(UpSections, AllOtherLinesRemain) {
  for (const std::string before : {"", "---\na: |\n  models: x\n# about it\n", "a: 1\r\n"}) {
    for (const char* old : {"models: {}\n", "\"models\":\r\n  a: 1\r\n# inside\n\n  b: 2\n"}) {
      for (const char* after : {"", "\n# about b\nb:\n  models: 1", "# the end\n"}) {
        EXPECT_EQ(*WithSection(before + old + after, "f", "models", "models: new\n"),
                  before + "models: new\n" + after);
      }
    }
  }
  EXPECT_EQ(*WithSection("a: 1", "f", "models", "models: new\n"), "a: 1\nmodels: new\n");
  EXPECT_FALSE(WithSection("{a: 1, models: 2}", "f", "models", "").ok());
}

TEST(UpSettings, OnlyTheNamedValueChangesInEachLayout) {
  const std::vector<std::array<std::string, 3>> layouts = {
      // with the key, without it, and with a new one
      {"m:\n  k: old\n  u: 1 # k: old\n", "m:\n  u: 1 # k: old\n",
       "m:\n  k: new\n  u: 1 # k: old\n"},
      {"m: {a: ü, k: 'old', u: 1}", "m: {a: ü, u: 1}", "m: {a: ü, k: new, u: 1}"},
      {"x: {k: a}\r\nm: {k: \"old\", u: 1}\r\n", "x: {k: a}\r\nm: {u: 1}\r\n",
       "x: {k: a}\r\nm: {k: new, u: 1}\r\n"}};
  for (const auto& [with, without, changed] : layouts) {
    EXPECT_EQ(*WithSetting(with, "f", {"m"}, "k", std::nullopt), without);
    EXPECT_EQ(*WithSetting(with, "f", {"m"}, "k", "new"), changed);
    EXPECT_EQ(*WithSetting(without, "f", {"m"}, "k", "new"), changed);
    EXPECT_EQ(*WithValues(with, "f", {{"old", "new"}}), changed);
  }
  EXPECT_FALSE(WithValues("k: >-\n  old\n", "f", {{"old", "new"}}).ok());
  EXPECT_FALSE(WithSetting("m: 1", "f", {"m"}, "k", "new").ok());
}

TEST(YamlEditTest, AListGetsItemsInItsOwnLayout) {
  const auto with = [](const std::string& text) {
    return WithItems(text, "node.yaml", "peers", "own", {"a", "b"}).value_or("error");
  };
  EXPECT_EQ(with("peers:\n  listen: x # mine\n"),
            "peers:\n  own:\n    - a\n    - b\n  listen: x # mine\n");
  EXPECT_EQ(with("peers: {listen: x}\n"), "peers: {own: [a, b], listen: x}\n");
  EXPECT_EQ(with("peers:\n  own:\n  - c # mine\n"), "peers:\n  own:\n  - a\n  - b\n  - c # mine\n");
  EXPECT_EQ(with("peers: {own: [c]}\n"), "peers: {own: [a, b, c]}\n");
  EXPECT_EQ(with("peers: {own: []}\n"), "peers: {own: [a, b]}\n");
  EXPECT_EQ(with("peers: {own: c}\n"), "error");
}

}  // namespace
}  // namespace decentd::up
