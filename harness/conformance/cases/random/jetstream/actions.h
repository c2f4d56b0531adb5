// The actions of which a history consists. Each adds a few steps to the draft, or none if it does
// not fit the stream or the server. action_choice.h chooses among them.
// Private to harness/conformance/cases/random/jetstream.
// Threads: none shared.
#pragma once

#include "harness/conformance/cases/random/jetstream/draft.h"

namespace atrest::generate::history {

// stream_actions.cc
void CreateStream(Draft& draft);
// The stream that has the name of a shared history.
void CreateMainStream(Draft& draft);
// Fills a block of several megabytes in a stream of its own, and removes most of that again.
void FillAndCompactBlock(Draft& draft);
void CreateAgain(Draft& draft, StreamState& stream);
void UpdateStream(Draft& draft, StreamState& stream);
void BackUp(Draft& draft, StreamState& stream);
void Restore(Draft& draft);
// These two invalidate `stream`. The first spares a stream from which another one copies.
void RemoveUnlessOrigin(Draft& draft, StreamState& stream);
void RemoveStream(Draft& draft, StreamState& stream);

// message_actions.cc
scenario::Publish ToAnySubject(Draft& draft, const StreamState& stream);
// Publishes as many of the payloads as the stream accepts.
void Send(Draft& draft, StreamState& stream, scenario::Publish publish);
// Writes to the stream in the way that suits its kind.
void Write(Draft& draft, StreamState& stream);
// Publishes enough, on several subjects, to close two or three small blocks.
void CloseBlocks(Draft& draft, StreamState& stream);
// Publishes with a header Nats-Expected-* whose condition holds.
void PublishOnCondition(Draft& draft, StreamState& stream);
void PublishDuplicate(Draft& draft, StreamState& stream);
void PublishRollup(Draft& draft, StreamState& stream);
void PublishWithTtl(Draft& draft, StreamState& stream);
void PublishSchedule(Draft& draft, StreamState& stream);
// Publishes an empty payload, a long subject or a large header.
void PublishOddRecord(Draft& draft, StreamState& stream);
// Publishes to a new stream while another client reads or deletes its messages.
void OverlapClients(Draft& draft);
void DeleteKeyOrObject(Draft& draft, StreamState& stream);
void DeleteMessages(Draft& draft, StreamState& stream);
void EraseMessages(Draft& draft, StreamState& stream);
void PurgeMessages(Draft& draft, StreamState& stream);
void ReadPart(Draft& draft, StreamState& stream);
void ReadFromEnd(Draft& draft, StreamState& stream);
void ReadWhole(Draft& draft, StreamState& stream);
// Waits until a mirror or a sourcing stream has caught up.
void AwaitCopies(Draft& draft, StreamState& stream);

// threshold_actions.cc
// Chooses the number of subjects and the sizes of records for the whole history.
void ChooseScale(Draft& draft);
uint64_t AnyBlockCount(Draft& draft);
uint64_t AnyFirstSequence(Draft& draft);
// Returns a sequence at or beside an end of the stream or of one of its blocks.
uint64_t AnyEdge(Draft& draft, const StreamState& stream);
// Lets a stream with small blocks have any number of them.
void LiftByteLimit(Draft& draft, StreamState& stream);
void AddBlocks(Draft& draft, StreamState& stream, uint64_t count);
void PublishAtThreshold(Draft& draft, StreamState& stream);
void DeleteAtEdge(Draft& draft, StreamState& stream);
void PurgeAtEdge(Draft& draft, StreamState& stream);
// Lowers a limit to about what the stream holds.
void LimitAtEdge(Draft& draft, StreamState& stream);
void OutwaitTimer(Draft& draft);

// lookup_actions.cc
void LookUpMessages(Draft& draft, StreamState& stream);
void LookUpBeforeGap(Draft& draft, StreamState& stream, uint64_t gap);
void ListState(Draft& draft, StreamState& stream);
// Reads through a consumer with filters, which is removed again.
void Browse(Draft& draft, StreamState& stream);

// refusal_actions.cc
// Sends a request that the server must refuse, and that must change nothing.
void AskInVain(Draft& draft, StreamState& stream);

// consumer_actions.cc
void CreateConsumer(Draft& draft, StreamState& stream);
void Consume(Draft& draft, StreamState& stream);
void ChangeConsumer(Draft& draft, StreamState& stream);
void PauseOrResume(Draft& draft, StreamState& stream);
void ResetConsumer(Draft& draft, StreamState& stream);
void RemoveConsumers(Draft& draft, StreamState& stream);

// mqtt_actions.cc
void PublishOverMqtt(Draft& draft);
void ReceiveOverMqtt(Draft& draft);

// server_actions.cc
void StartFirst(Draft& draft);
// Stops or kills the server, and starts it with the same or with changed settings.
void Restart(Draft& draft);
// Takes from the streams what does not survive the end of the server.
void EndRun(Draft& draft, bool is_killed);
void ReloadOrMonitor(Draft& draft);
void RestartNode(Draft& draft);
void StepDown(Draft& draft, StreamState& stream);
// Moves the leader's replica to another node, or removes it so that the cluster replaces it.
void MoveReplica(Draft& draft, StreamState& stream);
// Waits until the server has synced and compacted its blocks, if its sync interval is short.
void AwaitSyncTimer(Draft& draft);

}  // namespace atrest::generate::history
