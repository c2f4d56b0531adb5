#include "harness/conformance/oracles/jetstream/sent_texts.h"

#include <algorithm>
#include <map>
#include <variant>

#include "harness/scenario/jetstream/buckets.h"

namespace atrest::judge {
namespace {

class TextCollector {
 public:
  using Kind = SentText::Kind;

  void operator()(const scenario::Publish& publish) {
    Add(Kind::kSubject, publish.channel);
    for (const std::string& payload : publish.payloads) Add(Kind::kPayload, payload);
    for (const auto& [name, value] : publish.headers) {
      const bool is_instruction = name.starts_with("Nats-") && name != "Nats-Msg-Id";
      if (!name.starts_with("Nats-")) Add(Kind::kContent, name, "a header name");
      Add(is_instruction ? Kind::kName : Kind::kContent, value, "a header value");
    }
  }
  void operator()(const scenario::Overlap& overlap) {
    for (const scenario::Publish& publish : overlap.publishers) (*this)(publish);
  }

  void operator()(const scenario::MakeStream& stream) {
    Add(Kind::kDirectory, stream.stream);
    for (const std::string& subject : stream.subjects) Add(Kind::kName, subject, "a subject");
    AddNotes(stream.description, stream.metadata);
    std::vector<scenario::StreamSource> sources = stream.sources;
    if (stream.mirror) sources.push_back(*stream.mirror);
    for (const scenario::StreamSource& source : sources) {
      Add(Kind::kName, source.filter, "a subject");
      Add(Kind::kName, source.transform_to, "a subject");
    }
    for (const auto* mapping : {&stream.republish, &stream.transform}) {
      if (mapping->has_value()) Add(Kind::kName, (*mapping)->to, "a subject");
    }
  }
  void operator()(const scenario::UpdateStream& update) {
    (*this)(static_cast<const scenario::MakeStream&>(update));
  }
  void operator()(const scenario::MakeConsumer& consumer) {
    Add(Kind::kDirectory, consumer.consumer);
    for (const std::string& filter : consumer.filters) Add(Kind::kName, filter, "a subject");
    AddNotes(consumer.description, consumer.metadata);
  }
  void operator()(const scenario::PutObject& put) {
    for (const scenario::Publish& publish : scenario::WritesOf(put).publishes) (*this)(publish);
    Add(Kind::kName, put.object, "the name of an object");
    Add(Kind::kContent, put.description, "the description of an object");
  }
  void operator()(const scenario::MqttPublish& publish) {
    std::string subject = publish.topic;
    std::ranges::replace(subject, '/', '.');
    Add(Kind::kName, publish.topic, "an MQTT topic");
    Add(Kind::kName, subject, "a subject");
    for (const std::string& payload : publish.payloads) Add(Kind::kPayload, payload);
  }
  void operator()(const scenario::MqttReceive& receive) {
    Add(Kind::kName, receive.session, "the id of an MQTT client");
  }
  void operator()(const scenario::UseAccount& use) { Add(Kind::kDirectory, use.account); }
  void operator()(const scenario::JetstreamStep& step) { std::visit(*this, step); }
  template <typename OtherStep>
  void operator()(const OtherStep&) {}

  std::vector<SentText> texts;

 private:
  void Add(Kind kind, const std::string& text, const char* what = "") {
    if (!text.empty()) texts.push_back({kind, text, what});
  }
  void AddNotes(const std::string& description,
                const std::map<std::string, std::string>& metadata) {
    Add(Kind::kName, description, "a description");
    for (const auto& [name, value] : metadata) Add(Kind::kName, value, "a metadata value");
  }
};

}  // namespace

std::vector<SentText> TextsSentBy(const scenario::Action& action) {
  TextCollector collector;
  std::visit(collector, action);
  return std::move(collector.texts);
}

}  // namespace atrest::judge
