// The schema of scenarios names each kind of step and each change to files, with its members.
// ci/data/schema_pages.py generates the manual's tables from that schema.
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>

#include "harness/scenario/expectations.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/members.h"
#include "harness/scenario/needs.h"

namespace atrest::scenario {
namespace {

using Json = nlohmann::json;
using Names = std::set<std::string>;

std::string Contents(const std::string& path) {
  std::ifstream file(path);
  std::stringstream text;
  text << file.rdbuf();
  EXPECT_FALSE(text.str().empty()) << path;
  return text.str();
}

const Json& Schema() {
  static const Json schema = Json::parse(Contents("scenarios/schema.json"));
  return schema;
}

// A part of the schema, or what it refers to.
const Json& Definition(const Json& part) {
  if (!part.contains("$ref")) return part;
  const auto reference = part.at("$ref").get<std::string>();
  return Schema().at(Json::json_pointer(reference.substr(1)));
}

void ExpectMembers(const Json& object, const Form& form, const std::string& of, Names members,
                   Names needed) {
  for (const Form::Name& member : form.names()) {
    members.insert(member.name);
    if (member.is_needed) needed.insert(member.name);
  }
  Names in_schema;
  for (const auto& [name, unused] : object.at("properties").items()) in_schema.insert(name);
  EXPECT_EQ(in_schema, members) << of;
  EXPECT_EQ(object.value("required", Names()), needed) << of;
}

TEST(DocumentsTest, TheSchemaHasEachStepAndItsMembers) {
  Names listed;
  for (const Json& kind : Schema().at("/properties/steps/items/oneOf"_json_pointer))
    listed.insert(kind.at("$ref").get<std::string>());
  EXPECT_EQ(listed.size(), StepKinds().size());
  for (const StepKind* kind : StepKinds()) {
    const std::string name = kind->name;
    EXPECT_TRUE(listed.contains("#/$defs/step_" + name)) << name;
    const Json& step = Schema().at("$defs").at("step_" + name);
    Form around;
    const bool of_nodes = kind->on == StepKind::On::kNode || kind->on == StepKind::On::kNodes;
    const bool needs_node = of_nodes && std::string(kind->need).starts_with("node");
    Names beside = {"as", "reaches", name};
    if (of_nodes) beside.insert("node");
    if (name == "publish") beside.insert("fills");
    ExpectMembers(step, around, name, beside, needs_node ? Names{"node", name} : Names{name});
    Action action = kind->make();
    Form form;
    Members(action, form);
    const Json& body = Definition(step.at("properties").at(name));
    if (body.at("type") == "object") ExpectMembers(body, form, name, {}, {});
  }
}

TEST(DocumentsTest, TheSchemaHasEachChangeToFilesAndEachCapability) {
  const std::string at = "/$defs/step_tamper/properties/tamper/items/oneOf";
  EXPECT_EQ(Schema().at(Json::json_pointer(at)).size(), AllOperations().size());
  for (TamperOperation& operation : AllOperations()) {
    const std::string name = NameOf(operation);
    Form form;
    Members(operation, form);
    ExpectMembers(Schema().at("$defs").at("op_" + name), form, name, {"op"}, {"op"});
  }
  const auto needs = Schema().at("/properties/needs/items/enum"_json_pointer).get<Names>();
  EXPECT_EQ(needs, Names(Capabilities().begin(), Capabilities().end()));
}

TEST(DocumentsTest, TheSchemaHasEachThingThatCanBeExpected) {
  Expectation expectation;
  Form form;
  SayChecks(expectation, Wait{}, false, form);
  ExpectMembers(Schema().at("$defs").at("expectation"), form, "expectation",
                {"step", "requirement"}, {"step"});
}

// The harness does these itself, and what only nodes or JetStream have is not asked of an adapter.
TEST(DocumentsTest, ThePageOfAdaptersHasWhatTheyAreAskedFor) {
  const std::string page = Contents("docs/reference/adapter-protocol.md");
  for (const StepKind* kind : StepKinds()) {
    const std::string name = kind->name;
    const bool is_asked = std::string(kind->need) != "jetstream" && name != "check_replicas" &&
                          (kind->on == StepKind::On::kService || name == "start" || name == "stop");
    EXPECT_TRUE(!is_asked || page.find("`" + name + "`") != std::string::npos) << name;
  }
}

}  // namespace
}  // namespace atrest::scenario
