#include "node/proof/history/audit.h"

#include <algorithm>
#include <utility>

#include "node/base/text/text.h"
#include "node/proof/history/page.h"
#include "node/proof/history/union.h"

namespace decentd::history {
namespace {

bool AreEnough(int verified, int saved) {
  return verified >= saved - limits::Faulty(std::max(saved, 1));
}

class Auditor {
 public:
  explicit Auditor(const AuditOptions& options)
      : options_(options), roster_(options.rosters.front()), book_(options.saved) {
    report_.logs.resize(roster_.nodes().size());
    report_.errors.resize(options.sources.size());
    requests_.resize(options.sources.size());
  }

  // The heads are read after all other checkpoints. An honest log is then at least as long as each.
  AuditReport Run() && {
    ReadHeads("checkpoint?fresh=true&nonce=");
    const std::vector<AuditedLog> at_start = report_.logs;
    do {
      CollectNotes();
    } while (!AllWitnessed(at_start) && options_.wait());
    ReadHeads("checkpoint?nonce=");
    for (const auto& [checkpoint, note] : options_.saved.notes()) {
      if (!IsAcceptedReset(checkpoint.origin)) saved_.Add(note);
    }
    Union rounds(options_);
    std::vector<Task> readers;
    for (NodeIndex member{0}; member.value < roster_.n(); ++member.value) {
      CompareNotes(roster_.node(member).key, report_.logs[member.value]);
      readers.emplace_back([this, member, &rounds] { ReadLog(member, rounds); });
    }
    options_.run_all(readers);
    for (NodeIndex member{0}; member.value < roster_.n(); ++member.value) {
      AuditedLog& log = report_.logs[member.value];
      const Note* witnessed = log.read ? book_.Witnessed(log.head.origin, roster_) : nullptr;
      log.witnessed_size = witnessed != nullptr ? witnessed->checkpoint.size : 0;
      log.witnessed =
          witnessed != nullptr && log.witnessed_size >= at_start[member.value].head.size;
      NoteSaved(roster_.node(member).key, log, witnessed);
    }
    for (const auto& [checkpoint, note] : saved_.notes()) {
      if (saved_.Of(checkpoint.origin.owner).back() != &note) continue;
      ++report_.saved_logs;
      report_.saved_of_former_members += roster_.FindKey(checkpoint.origin.owner) ? 0 : 1;
    }
    for (const Roster& roster : options_.rosters) {
      if (!HasEnoughLogs(roster)) report_.thin_epochs.insert(roster.epoch());
      CompareWithSaved(roster);
    }
    report_.lost_saved_members |=
        !AreEnough(report_.saved_logs - report_.saved_of_former_members, report_.saved_logs);
    rounds.Conclude(report_, [this](const AuditedLog& log) { return Growth(log); });
    return std::move(report_);
  }

 private:
  // Returns the reply without its signature. `origin`: null if the reply is the log's checkpoint.
  absl::StatusOr<std::string> GetSigned(size_t source, std::string request, const Origin* origin) {
    // With a known nonce, a faulty node could fetch the head of another log early, and show it
    // late.
    request += Sha256(Concat(options_.nonce, " ", source, " ", ++requests_[source])).Hex();
    absl::StatusOr<std::string> reply = options_.sources[source]("/v1/history/" + request);
    if (!reply.ok()) return reply;
    const size_t size = reply->size() - std::min(reply->size(), Ed25519Key::kSignatureSize);
    const std::string signature = reply->substr(size);
    reply->resize(size);
    const auto notes = origin == nullptr ? ParseNotes(*reply) : std::nullopt;
    if (notes && notes->size() == 1) origin = &notes->front().checkpoint.origin;
    if (origin == nullptr)
      return absl::DataLossError("the reply is no checkpoint; check that this is a node's address");
    if (Ed25519Scheme().Verify(origin->owner, kReplyKind, {},
                               SignedOfReply(*origin, request, *reply), signature)) {
      return reply;
    }
    return absl::DataLossError("the reply has no valid signature of the log's owner");
  }

