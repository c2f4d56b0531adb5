// The precompiled header for the files that parse a command line. It follows base.h.
#pragma once

#include <CLI/CLI.hpp>
