#include "tools/decentctl/review/selection.h"

#include <algorithm>
#include <fstream>
#include <map>
#include <utility>

#include "node/base/text/text.h"
#include "re2/re2.h"
#include "tools/decentctl/base/folder.h"

namespace decentd::review {
namespace {

constexpr char kRemotes[] = "refs/remotes/", kHeads[] = "refs/heads/";

std::string ShortRef(std::string ref) {
  static const RE2 folder("^refs/(heads|remotes|tags)/");
  RE2::Replace(&ref, folder, "");
  return ref;
}

// "a/b" of "refs/heads/a/b" and of "refs/remotes/origin/a/b".
std::string BranchName(std::string ref) {
  static const RE2 folder("^refs/(heads|remotes/[^/]+)/");
  RE2::Replace(&ref, folder, "");
  return ref;
}

bool IsTag(const std::string& ref) { return ref.starts_with("refs/tags/"); }

bool IsNoCommit(const std::string& id) { return id.find_first_not_of('0') == id.npos; }

// The latest fetch from this remote. A single-branch clone has no other record of a pulled trunk.
Words FetchedCommits(const Git& git, const std::string& remote) {
  static const RE2 login(R"(^(\w+://)?[^/@]*@)"), ending(R"((\.git)?/*$)");  // git omits both
  std::string url = git.Output({"remote", "get-url", "--", remote});
  RE2::Replace(&url, login, R"(\1)");
  RE2::Replace(&url, ending, "");
  const RE2 form(R"(([0-9a-f]+)\t\t(?:.* of )?)" + RE2::QuoteMeta(url));
  std::ifstream file(git.Output({"rev-parse", "--absolute-git-dir"}) + "/FETCH_HEAD");
  Words commits;
  for (std::string line, id; std::getline(file, line);) {
    if (RE2::FullMatch(line, form, &id) && git.Commit(id).ok()) commits.push_back(id);
  }
  return commits;
}

// Finds the version from which the user's own work begins.
class BaseSearch {
 public:
  BaseSearch(const Reporter& reporter, Git& git)
      : reporter_(reporter), git_(git), remotes_(git.Lines({"remote"})) {
    for (const std::string& line :
         git.Lines({"for-each-ref", "--format=%(refname) %(symref)", kHeads, kRemotes})) {
      const std::vector<std::string_view> names = Split(line, ' ');
      branches_.emplace(names.front(), names.back().empty() ? names.front() : names.back());
    }
  }

  absl::StatusOr<Comparison> Of(const Selection& selection) {
    if (ContainsAny(selection.range, {".."})) return OfRange(selection.range);
    if (!selection.range.empty()) return OfCommit(selection.range);
    const absl::StatusOr<std::string> head = git_.Commit("HEAD");
    Comparison uncommitted{"the uncommitted work", head.ok() ? *head : git_.EmptyTree()};
    if (selection.staged) return Comparison{"the staged work", uncommitted.base, "", true};
    if (selection.uncommitted || !head.ok()) return uncommitted;
    if (!selection.base.empty()) {
      const absl::StatusOr<std::string> base = git_.Commit(selection.base);
      if (!base.ok())
        return InvalidArgument("--base: this clone has no commit '", selection.base, "'");
      return Since({*base}, *head, {"the work since " + selection.base});
    }
    const std::string branch = git_.Output({"symbolic-ref", "--quiet", "HEAD"});
    const Words bases = BasesOf(branch);
    if (!bases.empty()) return SinceTrunk(bases, branch, *head);
    const auto is_remote = [](const auto& one) { return one.first.starts_with(kRemotes); };
    if (!branch.empty() && branch == TrunkIn(kHeads) && std::ranges::none_of(branches_, is_remote))
      return uncommitted;
    uncommitted.lacks_trunk = true;
    uncommitted.wrong_base =
        "the branch's base is unknown, so its commits are not read. " + AdviseOnTrunk();
    return uncommitted;
  }