  void ReadHeads(const std::string& request) {
    for (AuditedLog& log : report_.logs) log.source.reset();
    sources_of_.assign(report_.logs.size(), {});
    for (size_t source = 0; source < options_.sources.size(); ++source) {
      absl::Status& error = report_.errors[source];
      if (!error.ok()) continue;
      const absl::StatusOr<std::string> reply = GetSigned(source, request, nullptr);
      error = reply.status();
      for (const Note& head : ParseNotes(reply.value_or("")).value_or(std::vector<Note>{})) {
        const std::optional<NodeIndex> member = roster_.FindKey(head.checkpoint.origin.owner);
        if (!member) {
          error = absl::FailedPreconditionError("the node's key is not in the trusted roster");
        } else if (AuditedLog& log = report_.logs[member->value]; !log.source) {
          if (!book_.Add(head)) error = absl::DataLossError("the node's checkpoint is invalid");
          if (error.ok()) log = {.source = source, .head = head.checkpoint};
        }
        if (member && error.ok()) sources_of_[member->value].push_back(source);
      }
    }
  }

  bool IsAcceptedReset(const Origin& saved) const {
    const std::optional<NodeIndex> member = roster_.FindKey(saved.owner);
    if (!member || !options_.accepted_resets.Has(*member)) return false;
    const AuditedLog& log = report_.logs[member->value];
    return log.source && log.head.origin != saved;
  }

  // These leaves are not read, so the node's word counts only up to minutes of full load.
  uint64_t Growth(const AuditedLog& log) {
    constexpr uint64_t kMaxGrowth = 30'000;
    const absl::StatusOr<std::string> reply =
        GetSigned(log.source.value_or(0), "checkpoint?fresh=true&nonce=", &log.head.origin);
    const std::vector<Note> notes = ParseNotes(reply.value_or("")).value_or(std::vector<Note>{});
    const uint64_t size = notes.empty() ? 0 : notes.front().checkpoint.size;
    return std::min(size - std::min(size, log.head.size), kMaxGrowth);
  }

  void CollectNotes() {
    for (size_t source = 0; source < options_.sources.size(); ++source) {
      if (!report_.errors[source].ok()) continue;
      const absl::StatusOr<std::string> text = options_.sources[source]("/v1/history/checkpoints");
      report_.errors[source] = text.status();
      for (Note& note : ParseNotes(text.value_or("")).value_or(std::vector<Note>{})) {
        // A faulty node could fill the saved file with the cosignatures of invented keys.
        std::erase_if(note.cosignatures,
                      [&](const auto& by) { return !roster_.FindKey(by.first); });
        if (roster_.FindKey(note.checkpoint.origin.owner)) book_.Add(note);
      }
    }
  }

  bool AllWitnessed(const std::vector<AuditedLog>& logs) const {
    return std::ranges::all_of(logs, [&](const AuditedLog& log) {
      const Note* witnessed = book_.Witnessed(log.head.origin, roster_);
      return !log.source || (witnessed != nullptr && witnessed->checkpoint.size >= log.head.size);
    });
  }

  // Needs only the checkpoints, so it also covers a node that does not reply.
  void CompareNotes(const PublicKey& owner, AuditedLog& log) const {
    const std::vector<const Note*> notes = book_.Of(owner);
    if (notes.empty()) return;
    const Origin& present = (log.source ? log.head : notes.back()->checkpoint).origin;
    for (size_t i = 1; i < notes.size(); ++i) {
      const Checkpoint &one = notes[i - 1]->checkpoint, &next = notes[i]->checkpoint;
      (next.origin < present ? log.rewritten_before : log.rewritten) |= next.Contradicts(one);
      log.reset |= next.origin != one.origin;
    }
    for (const Note* saved : saved_.Of(owner)) {
      log.reset_since |= saved->checkpoint.origin != present;
    }
  }

  // A round is in the logs of its own roster. Members that have joined later do not have it.
  bool HasEnoughLogs(const Roster& roster) const {
    return roster.n() - roster.f() <=
           std::ranges::count_if(roster.nodes(), [&](const RosterNode& node) {
             const std::optional<NodeIndex> member = roster_.FindKey(node.key);
             return member && report_.logs[member->value].read;
           });
  }

  void CompareWithSaved(const Roster& roster) {
    int saved = 0, present = 0, verified = 0;
    for (const RosterNode& node : roster.nodes()) {
      if (saved_.Of(node.key).empty()) continue;
      const std::optional<NodeIndex> member = roster_.FindKey(node.key);
      ++saved;
      present += member ? 1 : 0;
      verified += member && report_.logs[member->value].read ? 1 : 0;
    }
    report_.covers_saved_rosters &= AreEnough(verified, saved);
    report_.lost_saved_members |= !AreEnough(present, saved);
    report_.saved_too_few |= !options_.saved.notes().empty() && saved < roster.n() - roster.f();
  }

