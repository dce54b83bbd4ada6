import { deepEqual } from "node:assert/strict";
import { formatProblem } from "../../core/base/mod.ts";
import { flatten } from "../../core/clout/mod.ts";
import { compile, memoryFiles } from "../../core/tosca/mod.ts";

/** The expected result of substituting the client node. */
interface Expected {
  /** The relationships from and to inner nodes, formatted as `source requirement target`. */
  readonly edges?: readonly string[];
  /** The problems, formatted as `severity CODE file:line`. */
  readonly problems?: readonly string[];
  /** The client's node type. Defaults to `Client`. */
  readonly type?: string;
  /** Additional node templates in the outer service. */
  readonly beside?: string;
}

const version = "tosca_definitions_version: tosca_2_0\n";
const types = `${version}capability_types: { Service: {}, Fast: { derived_from: Service } }
relationship_types: { ServedBy: {} }
node_types:
  Server: { properties: { size: { type: integer, default: 1 } }, capabilities: { service: Service } }
  Big: { derived_from: Server }
  Twin: { derived_from: Server, capabilities: { fast: Fast } }
  Client:
    capabilities: { front: Service, back: Service }
    requirements: [ service: { capability: Service, relationship: ServedBy, node: Server, count_range: [ 0, UNBOUNDED ] } ]
  Sure: { derived_from: Client, requirements: [ service: { capability: Service, relationship: ServedBy, node: Server, count_range: [ 1, 4 ] } ] }
  User: { requirements: [ use: { capability: Service, relationship: ServedBy, count_range: [ 0, 1 ] } ] }
  Any:
    capabilities: { own: Service }
    requirements: [ service: { capability: Service, relationship: ServedBy } ]
  Spare: { requirements: [ service: { capability: Service, relationship: ServedBy, count_range: [ 0, 1 ] } ] }
  Core: { requirements: [ service: { capability: Service, relationship: ServedBy, count_range: [ 1, 1 ] } ] }
  Pair: { requirements: [ service: { capability: Service, relationship: ServedBy, count_range: [ 2, 2 ] } ] }
  NeedsBig: { requirements: [ service: { capability: Service, relationship: ServedBy, node: Big } ] }
  NeedsFast: { requirements: [ service: { capability: Fast, relationship: ServedBy } ] }
`;
const head = `${version}imports: [ types.yaml ]\nservice_template:\n`;

/** Registers a test that substitutes a client, which has the given servers, with an inner template. */
function maps(
  title: string,
  servers: number | string,
  inner: string,
  expected: Expected,
): void {
  const { type = "Client", beside = "" } = expected;
  const requirements = typeof servers === "string"
    ? servers
    : servers === 0
    ? "[]"
    : `[ service: { node: s, count: ${servers} } ]`;
  const outer = `${head}  node_templates:
    s: { type: Server, count: ${typeof servers === "string" ? 2 : servers} }
    big: { type: Big, properties: { size: 5 } }
    twin: { type: Twin }
    client: { type: ${type}, directives: [ substitute ], requirements: ${requirements} }
${beside}`;
  Deno.test(`compile() ${title}`, async () => {
    const files = memoryFiles(
      new Map([
        ["types.yaml", types],
        ["outer.yaml", outer],
        ["inner.yaml", `${head}  substitution_mappings:\n    node_type: ${type}\n${inner}`],
      ]),
    );
    const { value, problems } = await compile({
      files,
      entry: "outer.yaml",
      profiles: [],
      substitutes: [{ files, entry: "inner.yaml" }],
    });
    const text = problems.map(formatProblem).join("\n");
    const edges = [...value ? flatten(value).vertexes.values() : []].flatMap((vertex) =>
      vertex.edges.map(({ name, target }) => `${vertex.id} ${name} ${target}`)
    );
    const found = problems.map(({ severity, code, where }) =>
      `${severity} ${code} ${where?.position?.file}:${where?.position?.line}`
    );
    deepEqual(found, expected.problems ?? [], text);
    if (!expected.edges) return;
    deepEqual(edges.filter((each) => /client\.|^user/.test(each)), expected.edges, text);
  });
}

// Section 15.5: requirement mappings.

maps(
  "connects a mapped inner requirement to the outer target, even without an inner assignment",
  1,
  `    requirements: [ service: [ a, service ] ]
  node_templates: { a: { type: Any } }
`,
  { edges: ["client.a service s"] },
);

