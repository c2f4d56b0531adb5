// The names of the NATS connection and of the JetStream API client that this folder uses.
#pragma once

#include "harness/drivers/client/connection.h"
#include "harness/drivers/client/jetstream/api.h"

namespace atrest::moving {

using client::Answered;
using client::Answers;
using client::ApiSubject;
using client::AskApi;
using client::Connection;
using client::Duration;
using client::Header;
using client::kStreamNameInUse;
using client::kStreamNotFound;
using client::ListAll;
using client::MessageOf;
using client::NumberOf;
using client::PartOf;
using client::Pause;
using client::ReadAnswer;
using client::ServerAddress;
using client::StateOf;
using client::StreamMessage;
using client::StreamState;
using client::TextOf;

}  // namespace atrest::moving