  // githooks(5), "pre-push"
  absl::StatusOr<std::vector<Comparison>> OfPush(const std::string& remote, const std::string& url,
                                                 std::string_view input) {
    static const RE2 form(R"(.+ ([0-9a-f]{40,64}) (\S+) ([0-9a-f]{40,64})\s*)");
    Words reported, absent;                   // by git: commits and branches of the remote
    std::map<std::string, std::string> tips;  // with their names at the remote
    bool has_input = false;
    while (!input.empty()) {
      const std::string line(TakeLine(input));
      if (IsBlank(line)) continue;
      has_input = true;
      std::string ours, name, theirs;
      if (!RE2::FullMatch(line, form, &ours, &name, &theirs)) {
        return InvalidArgument("--pre-push expects the lines that git gives to this hook, not '",
                               OneLine(line, 80), "'");
      }
      if (const auto id = git_.Commit(theirs); id.ok()) reported.push_back(*id);
      if (IsNoCommit(theirs)) absent.push_back(ShortRef(name));
      if (IsNoCommit(ours)) continue;  // a deletion
      if (const auto id = git_.Commit(ours); id.ok()) {
        if (!tips.contains(*id) || IsTag(tips[*id])) tips[*id] = name;
      } else if (!git_.Run({"cat-file", "-e", ours}).ok()) {  // otherwise, the tag of a file
        return InvalidArgument("--pre-push: this repository lacks the pushed commit ", ours);
      }
    }
    PushedHistory history{Joined(KnownTo(remote), reported),
                          Joined(git_.ShallowCommits(), reported)};
    if (!has_input) WarnOfUnpushed(history.shared);
    std::vector<Comparison> all;
    if (tips.empty()) return all;
    Words ids;
    for (const auto& [tip, name] : tips) ids.push_back(tip);
    if (!AddRealRefs(remote, url, ids, history)) {
      history.at_remote = Joined(history.at_remote, HeldBy(remote, absent));
      history.doubt = AdviseOnRemote(remote);
    }
    // A tag within another reference's history is only one of its commits.
    const auto newest = git_.List(Joined({"merge-base", "--independent"}, ids), '\n');
    if (!newest.ok()) return newest.status();
    std::erase_if(tips, [&](const auto& one) {
      return IsTag(one.second) && std::ranges::count(*newest, one.first) == 0;
    });
    for (const auto& [tip, name] : tips) {
      // A branch that continues another pushed one begins at its tip.
      PushedHistory own = history;
      for (const std::string& id : git_.Lines(Beyond({"rev-list", tip}, history.at_remote))) {
        if (id == tip || !tips.contains(id)) continue;
        own.shared.push_back(id);
        own.at_remote.push_back(id);
      }
      if (absl::Status added = AddTip(tip, ShortRef(name), own, all); !added.ok()) return added;
    }
    return all;
  }

 private:
  absl::Status AddTip(const std::string& tip, const std::string& name, const PushedHistory& history,
                      std::vector<Comparison>& all) {
    const auto commits = git_.List(Beyond({"rev-list", "--boundary", tip}, history.shared), '\n');
    if (!commits.ok()) return commits.status();
    Words boundary;
    for (const std::string& id : *commits) {
      if (id.starts_with('-')) boundary.push_back(id.substr(1));
    }
    if (!commits->empty()) {
      const Comparison whole{.title = "the new commits for " + name,
                             .base = git_.EmptyTree(),
                             .tip = tip,
                             .push = history};
      all.push_back(boundary.empty() ? whole : Since(boundary, tip, whole));
    } else if (HasCommitsBeyond(tip, history.at_remote)) {
      all.push_back(
          {.title = "the shared commits for " + name, .base = tip, .tip = tip, .push = history});
    }
    return absl::OkStatus();
  }

  // Asks the remote what it has, because a new fork has no tracking branches, and those of another
  // remote can be stale. False if the answer is missing or partial.
  bool AddRealRefs(const std::string& remote, std::string url, const Words& tips,
                   PushedHistory& history) {
    if (remote.empty()) return false;
    if (url.empty()) url = git_.Output({"remote", "get-url", "--push", "--", remote});
    if (url.empty()) url = remote;
    const absl::StatusOr<Words> refs = git_.RefsAt(url);
    if (!refs.ok()) return false;
    Words held = git_.PresentCommits(*refs);
    // The remote can be ahead of this clone. That matters only if it seems to lack shared commits.
    const Words count = Joined({"rev-list", "--count"}, tips);
    bool is_whole = git_.Output(Beyond(count, Joined(history.at_remote, held))) ==
                    git_.Output(Beyond(count, Joined(history.shared, held)));
    if (!is_whole && git_.Borrow(url, *refs)) {
      held = git_.PresentCommits(*refs);
      is_whole = true;
    }
    history.shared = Joined(history.shared, held);
    history.at_remote = Joined(history.at_remote, held);
    return is_whole;
  }

  // A URL can have a password, so the advice omits it.
  std::string AdviseOnRemote(const std::string& remote) const {
    const bool has_name = std::ranges::count(remotes_, remote) > 0;
    return Concat(
        "The remote's branches could not be read. If it has the commit, ",
        has_name ? "run: git fetch " + up::ShellWord(remote) : "add it with 'git remote add -f'");
  }

