// How the tasks that write something end if a server is using their source.
// Threads: one caller.
#pragma once

#include "harness/tools/rescue/report.h"
#include "harness/tools/source/request.h"
#include "harness/tools/tasks/task.h"

namespace atrest::tasks {

// Whether the source of REQUEST has changed since the task began.
bool HasSourceChanged(const source::Request& request);
// Adds to FINDINGS what is known by now about the use of the source.
void AddUseOfSource(const source::Request& request, analysis::Findings& findings);
// Does the same for REPORT, and turns the losses that unfinished writes could explain into doubts.
void NoteUseOfSource(const source::Request& request, rescue::Report& report);

// For a task that needs a store that stands still, and has written nothing.
Ending RefuseChangingStore(bool as_json, const Console& console);
// Replaces the error of ENDING if a change of the source can have caused it.
Ending BlameChanges(const source::Request& request, Ending ending);

}  // namespace atrest::tasks
