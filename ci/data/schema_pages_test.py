#!/usr/bin/env python3
"""The generated pages are up to date, and the generator notices when schema and code disagree."""
import unittest

import schema_names
import schema_pages
from schema_names import OUTPUT, SCENARIO, TARGET

# A file, a name that it defines, and the schema that describes that name.
NAMES = (
    ("harness/scenario/kinds.cc", "pause_consumer", SCENARIO),
    ("harness/scenario/settings.cc", "check_crc", SCENARIO),
    ("harness/scenario/needs.cc", "clock", SCENARIO),
    ("harness/scenario/loader.cc", "attempts", SCENARIO),
    ("harness/scenario/expectations.cc", "nonces_unique", SCENARIO),
    ("harness/scenario/jetstream/members.cc", "transform_to", SCENARIO),
    ("harness/drivers/server/target_file.cc", "store_inside", TARGET),
    ("harness/drivers/server/target_file.cc", "standby_line", TARGET),
    ("harness/drivers/server/target_file.cc", "streaming", TARGET),
    ("harness/tools/common/older_account.cc", "other_history", OUTPUT),
)


class SchemaPagesTest(unittest.TestCase):
    def setUp(self):
        self.schemas = schema_pages.load_schemas()

    def errors(self, read=schema_names.read_file):
        return "\n".join(schema_pages.generate(self.schemas, read)[1])

    def test_the_pages_are_up_to_date(self):
        self.assertEqual(schema_pages.main(["--check"]), 0)

    def test_a_name_that_changes_in_the_code_is_reported_in_both_directions(self):
        for changed, name, schema in NAMES:
            def read(path):
                text = schema_names.read_file(path)
                return text.replace(f'"{name}"', '"renamed"') if path == changed else text

            with self.subTest(name):
                errors = self.errors(read)
                self.assertRegex(errors, f'{schema}: .* "renamed" is in the code, but is not')
                self.assertRegex(errors, f'{schema}: .* "{name}" is described, but is not')

    def test_a_member_without_a_description_is_reported(self):
        for schema, pointer in ((SCENARIO, "$defs/step_purge/properties/purge"),
                                (SCENARIO, "$defs/settings/properties/key_source"),
                                (SCENARIO, "$defs/op_flip/properties/xor"),
                                (TARGET, "$defs/hooks/properties/kill"),
                                (OUTPUT, "$defs/MERGE/properties/streams/items/properties/intact")):
            del schema_names.at(self.schemas[schema], pointer)["description"]
            self.assertIn(f"{pointer.rpartition('/')[2]} has no description", self.errors())

    def test_a_value_without_a_description_is_reported(self):
        self.schemas[OUTPUT]["$defs"]["EVIDENCE"]["enumDescriptions"].pop()
        self.assertIn("each value needs one of enumDescriptions", self.errors())


if __name__ == "__main__":
    unittest.main()
