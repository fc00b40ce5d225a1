// Checks the TLS files of a server without starting it.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "absl/time/time.h"

namespace decentd {

// The period in which all certificates of a chain are valid.
struct TlsValidity {
  absl::Time from = absl::InfinitePast(), until = absl::InfiniteFuture();
  // When the first certificate is due for its renewal, and when this one expires. A certificate is
  // due in the last third of its life, but at most 14 days before its end.
  absl::Time due = absl::InfiniteFuture(), end_of_due = absl::InfiniteFuture();
};

// Loads the files as ServerTls does, with the same errors.
absl::StatusOr<TlsValidity> ReadTlsValidity(const std::string& certificate_file,
                                            const std::string& key_file);

}  // namespace decentd
