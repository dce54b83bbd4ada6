import { deepEqual, equal, ok } from "node:assert/strict";
import * as fc from "fast-check";
import { formatProblem, type Problem } from "../../core/base/mod.ts";
import { type Clout, flatten } from "../../core/clout/mod.ts";
import { compile, memoryFiles, validate } from "../../core/tosca/mod.ts";

/** An inner node template: the count range of its requirement, the form of the assignment, and its node count. */
interface Inner {
  readonly min: number;
  readonly more: number;
  readonly wants: "Server" | "Big" | undefined;
  readonly assigned: string | undefined;
  readonly count: number;
}

/** A generated test case: a client node with its servers, and a template that substitutes the client. */
interface Generated {
  readonly certain: number;
  /** For each relationship of the client, whether the target is a server of the derived "big" type. */
  readonly targets: readonly boolean[];
  readonly inner: readonly Inner[];
  readonly mappings: readonly { readonly count: string; readonly ends: readonly number[] }[];
}

const unassigned = Array.from({ length: 6 }, () => undefined);
const assignments = [...unassigned, "{}", "{}", "{ optional: true }", "{ optional: false }", "own"];
const pairs: fc.Arbitrary<Generated> = fc.record({
  certain: fc.nat(3),
  targets: fc.array(fc.constantFrom(true, true, false), { maxLength: 5 }),
  inner: fc.array(
    fc.record({
      min: fc.constantFrom(0, 0, 0, 1, 1, 2),
      more: fc.constantFrom(0, 1, 2, Infinity, Infinity),
      wants: fc.constantFrom(undefined, undefined, "Server" as const, "Big" as const),
      assigned: fc.constantFrom(...assignments),
      count: fc.constantFrom(1, 1, 1, 2, 0),
    }),
    { minLength: 1, maxLength: 3 },
  ),
  mappings: fc.array(
    fc.record({
      count: fc.constantFrom("", "", "", ", 2", ", UNBOUNDED"),
      ends: fc.array(fc.nat(3), { minLength: 1, maxLength: 2 }),
    }),
    { minLength: 1, maxLength: 3 },
  ),
}).map(({ certain, ...rest }) => ({ ...rest, certain: Math.min(certain, rest.targets.length) }));

const version = "tosca_definitions_version: tosca_2_0\n";

function typesOf({ certain, inner }: Generated): string {
  const requirement = (range: string, node?: string) =>
    `requirements: [ service: { capability: Service, relationship: ServedBy, count_range: ${range}${
      node ? `, node: ${node}` : ""
    } } ]`;
  return `${version}capability_types: { Service: {} }
relationship_types: { ServedBy: {} }
node_types:
  Server: { capabilities: { service: Service } }
  Big: { derived_from: Server }
  Client: { ${requirement(`[ ${certain}, UNBOUNDED ]`, "Server")} }
${
    inner.map(({ min, more, wants }, index) =>
      `  Inner${index}: { ${
        requirement(`[ ${min}, ${more === Infinity ? "UNBOUNDED" : min + more} ]`, wants)
      } }\n`
    ).join("")
  }`;
}

function outerOf({ targets }: Generated): string {
  const servers = targets.map((isBig, index) =>
    `    s${index}: { type: ${isBig ? "Big" : "Server"} }\n`
  );
  const assigned = targets.map((_, index) => `service: s${index}`);
  return `${version}imports: [ types.yaml ]
service_template:
  node_templates:
${servers.join("")}    client: { type: Client, directives: [ substitute ], requirements: [ ${
    assigned.join(", ")
  } ] }
`;
}

/** Renders the substituting template. A destination index past the inner templates means the selectable template. */
function innerOf({ inner, mappings }: Generated): string {
  const end = (at: number) => at < inner.length ? `[ i${at}, service ]` : "chosen";
  const written = mappings.map(({ count, ends }, index) => {
    const isLast = index === mappings.length - 1;
    const key = count && (isLast || count === ", 2") ? `[ service${count} ]` : "service";
    return `    - ${key}: [ ${ends.map(end).join(", ")} ]\n`;
  });
  return `${version}imports: [ types.yaml ]
service_template:
  substitution_mappings:
    node_type: Client
    requirements:${written.length > 0 ? `\n${written.join("")}` : " []\n"}  node_templates:
    own: { type: Big }
    other: { type: Big }
    chosen: { type: Server, directives: [ select ] }
${
    inner.map(({ assigned, count, min }, index) =>
      `    i${index}: { type: Inner${index}, count: ${count}${
        assigned && min < 2 ? `, requirements: [ service: ${assigned} ]` : ""
      } }\n`
    ).join("")
  }`;
}

