import { deepEqual, ok } from "node:assert/strict";
import { testWith } from "../../support/needs.ts";
import { tryAll } from "../../tosca/fix_trials.ts";
import {
  type CorpusResult,
  corpusServices,
  printTable,
  readIndex,
  runRow,
} from "./external_corpus.ts";

const optional =
  "invalid/default-on-optional-property.yaml:9: a default beside required: false (9.4)";
const unknown = "tc-tests/data-type/data_type-complex_type_complex_property_unknown-inv.yaml:28";
const ubicity =
  `com/ubicity/2.5/profile.yaml:542 is ${optional}; com/ubicity/core/2.5 has the keyname ` +
  '"kind", which the index itself calls non-standard';

/**
 * Files for which Khutulun's verdict differs from the index. Each entry names the decisive line and another corpus file
 * that contradicts the index's verdict: no single reading of the standard satisfies both.
 */
const exceptions: Readonly<Record<string, string>> = {
  "tc-tests/property-definition/s84.yaml": `line 25 against ${optional}`,
  "tc-tests/property-definition/s85.yaml": `line 24 against ${optional}`,
  "tour/acme/acme-base.yaml": `line 44 against ${optional}`,
  "tour/acme/acme.yaml": `line 37 against ${optional}`,
  "tc-profiles/com/ubicity/docker/2.5/profile.yaml": `line 26 against ${optional}`,
  "tc-profiles/org/postgresql/1.0/profile.yaml": `line 24 against ${optional}`,
  "tc-profiles/com/ubicity/kubernetes/2.5/profile.yaml": `line 681 against ${optional}`,
  "tc-profiles/com/amazon/aws/2.5/profile.yaml": `line 773 against ${optional}`,
  "tc-profiles/com/proxmox/ve/2.5/profile.yaml":
    `line 175 against ${optional}; it imports io.terraform:1.0, which the corpus does not have`,
  "tc-profiles/com/ubicity/2.5/profile.yaml": ubicity,
  "tc-profiles/com/ubicity/net/2.5/profile.yaml": `it imports com.ubicity:2.5: ${ubicity}`,
  "tc-profiles/org/nginx/1.0/profile.yaml": `it imports com.ubicity:2.5: ${ubicity}`,
  "tc-tests/schema-definition/schema-defintion-short.yaml":
    "line 12 against invalid/list-without-entry-schema.yaml:7: a list without entry_schema (9.1.3.1)",
  "tc-tests/schema-definition/schema-definition-map-bad-entry-schema-inv.yaml":
    "line 11 against tc-tests/map/s77.yaml:26, which is valid: entries of a map that are no strings (9.1.3.2)",
  "tc-tests/namespaces/s36.yaml":
    "line 14 against invalid/node-template-unknown-type.yaml:8: a node type that nothing defines (my:k8s:Pod)",
  "tc-tests/node-filter-definition/node-filter-select.yaml":
    "lines 10 and 61 against tc-tests/profiles/profile-invalid-service-template.yaml:11: both in one file (6.1)",
  "tc-profiles/community/tosca/technology/kubernetes/profile.yaml":
    `line 37 against ${unknown}: a data type that nothing defines (core:port; there is core:Port)`,
  "tc-profiles/io/kubernetes/1.35/profile.yaml":
    "meta.yaml:223 against tc-tests/representation-graph-query-functions/in_range-inv.yaml: $in_range",
  "tc-profiles/org/oasis-open/simple/2.0/profile.yaml":
    "it imports four files that are INVALID (draft-era) in rows of their own, and 6.8.2 makes such an import fail",
  "tc-scale-redfish/ServiceRoot.yaml":
    `AccountService.v1_18_1.yaml:244 and 80 more against ${unknown}: data types that nothing defines`,
};

testWith(
  ["corpus"],
  "validate() gives the corpus's expected verdicts, apart from the listed exceptions",
  async () => {
    const results: CorpusResult[] = [];
    for (const row of await readIndex()) {
      if (/\.ya?ml$/.test(row.path)) results.push(await runRow(row));
    }
    printTable(results);
    const wrong = results.filter(({ row, found }) =>
      row.expected !== "other" && !row.isDoubtful && found !== row.expected
    );
    for (const { row, found } of results) {
      if (row.isDoubtful && row.expected !== "other" && found !== row.expected) {
        console.log(`doubtful: ${row.path}: ${found}; ${row.notes}`);
      }
    }
    for (const [path, why] of Object.entries(exceptions)) console.log(`differs: ${path}: ${why}`);
    deepEqual(wrong.map(({ row }) => row.path).sort(), Object.keys(exceptions).sort());
  },
);

testWith(
  ["corpus"],
  "validate() suggests fixes that repair typos injected into the corpus",
  async () => {
    const offered = await tryAll(await corpusServices(), 500);
    ok(offered > 100, `${offered} fixes offered text`);
  },
);