  bool HasCommitsBeyond(const std::string& tip, const Words& known) const {
    return !git_.Output(Beyond({"rev-list", "--max-count=1", tip}, known)).empty();
  }

  // The input is also empty if the push has nothing new, so this is no error.
  void WarnOfUnpushed(const Words& known) const {
    if (!HasCommitsBeyond("HEAD", known)) return;
    reporter_.Warn(
        "--pre-push received no input, so the unpushed commits of this branch were not reviewed. "
        "If another command of the hook reads git's input first, put the review before it, as "
        "REVIEWS.md shows");
  }

  // The team's first. In a fork, either can have the newer trunk.
  Words MainRemotes() const {
    Words main = {"upstream", "origin"};
    std::erase_if(main,
                  [&](const std::string& one) { return std::ranges::count(remotes_, one) == 0; });
    return main.empty() ? Joined(remotes_, {"origin"}) : main;
  }

  // The trunk's name according to a remote's HEAD, or empty.
  std::string DeclaredTrunk() const {
    for (const std::string& remote : MainRemotes()) {
      const auto head = branches_.find(Concat(kRemotes, remote, "/HEAD"));
      if (head != branches_.end()) return BranchName(head->second);
    }
    return "";
  }

  // `folder`: of the local branches, or of those of a remote. Empty if the trunk is unknown.
  std::string TrunkIn(const std::string& folder) const {
    for (const std::string& name :
         Words{"HEAD", DeclaredTrunk(), "main", "master", "trunk", "develop"}) {
      if (branches_.contains(folder + name)) return branches_.at(folder + name);
    }
    const std::string usual = folder + git_.Output({"config", "init.defaultBranch"});
    return branches_.contains(usual) ? usual : "";
  }

  Words RemoteTrunks() const {
    Words trunks;
    for (const std::string& remote : MainRemotes())
      trunks.push_back(TrunkIn(kRemotes + remote + "/"));
    std::erase(trunks, "");
    return trunks;
  }

  // Only a trunk is a base. Any other branch, also a topic's upstream, can have the user's commits
  // or lack those of colleagues.
  Words BasesOf(const std::string& branch) const {
    Words bases = RemoteTrunks();
    if (bases.empty()) bases = {TrunkIn(kHeads)};
    if (bases.front().empty()) return {};
    const std::string upstream = git_.Output({"rev-parse", "--symbolic-full-name", "@{upstream}"});
    if (!upstream.empty() && std::ranges::count(bases, BranchName(branch), BranchName) > 0) {
      bases.resize(1);
      if (upstream != bases.front()) bases.push_back(upstream);
    }
    std::erase(bases, branch);
    return bases;
  }

  std::string AdviseOnTrunk() const {
    if (remotes_.empty()) return "Pass --base REF or --uncommitted.";
    const std::string remote = MainRemotes().front();
    std::string advice = "Pass --base REF or --uncommitted, or run: ";
    if (!ContainsAny(git_.Output({"config", "--get-all", Concat("remote.", remote, ".fetch")}),
                     {"heads/*"}))
      Append(advice, "git remote set-branches ", remote, " '*' && ");
    return Concat(advice, "git fetch ", git_.ShallowCommits().empty() ? "" : "--unshallow ", remote,
                  " && git remote set-head ", remote, " --auto");
  }

  Comparison SinceTrunk(const Words& bases, const std::string& branch, const std::string& head) {
    Words names;
    for (const std::string& base : bases) names.push_back(ShortRef(base));
    Comparison comparison = Since(bases, head, {"the work since " + Join(names, " and ")});
    if (branch.empty() || !DeclaredTrunk().empty()) return comparison;
    // A usual name can belong to an abandoned trunk. The true one looks like an earlier topic of
    // the user, so its commits stay in the review.
    const Words count = Joined({"rev-list", "--count", head, "--not"}, bases);
    if (git_.Output(count) !=
        git_.Output(Joined(count, {"--exclude=*/" + BranchName(branch), "--remotes"}))) {
      comparison.notes.push_back(Concat("The change has commits of other branches, so ",
                                        names.front(), " may not be the trunk. ", AdviseOnTrunk()));
    }
    return comparison;
  }

  // Arguments of rev-list. A fork lacks the team's newest commits, which are not the user's work.
  Words KnownTo(const std::string& remote) const {
    Words known = Joined(git_.ShallowCommits(), FetchedCommits(git_, remote));
    known.push_back(std::ranges::count(remotes_, remote) > 0 ? "--remotes=" + remote : "--remotes");
    const std::string trunk = TrunkIn(Concat(kRemotes, MainRemotes().front(), "/"));
    known.push_back(trunk.empty() ? "--remotes=upstream" : trunk);
    return known;
  }

