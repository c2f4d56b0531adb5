// The rules of the step in which clients overlap, and access to what any step publishes.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "harness/scenario/scenario.h"

namespace atrest::scenario {

inline constexpr char kNeedsOverlap[] = "overlap";

// A publish itself, the publishers of an overlap, or nothing.
std::span<const Publish> PublishesOf(const Action& action);
std::span<Publish> PublishesOf(Action& action);

uint64_t MessageCountOf(const Overlap& step);

bool HasOverlapStep(const Scenario& scenario);

// Whether the step is an overlap that kills the target.
bool EndsInKill(const Action& action);

// Why the step does not suit its scenario's kind of server; empty if it does.
std::string WhyUnsuitable(const Overlap& step, const Scenario& scenario);

std::string DescribeOverlap(const Overlap& step);

class Form;
void OverlapMembers(Overlap& step, Form& form);

}  // namespace atrest::scenario
