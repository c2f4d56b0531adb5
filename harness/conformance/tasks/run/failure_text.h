// Puts the verdict on a scenario into the words of a report for the server's maintainers.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/conformance/decide/policy/failure.h"
#include "harness/conformance/report/reproduction/failure_folder.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/requirements.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::runner {

// All that the verdict holds against the target, with new failures before known defects.
std::vector<policy::Failure> BlamedFailures(const verdict::Verdict& verdict);

// "nats-server: v2.15.1 (amd64)".
std::string ReleaseOf(const driver::TargetInfo& target);

// Fills in the texts about the first of BlamedFailures.
// REQUIRES: there is one, and `failure` has its transcript.
void DescribeFailure(const verdict::Verdict& verdict, const scenario::Requirements& requirements,
                     reproduction::Failure& failure);

}  // namespace atrest::runner
