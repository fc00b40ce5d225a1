// The way of warnings and errors from shared code to its user. A command prints them. MCP and the
// agent hook have no terminal, and put them into their replies.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/questions/client/failure.h"
#include "tools/decentctl/base/context.h"

namespace decentd {

// The messages that a Reporter has collected, in their order.
struct Remarks {
  std::vector<std::string> warnings{}, errors{};

  // A line for each one. The errors come last.
  std::string Text() const;
};

// Cheap to copy. Its context or remarks must outlive it.
class Reporter {
 public:
  Reporter(const Context& context)  // NOLINT(google-explicit-constructor)
      : context_(&context), invocation_(context.invocation) {}
  Reporter(Remarks& remarks, Invocation invocation)
      : remarks_(&remarks), invocation_(std::move(invocation)) {}

  // Null if it collects.
  const Context* terminal() const { return context_; }
  const Invocation& invocation() const { return invocation_; }

  // As in Context.
  void Warn(std::string_view message) const;
  ExitCode Fail(ExitCode code, std::string_view message) const;
  ExitCode Fail(ExitCode code, const absl::Status& status) const;
  ExitCode Fail(const absl::Status& status) const;
  // With the words and the status of ExplainFailure.
  ExitCode Fail(const Failure& failure) const;

 private:
  const Context* context_ = nullptr;
  Remarks* remarks_ = nullptr;
  Invocation invocation_;
};

// A failure for a user of decentctl.
struct ExplainedFailure {
  ExitCode code;
  std::string message;  // printable, with advice
};
ExplainedFailure ExplainFailure(const Failure& failure, const Invocation& invocation);

}  // namespace decentd