  // Runs concurrently for all members, which share only `rounds`.
  void ReadLog(NodeIndex member, Union& rounds) {
    AuditedLog& log = report_.logs[member.value];
    // A faulty node can forward the replies of another one, and then stop.
    for (const size_t source : sources_of_[member.value]) {
      if (log.read || log.rewritten) break;
      log.source = source;
      absl::Status status = CheckConsistency(log);
      if (status.ok() && !log.rewritten) status = ReadLeaves(member, log, rounds);
      report_.errors[source] = status;
      log.read = status.ok() && !log.rewritten;
      if (!log.read) continue;
      const auto stated = GetSigned(source, "retention?nonce=", &log.head.origin);
      log.retention = StatedRetention::Decode(stated.value_or(""));
      const auto deleted = GetSigned(source, "deleted?nonce=", &log.head.origin);
      for (const Digest& round : SplitHashes(deleted.value_or("")).value_or(Hashes{})) {
        log.deleted.insert({round});
      }
    }
  }

  absl::Status CheckConsistency(AuditedLog& log) {
    const Checkpoint& head = log.head;
    for (const Note* note : book_.Of(head.origin.owner)) {
      const Checkpoint& old = note->checkpoint;
      if (old.origin != head.origin || old == head) continue;
      absl::StatusOr<std::string> proof = "";
      if (old.size < head.size) {
        proof = GetSigned(log.source.value_or(0),
                          Concat("consistency?from=", old.size, "&size=", head.size, "&nonce="),
                          &head.origin);
      }
      if (!proof.ok()) return proof.status();
      log.rewritten = !VerifyConsistency(old.size, old.root, head.size, head.root,
                                         SplitHashes(*proof).value_or(Hashes{}));
      if (log.rewritten) break;
    }
    return absl::OkStatus();
  }

  absl::Status ReadLeaves(NodeIndex member, AuditedLog& log, Union& rounds) {
    const Checkpoint& head = log.head;
    const size_t source = log.source.value_or(0);
    log.skipped = head.size - std::min(head.size, kMaxAuditedLeaves);
    for (uint64_t next = log.skipped; next < head.size;) {
      const absl::StatusOr<std::string> reply = GetSigned(
          source, Concat("leaves?from=", next, "&size=", head.size, "&nonce="), &head.origin);
      if (!reply.ok()) return reply.status();
      const std::optional<Page> page = Page::Verify(*reply, head);
      log.rewritten = !page || page->before.size < next;
      if (!page || log.rewritten) break;
      if (page->before.size > next) log.skipped = page->before.size;
      next = page->before.size + page->entries.size();
      options_.run_alone([&] { rounds.Add(member, source, head.origin, *page); });
    }
    return absl::OkStatus();
  }

  // A log that was not read keeps its saved checkpoints, for a later audit.
  void NoteSaved(const PublicKey& owner, const AuditedLog& log, const Note* witnessed) {
    std::vector<const Note*> notes = saved_.Of(owner);
    if (log.read && !notes.empty() && !log.reset_since) ++report_.saved_logs_verified;
    if (log.read) notes = {&book_.notes().at(log.head)};
    if (witnessed != nullptr) notes.push_back(witnessed);
    for (const Note* note : notes) report_.to_save.Add(*note);
    for (const Stock& stock : options_.stocks) {
      if (!log.read && stock.origin.owner == owner) report_.stocks_to_save.push_back(stock);
    }
  }

  const AuditOptions& options_;
  const Roster& roster_;
  Book book_, saved_;
  AuditReport report_;
  std::vector<std::vector<size_t>> sources_of_;  // by member
  std::vector<uint64_t> requests_;               // by source
};

}  // namespace

bool AuditReport::Tampered() const {
  return !disputed.empty() || std::ranges::any_of(logs, [](const AuditedLog& log) {
    return log.rewritten || log.reset_since;
  });
}

bool AuditReport::CoversSaved() const {
  return covers_saved_rosters && AreEnough(saved_logs_verified, saved_logs);
}

AuditReport Audit(const AuditOptions& options) { return Auditor(options).Run(); }

}  // namespace decentd::history
