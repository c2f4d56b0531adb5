#define NATS_HAS_STREAMING 1  // Without it, nats.h omits the NATS Streaming client.

#include <atrest/embedded.h>
#include <gtest/gtest.h>
#include <nats/nats.h>

#include <filesystem>

void OnMessage(stanConnection*, stanSubscription*, const char*, stanMsg*, void*) {
  ADD_FAILURE() << "a message was delivered despite the wrong key";
}

TEST(Encryption, AServerWithTheWrongKeyStartsButDeliversNothing) {
  std::string store = testing::TempDir() + "store-XXXXXX";
  ASSERT_NE(mkdtemp(store.data()), nullptr);
  auto server =
      atrest::EmbeddedServer::Start({.arguments = {"-st", "FILE", "-dir", store}, .key = "secret"});
  ASSERT_TRUE(server.ok()) << server.error();

  stanConnOptions* options = nullptr;
  stanConnection* client = nullptr;
  stanConnOptions_Create(&options);
  stanConnOptions_SetURL(options, server->url().c_str());
  ASSERT_EQ(stanConnection_Connect(&client, "test-cluster", "shop", options), NATS_OK);
  ASSERT_EQ(stanConnection_Publish(client, "orders", "first", 5), NATS_OK);
  stanConnection_Destroy(client);

  ASSERT_TRUE(server->Restart({.key = "another"}).ok());

  stanSubOptions* all = nullptr;
  stanSubscription* orders = nullptr;
  stanSubOptions_Create(&all);
  stanSubOptions_DeliverAllAvailable(all);
  ASSERT_EQ(stanConnection_Connect(&client, "test-cluster", "shop", options), NATS_OK);
  ASSERT_EQ(stanConnection_Subscribe(&orders, client, "orders", OnMessage, nullptr, all), NATS_OK);
  EXPECT_TRUE(server->WaitForLog("message authentication failed")) << server->log();

  stanSubscription_Destroy(orders);
  stanSubOptions_Destroy(all);
  stanConnection_Destroy(client);
  stanConnOptions_Destroy(options);
  server->Stop();
  std::filesystem::remove_all(store);
}
