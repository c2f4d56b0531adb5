// Properties of encryption at rest, for GoogleTest and RapidCheck. A property builds a Scenario
// from generated values and passes it to Check. See docs/reference/properties.md.
#pragma once

#include <atrest/properties/check.h>
#include <atrest/properties/generators.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>
