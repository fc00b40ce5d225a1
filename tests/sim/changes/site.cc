#include "tests/sim/changes/site.h"

#include "tests/sim/changes/seat.h"

namespace decentd::sim::changes {

void Arena::Block(int machine, int other, bool blocked) {
  const auto one = IndexIn(cluster.roster(), machine), two = IndexIn(cluster.roster(), other);
  if (!one || !two || one == two) return;
  network.Block(one->value, two->value, blocked);
  network.Block(two->value, one->value, blocked);
}

void Arena::OnFrame(int to, int from, const action::FramePtr& frame) {
  seats[to]->OnFrame(Index(from), *frame);
}

void Arena::OnLink(int node, int peer, bool up) { seats[node]->OnLink(Index(peer), up); }

Site::Site(uint64_t seed, Script drawn, std::ostream* text)
    : script(std::move(drawn)), random(Random(seed).Fork(1)), text_(text) {
  result.seed = seed;
  if (text != nullptr) *text << script.Describe();
  if (script.missing_link) Block(script.missing_link->first, script.missing_link->second, true);
}

Arena& Site::ArenaOf(const Roster& roster) {
  std::unique_ptr<Arena>& arena = arenas_[roster.cluster_id()];
  if (arena) return *arena;
  arena = std::make_unique<Arena>(roster, script.plan.links, scheduler, Random(random.Next()));
  for (const auto& [machine, other] : blocked_) arena->Block(machine, other, true);
  return *arena;
}

void Site::Block(int machine, int other, bool blocked) {
  if (blocked) {
    blocked_.emplace(machine, other);
  } else {
    blocked_.erase(blocked_.find({machine, other}));
  }
  for (const auto& [id, arena] : arenas_) arena->Block(machine, other, blocked);
}

void Site::Reach(int machine, const std::string& branch) {
  if (result.reached.emplace(branch, 1).second) Trace(machine, "(" + branch + ")");
}

void Site::Trace(int machine, const std::string& event) {
  result.digest = Random(result.digest ^ event.size() ^ scheduler.steps()).Next();
  if (text_ == nullptr) return;
  *text_ << scheduler.now_ms() << " ms\t" << MachineName(machine) << " " << event << "\n";
}

void Site::Fail(const std::string& claim, const std::string& text) {
  result.violations.push_back({claim, text, scheduler.now_ms()});
}

}  // namespace decentd::sim::changes
