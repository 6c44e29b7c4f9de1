// Several replicas lose what they have at once, in the middle of a run, and an operator accepts the
// loss (docs/register.md, rule 21). Acknowledged writes are gone then, so there are two histories
// to judge: the one before, and the one after, in which a key begins with anything it once had.
#pragma once
#include <cstddef>
#include <memory>
#include <vector>

#include "base/random.h"
#include "sim/history.h"
#include "sim/simulated_node.h"

namespace grey::sim {

/// Two or more of the nodes crash and start again: with an empty disk, an older one, their own that
/// nobody trusts, or with rotten entries of the first `keys` keys.
void strand(const std::vector<std::unique_ptr<SimulatedNode>>& nodes, std::size_t keys,
            Random& random);

/// What has to be linearizable after a loss. The first `before` events had come to their ends by
/// then; they become writes at the same time, of which any may be the last.
History history_after_loss(const History& history, std::size_t before);

}  // namespace grey::sim
