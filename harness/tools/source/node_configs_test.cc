#include "harness/tools/source/node_configs.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

namespace atrest::source {
namespace {

using Paths = std::vector<std::string>;

class NodeConfigsTest : public testing::Test {
 protected:
  void SetUp() override {
    root_ = testing::TempDir() + "atrest.XXXXXX";
    ASSERT_NE(::mkdtemp(root_.data()), nullptr);
    root_ += "/";
  }
  void TearDown() override { std::filesystem::remove_all(root_); }

  void Give(const std::string& file, const std::string& text) {
    std::ofstream(root_ + file) << text;
    request_.node_configs.push_back(root_ + file);
    request_.server_options = {"-c", request_.node_configs.front()};
  }

  // Returns the configuration of each of DIRECTORIES, or only an error message.
  Paths Pair(Paths directories) const {
    for (std::string& directory : directories)
      std::filesystem::create_directories(directory.insert(0, root_));
    const auto requests = ForEachNode(request_, directories);
    if (!requests.ok()) return {requests.status().message()};
    Paths files;
    for (const Request& request : requests.value())
      files.push_back(request.server_options[1].substr(root_.size()));
    return files;
  }

 private:
  std::string root_;
  Request request_;
};

TEST_F(NodeConfigsTest, TheStoreDirectoryPrevailsOverNames) {
  Give("left.conf", "server_name: left, jetstream { store_dir: right }");
  Give("right.conf", "streaming { dir: left }");
  EXPECT_EQ(Pair({"left", "right"}), (Paths{"right.conf", "left.conf"}));
}

TEST_F(NodeConfigsTest, CopiesAreFoundByWholeNames) {
  Give("first.conf", "server_name: nats-10, jetstream { store_dir: /data }");
  Give("second.conf", "server_name: nats-1, jetstream { store_dir: /data }");
  EXPECT_EQ(Pair({"data/js-nats-1", "data/js-nats-10"}), (Paths{"second.conf", "first.conf"}));
}

TEST_F(NodeConfigsTest, TheOthersArePairedInOrder) {
  Give("east.conf", "");
  Give("first.conf", "not { a configuration");
  Give("second.conf", "");
  EXPECT_EQ(Pair({"north", "east", "south"}), (Paths{"first.conf", "east.conf", "second.conf"}));
  EXPECT_NE(Pair({"north", "east"}).front().find("3 configurations for 2 nodes"),
            std::string::npos);
}

}  // namespace
}  // namespace atrest::source