maps(
  "gives all outer targets to a requirement's only mapping",
  3,
  `    requirements: [ service: [ a, service ] ]
  node_templates: { a: { type: Any } }
`,
  { edges: ["client.a service s[0]", "client.a service s[1]", "client.a service s[2]"] },
);

maps(
  "gives each of several mappings one target and warns about the leftover target",
  3,
  `    requirements: [ service: [ a, service ], service: [ b, service ] ]
  node_templates: { a: { type: Any }, b: { type: Any } }
`,
  {
    edges: ["client.a service s[0]", "client.b service s[1]"],
    problems: ["warning TOSCA_UNMAPPED outer.yaml:8"],
  },
);

maps(
  "honours a mapping's count and gives the remaining targets to an UNBOUNDED mapping",
  5,
  `    requirements: [ [ service, 2 ]: [ a, service ], service: [ b, service ], [ service, UNBOUNDED ]: [ a, service ] ]
  node_templates: { a: { type: Any }, b: { type: Any } }
`,
  {
    edges: [
      "client.a service s[0]",
      "client.a service s[1]",
      "client.a service s[3]",
      "client.a service s[4]",
      "client.b service s[2]",
    ],
  },
);

maps(
  "gives the same target to each inner requirement and selectable template in a mapping's list",
  1,
  `    requirements: [ service: [ [ a, service ], chosen, [ b, service ] ] ]
  node_templates:
    a: { type: Any }
    b: { type: Any }
    chosen: { type: Server, directives: [ select ] }
    c: { type: Any, requirements: [ service: chosen ] }
`,
  { edges: ["client.a service s", "client.b service s", "client.c service s"] },
);

maps(
  "warns about an outer requirement that is not mapped",
  1,
  "  node_templates: { a: { type: Any } }\n",
  { edges: [], problems: ["warning TOSCA_UNMAPPED outer.yaml:8"] },
);

maps(
  "passes targets to the next mapping if the mapped template has a count of 0",
  1,
  `    requirements: [ service: [ a, service ], service: [ b, service ] ]
  node_templates: { a: { type: Any, count: 0 }, b: { type: Any } }
`,
  { edges: ["client.b service s"] },
);

// Section 15.5.4, rule 1: a mapped inner requirement must be dangling.

maps(
  "gives the outer target only to the inner assignment that has no target",
  1,
  `    requirements: [ service: [ a, service ] ]
  node_templates:
    own: { type: Server }
    a: { type: Any, requirements: [ service: own, service: {} ] }
`,
  { edges: ["client.a service client.own", "client.a service s"] },
);

maps(
  "rejects a mapping to an inner requirement whose assignments all have targets",
  1,
  `    requirements: [ service: [ a, service ] ]
  node_templates:
    own: { type: Server }
    a: { type: Any, requirements: [ service: own, service: [ own, 0 ] ] }
`,
  { problems: ["error TOSCA_SUBSTITUTION inner.yaml:6"] },
);

// Section 15.5.4, rule 2: mandatory inner requirements must be guaranteed a target.

const spareAndCore = `    requirements: [ service: [ spare, service ], service: [ core, service ] ]
  node_templates: { spare: { type: Spare }, core: { type: Core } }
`;

maps(
  "gives a single outer target to the mandatory inner requirement",
  1,
  spareAndCore,
  { edges: ["client.core service s"], type: "Sure" },
);

maps(
  "keeps the mandatory inner requirement's target when a second outer target is added",
  2,
  spareAndCore,
  { edges: ["client.spare service s[1]", "client.core service s[0]"], type: "Sure" },
);

maps(
  "treats an inner requirement with `optional: false` as mandatory",
  1,
  `    requirements: [ service: [ a, service ], service: [ b, service ] ]
  node_templates: { a: { type: Spare }, b: { type: Spare, requirements: [ service: { optional: false } ] } }
`,
  { edges: ["client.b service s"], type: "Sure" },
);

maps(
  "rejects a substituting template that needs more targets than the outer count range guarantees",
  2,
  `    requirements: [ service: [ a, service ], service: [ b, service ] ]
  node_templates: { a: { type: Core }, b: { type: Spare, requirements: [ service: { optional: false } ] } }
`,
  { problems: ["error TOSCA_SUBSTITUTION inner.yaml:6"], type: "Sure" },
);

