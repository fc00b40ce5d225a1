#include "tools/decentctl/asking/standard_input.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <iostream>
#include <iterator>
#include <utility>

#include "absl/time/clock.h"
#include "node/base/text/text.h"
#include "tools/decentctl/asking/question_files.h"

namespace decentd {
namespace {

constexpr absl::Duration kSilenceBeforeNotice = absl::Seconds(1);

// False after the time. An error or the end of the input counts as input, which `read` reports.
bool AwaitInput(absl::Duration time) {
  pollfd input{STDIN_FILENO, POLLIN, 0};
  const int ready = poll(&input, 1, static_cast<int>(absl::ToInt64Milliseconds(time)) + 1);
  return ready > 0 || (ready < 0 && errno != EINTR);
}

}  // namespace

bool IsInputPiped(const Context& context, bool is_only_source) {
  struct stat input {};
  if (&context.in != &std::cin || fstat(STDIN_FILENO, &input) != 0) return false;
  if (!S_ISSOCK(input.st_mode)) return S_ISFIFO(input.st_mode) || S_ISREG(input.st_mode);
  int waiting = 0;
  return is_only_source || (ioctl(STDIN_FILENO, FIONREAD, &waiting) == 0 && waiting > 0);
}

bool NamesStandardInput(const std::vector<std::string>& paths) {
  struct stat input {};
  if (fstat(STDIN_FILENO, &input) != 0) return false;
  return std::ranges::any_of(paths, [&](const std::string& path) {
    struct stat named {};
    return stat(path.c_str(), &named) == 0 && named.st_dev == input.st_dev &&
           named.st_ino == input.st_ino;
  });
}

absl::StatusOr<std::string> ReadStandardInput(const Context& context,
                                              const EncodingOption& encoding, absl::Time deadline) {
  if (&context.in != &std::cin) return std::string(std::istreambuf_iterator<char>(context.in), {});
  std::string bytes, block(1 << 20, '\0');
  bool has_notice = isatty(STDIN_FILENO) != 0;  // a person knows what the command waits for
  while (bytes.size() <= kMaxDocumentBytes) {
    const absl::Duration left = deadline - absl::Now();
    if (left <= absl::ZeroDuration()) {
      return absl::DeadlineExceededError(
          "standard input has not ended within --timeout, so no model was asked; to ask without "
          "it, add </dev/null");
    }
    if (!AwaitInput(std::min(left, kSilenceBeforeNotice))) {
      if (left > kSilenceBeforeNotice && !std::exchange(has_notice, true)) {
        context.err << "Waiting for the end of standard input. To ask without it, add </dev/null."
                    << std::endl;
      }
      continue;
    }
    const ssize_t count = read(STDIN_FILENO, block.data(), block.size());
    if (count < 0 && (errno == EINTR || errno == EAGAIN)) continue;
    if (count < 0) return absl::ErrnoToStatus(errno, "cannot read standard input");
    if (count == 0) break;
    const bool was_short = bytes.size() < kBytesThatShowLength;
    bytes.append(block.data(), static_cast<size_t>(count));
    if (!was_short || bytes.size() < kBytesThatShowLength) continue;
    if (auto fits = CheckTextFits("standard input", bytes, encoding); !fits.ok()) return fits;
  }
  return bytes;
}

}  // namespace decentd