const errorsOf = (problems: readonly Problem[]) =>
  problems.filter(({ severity }) => severity === "error");

Deno.test("compile() connects every target of a substituted node to an inner node, or reports why it cannot", async () => {
  let connected = 0;
  await fc.assert(
    fc.property(pairs, async (drawn) => {
      const texts = [["types.yaml", typesOf(drawn)], ["outer.yaml", outerOf(drawn)], [
        "inner.yaml",
        innerOf(drawn),
      ]] as const;
      const files = memoryFiles(new Map(texts));
      const substitutes = [{ files, entry: "inner.yaml" }];
      const request = { files, entry: "outer.yaml", profiles: [], substitutes };
      const { value, problems } = await compile(request);
      const details = `${texts.map(([, text]) => text).join("\n")}\n${
        problems.map(formatProblem).join("\n")
      }`;
      ok(problems.every(({ why, fix }) => why && fix), details);
      const alone = await validate({ files, entry: "inner.yaml", profiles: [] });
      const isValid = errorsOf(alone.problems).length === 0;
      if (!value) return checkErrors(drawn, isValid, errorsOf(problems), details);
      equal(isValid, true, details);
      connected += checkGraph(drawn, value, problems, details);
    }),
    { numRuns: 150 },
  );
  ok(connected > 30, `only ${connected} targets were connected`);
});

/**
 * Checks the errors. A valid substituting template can fail only on a target of the wrong type, because its mandatory
 * targets always exist.
 */
function checkErrors(
  { inner }: Generated,
  isValid: boolean,
  errors: readonly Problem[],
  details: string,
): void {
  ok(errors.length > 0, details);
  if (!isValid) return;
  ok(errors.every(({ code }) => code === "TOSCA_TARGET"), details);
  ok(inner.some(({ wants }) => wants === "Big"), details);
}

/** Checks the compiled graph and returns the number of targets that inner nodes are connected to. */
function checkGraph(
  { inner, targets, mappings }: Generated,
  clout: Clout,
  problems: readonly Problem[],
  details: string,
): number {
  const vertexes = [...flatten(clout).vertexes.values()];
  for (const { id, name, edges } of vertexes) {
    const of = inner[Number(/^client\.i(\d)$/.exec(name)?.[1])];
    if (!of) continue;
    ok(edges.length >= of.min && edges.length <= of.min + of.more, `${id}\n${details}`);
    const isSmall = edges.some(({ target }) => targets[Number(target.slice(1))] === false);
    ok(of.wants !== "Big" || !isSmall, `${id}\n${details}`);
  }
  const reached = new Set(
    vertexes.filter(({ id }) => id.startsWith("client.")).flatMap(({ edges }) =>
      edges.map(({ target }) => target)
    ),
  );
  const servers = targets.map((_, index) => `s${index}`);
  // A target mapped to a selectable template counts as mapped, although no inner node connects to it in this test.
  const isSelected = mappings.some(({ ends }) => ends.some((each) => each >= inner.length));
  const missing = servers.filter((each) => !reached.has(each));
  const named = problems.filter(({ code }) => code === "TOSCA_UNMAPPED").map(({ what }) =>
    servers.filter((each) => what.includes(`"${each}"`))
  );
  if (isSelected) ok(named.flat().every((each) => missing.includes(each)), details);
  else deepEqual(named, missing.length > 0 ? [missing] : [], details);
  return servers.length - missing.length;
}

/** A generated test case: a client whose capabilities other nodes use, and a template that substitutes the client. */
interface Used {
  /** For each capability of the client, its type and the inner node template and capability that it is mapped to. */
  readonly capabilities: readonly {
    readonly type: "Service" | "Fast";
    readonly end: readonly [template: number, capability: "plain" | "fast"] | undefined;
  }[];
  /** The node count of each inner node template. */
  readonly counts: readonly number[];
  /** For each user node, the index of the capability that it requires. */
  readonly users: readonly number[];
}

