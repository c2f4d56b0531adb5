// The steps of one stream in a round (round.h). Each stream has its own random numbers, a few sizes
// of payloads, and a random half of the kinds of steps. Sequences are positions (arguments.h).
// Threads: values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"
#include "reference/base/random.h"

namespace atrest::compare {

// Every payload that is published under a key begins with this, so one search finds them all.
inline constexpr char kSecretText[] = "qZ7vKx2Wd9Lm";

class StreamScript {
 public:
  using Actions = std::vector<scenario::Action>;

  // The servers have the features of the release 2.`minor`.
  StreamScript(const std::string& name, uint64_t seed, int minor);

  // One run of the server consists of these, in this order.
  Actions Work(bool is_encrypted);
  Actions SetTimers();
  Actions Traffic();  // It is repeated until the timers have run out.
  Actions AfterTimers();
  Actions BeforeEnd();

  Actions Change();  // Steps that write.
  Actions Damage();
  Actions ReadAll();

 private:
  using Move = void (StreamScript::*)();

  bool OneIn(uint64_t count) { return random_.Below(count) == 0; }
  uint64_t Between(uint64_t least, uint64_t most) {
    return least + random_.Below(most - least + 1);
  }
  uint64_t Position();
  std::string Subject();
  std::string Filter();
  scenario::Publish Messages(uint64_t count, uint64_t size);
  void Add(scenario::Action action);
  void DrawLimits();
  void Update();

  void Publish();
  void PublishSpecially();
  void PublishExtreme();
  void Delete();
  void Purge();
  void ChangeLimits();
  void List();
  void LookUp();
  void Read();
  void Consume();
  void DefineConsumer(const std::string& name);
  void Copy();
  void Recreate();

  Random random_;
  int minor_;
  scenario::MakeStream config_;
  uint64_t bytes_limit_ = 0;  // A start takes the size of the blocks from it.
  bool lifts_limit_ = false;
  bool has_timers_ = false;
  bool is_made_ = false;
  bool is_encrypted_ = false;
  bool is_damaged_ = false;
  uint64_t subjects_ = 1;
  uint64_t published_ = 0;
  std::vector<uint64_t> sizes_;
  std::vector<Move> moves_;
  std::vector<std::string> consumers_;
  Actions actions_;
};

}  // namespace atrest::compare
