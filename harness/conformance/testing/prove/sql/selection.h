// Chooses how the faults of the SQL store are tried. Every scenario starts a database, so they get
// only the scenarios that can prove something about them, and not the whole suite.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"
#include "reference/base/fault.h"

namespace atrest::prove {

// Returns the value of --store with which a fault is tried, or "" if it is not one of an SQL store.
std::string DatabaseOf(const fault::Row& row);

// Keeps the scenarios that cite a requirement of one of the faults: all that are for SQL stores
// only, and a few others for each requirement, preferably those whose ids are in `quick`.
std::vector<scenario::Scenario> ScenariosForSqlFaults(const std::vector<scenario::Scenario>& all,
                                                      const std::vector<const fault::Row*>& rows,
                                                      const std::set<std::string>& quick);

}  // namespace atrest::prove
