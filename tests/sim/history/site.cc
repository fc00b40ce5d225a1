#include "tests/sim/history/site.h"

#include <algorithm>

#include "node/base/text/text.h"

namespace decentd::sim {

Site::Site(uint64_t seed, std::ostream* text) : random(Random(seed).Fork(50)), text_(text) {
  result.seed = seed;
}

Site::~Site() = default;

void Site::AddTerm(int first, int n) {
  Plan of;
  of.n = n;
  of.epoch = static_cast<uint32_t>(terms.size() + 1);
  of.parameters.answer = of.parameters.sheet = {2'000, 5'000, 500, 1'000};
  for (int i = 0; i < n; ++i) of.keys.push_back(machine(first + i).key());
  terms.emplace_back(new Term{Cluster(of), first});
}

void Site::RunFor(int64_t ms) {
  for (const int64_t end = scheduler.now_ms() + ms; scheduler.RunNext(end);) {
  }
}

void Site::Every(int64_t ms, const std::function<void()>& run) {
  scheduler.In(ms, [this, ms, run] {
    run();
    Every(ms, run);
  });
}

void Site::Tell(int id, const std::string& event) {
  const std::string line = Concat(scheduler.now_ms(), " ms: node ", id, " (",
                                  machine(id).key().Hex().substr(0, 4), ") ", event, "\n");
  for (const char c : line) result.digest = result.digest * 1'000'003 + static_cast<uint8_t>(c);
  if (text_ != nullptr) *text_ << line;
}

void Site::Block(int a, int b, bool blocked) {
  Tell(a, Concat(blocked ? "cannot" : "can", " reach node ", b));
  blocked_[std::minmax(a, b)] += blocked ? 1 : -1;
  Unlink();
}

bool Site::MayLink(const Pair& pair) {
  const auto& [term, a, b] = pair;
  const int first = terms[term]->first;
  return member(term, a).Serves(term) && member(term, b).Serves(term) &&
         blocked_[{first + a.value, first + b.value}] == 0;
}

void Site::TellLink(const Pair& pair, bool up) {
  const auto& [term, a, b] = pair;
  member(term, a).OnLink(term, b, up);
  member(term, b).OnLink(term, a, up);
}

void Site::Link() {
  for (size_t term = 0; term < terms.size(); ++term) {
    for (int b = 0; b < terms[term]->cluster.n(); ++b) {
      for (int a = 0; a < b; ++a) {
        const Pair pair{term, Index(a), Index(b)};
        if (links_.contains(pair) || !MayLink(pair) || !random.Chance(700)) continue;
        links_[pair].number = ++connections_;
        TellLink(pair, true);
      }
    }
  }
}

void Site::Unlink() {
  for (const auto& [pair, connection] : std::map(links_)) {
    if (!MayLink(pair) && links_.erase(pair) > 0) TellLink(pair, false);
  }
}

void Site::Send(size_t term, NodeIndex from, NodeIndex to, std::function<void(Machine&)> deliver) {
  const Pair pair{term, std::min(from, to), std::max(from, to)};
  const auto link = links_.find(pair);
  if (link == links_.end() || !member(term, from).Serves(term)) return;
  int64_t& arrival = link->second.last_arrival_ms;
  arrival = std::max(arrival, scheduler.now_ms() + random.Between(1, plan.longest_delay_ms));
  scheduler.At(arrival,
               [this, pair, term, to, number = link->second.number, deliver = std::move(deliver)] {
                 const auto now = links_.find(pair);
                 if (now != links_.end() && now->second.number == number) deliver(member(term, to));
               });
}

Site::Write Site::NextWrite(int id) {
  if (!healed() && random.Chance(plan.refused_permille)) return Write::kRefused;
  writes += id == plan.victim ? 1 : 0;
  const bool chosen = id == plan.victim && plan.crash_at && *plan.crash_at / 2 + 1 == writes;
  if (!chosen && (healed() || !random.Chance(plan.crash_permille))) return Write::kSucceeds;
  const bool durable = chosen ? *plan.crash_at % 2 == 1 : random.Chance(500);
  oracle.Reach(durable ? "a crash after a write" : "a crash before a write");
  return durable ? Write::kCrashesAfter : Write::kCrashesBefore;
}

void Site::OnCertified(int id, size_t term, const RoundId& round) {
  if (!terms[term]->certified.insert(round).second) return;
  Tell(id, "has the first proof of round " + round.Hex().substr(0, 8));
  if (term > 0) oracle.Reach("a round of the second roster is certified");
  ++result.rounds;
  just_certified = {id, term};
}

}  // namespace decentd::sim
