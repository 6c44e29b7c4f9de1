// The life of a greyd process: data directory, transport, engine, node; signals in, exit code out.
#pragma once
#include "apps/greyd/node_secrets.h"
#include "base/error.h"
#include "cluster/config/node_config.h"

namespace grey::greyd {

/// Gives the configured data directory its identity and an empty engine. `replaces`: for a node
/// that was there before, whose data are lost or old.
Status initialise(const cluster::NodeConfig& config, bool replaces);

/// Runs the node until SIGTERM or SIGINT (a second one does not wait), or until it fails. After
/// damage in its database it mends that and begins again, with a new incarnation.
Status run(cluster::NodeConfig config, const NodeSecrets& secrets);

/// Has the node that runs on the configured directory go on without what it and other replicas have
/// lost (Recoveries::accept_loss()), and prints how much that is. Fails as request_loss() does, and
/// if the directory is not this node's.
Status accept_loss(const cluster::NodeConfig& config);

}  // namespace grey::greyd