const uses: fc.Arbitrary<Used> = fc.record({
  capabilities: fc.array(
    fc.record({
      type: fc.constantFrom("Service" as const, "Service" as const, "Fast" as const),
      end: fc.option(
        fc.tuple(fc.nat(1), fc.constantFrom("plain" as const, "fast" as const, "fast" as const)),
        { nil: undefined },
      ),
    }),
    { minLength: 1, maxLength: 3 },
  ),
  counts: fc.array(fc.constantFrom(0, 1, 1, 2), { minLength: 2, maxLength: 2 }),
  users: fc.array(fc.nat(2), { maxLength: 4 }),
}).map(({ users, ...rest }) => ({
  ...rest,
  users: users.map((each) => each % rest.capabilities.length),
}));

function filesOf({ capabilities, counts, users }: Used): ReadonlyMap<string, string> {
  const types = `${version}capability_types: { Service: {}, Fast: { derived_from: Service } }
relationship_types: { ServedBy: {} }
node_types:
  Client: { capabilities: { ${capabilities.map(({ type }, at) => `c${at}: ${type}`).join(", ")} } }
  Inner: { capabilities: { plain: Service, fast: Fast } }
  User: { requirements: [ use: { capability: Service, relationship: ServedBy } ] }
`;
  const mapped = capabilities.flatMap(({ end }, at) =>
    end ? [`c${at}: [ i${end[0]}, ${end[1]} ]`] : []
  );
  const inner = counts.map((count, at) => `    i${at}: { type: Inner, count: ${count} }\n`);
  const outer = users.map((capability, at) =>
    `    u${at}: { type: User, requirements: [ use: { node: client, capability: c${capability} } ] }\n`
  );
  const head = `${version}imports: [ types.yaml ]\nservice_template:\n`;
  return new Map([
    ["types.yaml", types],
    [
      "outer.yaml",
      `${head}  node_templates:\n    client: { type: Client, directives: [ substitute ] }\n${
        outer.join("")
      }`,
    ],
    [
      "inner.yaml",
      `${head}  substitution_mappings: { node_type: Client, capabilities: { ${
        mapped.join(", ")
      } } }\n  node_templates:\n${inner.join("")}`,
    ],
  ]);
}

Deno.test("compile() redirects every relationship to a substituted node to the mapped capability, or reports why it cannot", async () => {
  let led = 0;
  await fc.assert(
    fc.property(uses, async (drawn) => {
      const texts = filesOf(drawn);
      const files = memoryFiles(texts);
      const substitutes = [{ files, entry: "inner.yaml" }];
      const { value, problems } = await compile({
        files,
        entry: "outer.yaml",
        profiles: [],
        substitutes,
      });
      const details = `${[...texts.values()].join("\n")}\n${
        problems.map(formatProblem).join("\n")
      }`;
      // The inner capability must have the outer capability's type or a derived type.
      const isWrong = drawn.capabilities.some(({ type, end }) =>
        type === "Fast" && end?.[1] === "plain"
      );
      equal(value === undefined, isWrong, details);
      if (!value) return ok(errorsOf(problems).every((each) => each.code === "TOSCA_SUBSTITUTION"));
      const { vertexes } = flatten(value);
      const unled: string[] = [];
      for (const [at, capability] of drawn.users.entries()) {
        const { end } = drawn.capabilities[capability];
        const count = end ? drawn.counts[end[0]] : 0;
        const [{ target }] = [...vertexes.values()].find(({ id }) => id === `u${at}`)!.edges;
        if (count === 0) unled.push(`u${at}`);
        else led++;
        const inside = `client.i${end?.[0]}${count > 1 ? "[0]" : ""}`;
        equal(target, count === 0 ? "client" : inside, details);
      }
      const named = problems.flatMap(({ code, what }) =>
        code === "TOSCA_UNMAPPED" ? what.match(/\bu\d/g) ?? [] : []
      );
      deepEqual(named.toSorted(), unled, details);
    }),
    { numRuns: 150 },
  );
  ok(led > 30, `only ${led} relationships were led on`);
});
