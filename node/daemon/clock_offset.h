// Compares this node's clock with its peers' clocks, although some peers can be faulty.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace decentd {

// `offsets`: for each peer, the difference between its clock and this node's clock in ms. Returns
// the median if there are more than 2f offsets. With fewer offsets, returns the value nearest to
// zero within the range of honest peers. f faulty peers can therefore not move the result further
// from zero than an honest peer's offset. Returns nothing for f or fewer offsets.
std::optional<double> ClockOffset(std::vector<double> offsets, size_t f);

// The latest time that most of the peers' `clocks` have reached, and at least f + 1 of them. With
// fewer clocks, all must have reached it. Returns nothing without a clock.
std::optional<int64_t> ConfirmedTime(std::vector<int64_t> clocks, size_t f);

}  // namespace decentd