  // Arguments of rev-list for the commits that this very remote has. The clone's record of them is
  // stale if git reports one of its branches as absent, as after a deletion or a new URL.
  Words HeldBy(const std::string& remote, const Words& absent) const {
    if (remote.empty()) return KnownTo(remote);
    const std::string folder = Concat(kRemotes, remote, "/"), trunk = TrunkIn(folder);
    Words held = git_.ShallowCommits();
    if (std::ranges::count(remotes_, remote) == 0) return held;  // a URL
    Words stale;
    for (const std::string& branch : absent) {
      if (folder + branch == trunk) return held;
      if (branches_.contains(folder + branch))
        stale.push_back(Concat("--exclude=", remote, "/", branch));
    }
    if (stale.empty()) held = Joined(held, FetchedCommits(git_, remote));
    return Joined(Joined(held, stale), {"--remotes=" + remote});
  }

  // Sets the base to all that `tip` shares with the known commits. Otherwise, their later commits
  // would appear as removals, and the work that `tip` has merged from them as its own.
  Comparison Since(const Words& known, const std::string& tip, Comparison comparison) {
    Words ancestors = git_.Lines(Joined({"merge-base", "--all", tip}, known));
    if (ancestors.empty()) {
      reporter_.Warn("this clone has no common ancestor, so the two commits are compared directly");
      comparison.base = known.front();
      if (!git_.ShallowCommits().empty()) {
        comparison.wrong_base =
            "this shallow clone lacks the common ancestor, so the base's later commits appear in "
            "reverse. Run 'git fetch --unshallow'.";
      }
      return comparison;
    }
    if (ancestors.size() > 1) {  // so that conflicts have the order in which the user saw them
      const Words own = git_.Lines({"rev-list", "--first-parent", "--max-count=10000", tip, "--"});
      std::ranges::stable_partition(
          ancestors, [&](const std::string& id) { return std::ranges::count(own, id) > 0; });
    }
    comparison.base = ancestors.front();
    for (size_t i = 1; i < ancestors.size(); ++i) {
      const std::string merged = git_.Merged(comparison.base, ancestors[i]);
      if (merged.empty()) {
        comparison.notes.emplace_back(
            "git cannot repeat a merge, so the change includes merged work.");
        break;
      }
      comparison.base = merged;
    }
    return comparison;
  }

  absl::StatusOr<Comparison> OfCommit(const std::string& name) const {
    const absl::StatusOr<std::string> id = git_.Commit(name);
    if (!id.ok()) return id.status();
    if (branches_.contains(kHeads + name) || branches_.contains(kRemotes + name)) {
      reporter_.Warn(Concat("this reviews only the last commit of ", name,
                            "; for your work since that branch, use --base ", name));
    }
    const absl::StatusOr<std::string> parent = git_.Commit(*id + "^");
    const std::string commit = git_.Output({"cat-file", "commit", *id});
    if (!parent.ok() && commit.find("\nparent ") == commit.find('\n')) {
      return InvalidArgument("this shallow clone lacks the parent of ", name,
                             "; run 'git fetch --deepen 1'");
    }
    return Comparison{"the commit " + name, parent.ok() ? *parent : git_.EmptyTree(), *id};
  }

  absl::StatusOr<Comparison> OfRange(const std::string& range) {
    const size_t dots = range.find("..");
    const size_t length = range.compare(dots, 3, "...") == 0 ? 3 : 2;
    const auto base = git_.Commit(range.substr(0, dots));
    const auto tip = git_.Commit(range.substr(dots + length));
    if (!base.ok() || !tip.ok()) return (base.ok() ? tip : base).status();
    if (dots == 0 && *base == *tip) return InvalidArgument(range, " names no base before the dots");
    Comparison comparison = Since({*base}, *tip, {range, "", *tip});
    if (comparison.base == *tip && *base != *tip) {
      return InvalidArgument(range, " is reversed or already merged; name the older commit first");
    }
    return comparison;
  }

  const Reporter reporter_;
  Git& git_;
  const Words remotes_;
  std::map<std::string, std::string> branches_;  // full names, and those to which they lead
};

}  // namespace

absl::StatusOr<std::vector<Comparison>> ComparisonsOf(const Reporter& reporter, Git& git,
                                                      const Selection& selection) {
  BaseSearch search(reporter, git);
  if (selection.pushed_to)
    return search.OfPush(*selection.pushed_to, selection.push_url, selection.input);
  absl::StatusOr<Comparison> one = search.Of(selection);
  if (!one.ok()) return one.status();
  return std::vector{*std::move(one)};
}

}  // namespace decentd::review
