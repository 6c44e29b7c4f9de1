// How `greyd accept-loss` reaches a node that runs: by a file in its data directory, so that it is
// for whoever may write there, and for no client (ADR 0055).
//
//   accept-loss.N        the request, to incarnation N; to any other it means nothing
//   accept-loss.answer   "RANGES KEYS", of what was held up
//
// Whoever removes the request has decided: the node has taken it, or the command has withdrawn it.
#pragma once
#include <cstdint>
#include <functional>
#include <string>
#include <thread>

#include "base/clock.h"
#include "base/error.h"
#include "cluster/store/recoveries.h"

namespace grey::greyd {

/// The command's side; blocks. Fails with deadline_exceeded if no node has taken the request within
/// `patience`: then nothing is accepted. Fails with outcome_unknown if one has and does not answer,
/// and as writing a file does.
Result<cluster::AcceptedLoss> request_loss(const std::string& data_dir, std::uint64_t incarnation,
                                           Duration patience);

/// Has the node accept what is held up, and calls back from any thread, or never.
using LossAcceptor = std::function<void(std::function<void(cluster::AcceptedLoss)>)>;

/// The node's side: looks for a request every second, on a thread of its own, as a disk may stall.
/// `on_error` is called there, once, if a request cannot be removed, and so is not taken, or cannot
/// be answered.
std::jthread watch_for_loss_requests(std::string data_dir, std::uint64_t incarnation,
                                     LossAcceptor accept,
                                     std::function<void(const Error&)> on_error);

}  // namespace grey::greyd
