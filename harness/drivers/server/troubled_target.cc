// Stands for a target that does not start or elects no leader, so that no scenario waits for it.
#include <memory>
#include <optional>
#include <utility>

#include "harness/drivers/server/driver.h"
#include "harness/drivers/server/server_or_cluster.h"

namespace atrest::driver {
namespace {

class TroubledTarget : public ServerOrCluster {
 public:
  TroubledTarget(std::unique_ptr<Driver> target, verdict::Observation trouble)
      : ServerOrCluster(std::move(target), nullptr), trouble_(std::move(trouble)) {}
  std::optional<verdict::Observation> Trouble() const override { return trouble_; }

 private:
  const verdict::Observation trouble_;
};

}  // namespace

std::unique_ptr<Driver> WithTrouble(std::unique_ptr<Driver> target, verdict::Observation trouble) {
  return std::make_unique<TroubledTarget>(std::move(target), std::move(trouble));
}

}  // namespace atrest::driver
