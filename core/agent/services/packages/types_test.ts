import assert from "node:assert/strict";
import type { ProblemError } from "../../../base/mod.ts";
import type { ProfileFiles } from "./language.ts";
import { toscaLanguage } from "./tosca_language.ts";
import { listTypes, showType } from "./types.ts";

function profile(name: string, text: string): ProfileFiles {
  const bytes = new TextEncoder().encode(
    `tosca_definitions_version: tosca_2_0\nprofile: ${name}\n${text}`,
  );
  return { package: name, files: new Map([["profile.yaml", { bytes, executable: false }]]) };
}

const registered = [
  profile("org.acme:1.0", "node_types: { Lamp: {}, Power: {} }\ncapability_types: { Power: {} }"),
  profile("org.acme:2.0", "node_types: { Lamp: {} }\npolicy_types: { Dim: {} }"),
  profile("org.oasis-open.simple:2.0", "node_types: { Power: {}, Compute: {} }"),
];
const context = {
  language: toscaLanguage(),
  profiles: { of: () => Promise.resolve(registered) },
} as unknown as Parameters<typeof showType>[0];

async function refused(name: string, filter: Parameters<typeof showType>[2] = {}) {
  const error = await showType(context, name, filter).then(() => undefined, (error) => error);
  return (error as ProblemError | undefined)?.problem;
}

Deno.test("listTypes() lists the types of all registered versions of a profile", async () => {
  const names = (await listTypes(context, { kind: "node" })).map((each) =>
    `${each.profile} ${each.name}`
  );
  assert.deepEqual(names, [
    "org.acme:1.0 Lamp",
    "org.acme:1.0 Power",
    "org.acme:2.0 Lamp",
    "org.oasis-open.simple:2.0 Power",
    "org.oasis-open.simple:2.0 Compute",
  ]);
});

Deno.test("showType() prefers a node type over other kinds of the same name", async () => {
  assert.equal((await showType(context, "Power", {})).kind, "node");
  assert.equal((await showType(context, "Power", {})).profile, "org.acme:1.0");
  assert.equal((await showType(context, "Power", { kind: "capability" })).kind, "capability");
  assert.equal((await showType(context, "Dim", {})).kind, "policy");
  assert.equal((await showType(context, "Compute", {})).profile, "org.oasis-open.simple:2.0");
  assert.equal((await showType(context, "org.acme:2.0::Lamp", {})).profile, "org.acme:2.0");
});

Deno.test("showType() suggests the full name for an ambiguous type, and a similar name for an unknown type", async () => {
  const several = await refused("Lamp");
  assert.equal(several?.code, "AGENT_NAME_AMBIGUOUS");
  assert.match(several?.fix ?? "", /type show org\.acme:1\.0::Lamp$/);
  const unknown = await refused("Lmap");
  assert.equal(unknown?.code, "AGENT_TYPE_UNKNOWN");
  assert.match(unknown?.fix ?? "", /"Lamp"/);
  assert.match((await refused("Dim", { kind: "node" }))?.why ?? "", /"Dim" is a policy type/);
});