maps(
  "counts every mandatory target of an inner requirement against the outer count range",
  2,
  `    requirements: [ [ service, 2 ]: [ a, service ] ]
  node_templates: { a: { type: Pair } }
`,
  { problems: ["error TOSCA_SUBSTITUTION inner.yaml:6"], type: "Sure" },
);

// Section 15.5.4, rule 3: an inner requirement must not exceed its count range.

maps(
  "never gives an inner requirement more targets than its count range allows",
  3,
  `    requirements: [ service: [ a, service ] ]
  node_templates: { a: { type: Core } }
`,
  {
    edges: ["client.a service s[0]"],
    problems: ["warning TOSCA_UNMAPPED outer.yaml:8"],
    type: "Sure",
  },
);

// Section 8.5: a target must match the inner requirement that receives it.

maps(
  "accepts an outer target of the type that the inner requirement needs",
  "[ service: big ]",
  `    requirements: [ service: [ a, service ] ]
  node_templates: { a: { type: NeedsBig } }
`,
  { edges: ["client.a service big"] },
);

maps(
  "rejects an outer target whose type does not match the inner requirement",
  1,
  `    requirements: [ service: [ a, service ] ]
  node_templates: { a: { type: NeedsBig } }
`,
  { problems: ["error TOSCA_TARGET outer.yaml:8"] },
);

const filtered = `    requirements: [ service: [ a, service ] ]
  node_templates:
    a:
      type: Any
      requirements: [ service: { node_filter: { $greater_than: [ { $get_property: [ SELF, TARGET, size ] }, 3 ] } } ]
`;

maps(
  "accepts an outer target that passes the inner requirement's node filter",
  "[ service: big ]",
  filtered,
  {
    edges: ["client.a service big"],
  },
);

maps("rejects an outer target that fails the inner requirement's node filter", 1, filtered, {
  problems: ["error TOSCA_UNFULFILLED inner.yaml:10"],
});

// Section 15.5.3: selectable node templates.

const selecting = (more: string, user = "Any") =>
  `    requirements: [ service: chosen ]
  node_templates:
    chosen: { type: ${more} ] }
    a: { type: ${user}, requirements: [ service: chosen ] }
`;

maps(
  "rejects an outer target whose type does not match the selectable template",
  1,
  selecting("Big, directives: [ select"),
  { problems: ["error TOSCA_TARGET outer.yaml:8"] },
);

maps(
  "rejects an outer target that fails the selectable template's node filter",
  1,
  selecting(
    "Server, node_filter: { $greater_than: [ { $get_property: [ SELF, size ] }, 3 ] }, directives: [ select",
  ),
  { problems: ["error TOSCA_TARGET outer.yaml:8"] },
);

maps(
  "falls back to `create` if a selectable template receives no outer target",
  0,
  selecting("Server, directives: [ select, create"),
  { edges: ["client.a service client.chosen"] },
);

maps(
  "omits an optional relationship to a selectable template that receives no outer target",
  0,
  selecting("Server, directives: [ select"),
  { edges: [] },
);

maps(
  "reports a missing outer target for a selectable template that an inner node requires",
  0,
  selecting("Server, directives: [ select", "Core"),
  { problems: ["error TOSCA_UNFULFILLED outer.yaml:8"] },
);

// Section 15.4: relationships that target the substituted node.

const user =
  "    user: { type: User, requirements: [ use: { node: client, capability: front } ] }\n";
const used = (mapping: string, count = 1) =>
  `    capabilities: { ${mapping} }
  node_templates: { a: { type: Any, count: ${count} } }
`;

maps(
  "redirects a relationship to the inner node whose capability is mapped",
  0,
  used("front: [ a, own ]"),
  {
    edges: ["user use client.a"],
    beside: user,
  },
);

maps("warns about a capability that is in use but not mapped", 0, used("back: [ a, own ]"), {
  edges: ["user use client"],
  problems: ["warning TOSCA_UNMAPPED outer.yaml:9"],
  beside: user,
});

maps(
  "warns about a capability that is mapped to a template with a count of 0",
  0,
  used("front: [ a, own ]", 0),
  {
    edges: ["user use client"],
    problems: ["warning TOSCA_UNMAPPED outer.yaml:9"],
    beside: user,
  },
);
