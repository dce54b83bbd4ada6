/**
 * Compatibility test: the output of "-o json" keeps every field of the released commits, with the same type. New fields
 * are allowed.
 *
 * `tests/golden/json_fields.txt` lists the fields of both released commits, recorded in a checkout of each with
 * UPDATE_GOLDEN=1. Fields whose presence depends on timing, such as a host's load, are left out. Never regenerate the
 * file from an unreleased commit.
 */
import assert from "node:assert/strict";
import { RealAgent } from "../../support/system/real_agent.ts";

const root = new URL("../../../", import.meta.url).pathname;
const golden = `${root}tests/golden/json_fields.txt`;
const example = `${root}examples/hello-world`;

/** Maps whose keys are chosen by users, types or hosts, and are therefore not compared. */
const openMaps: ReadonlySet<string> = new Set([
  "attributes",
  "artifacts",
  "capabilities",
  "facts",
  "files",
  "inputs",
  "interfaces",
  "labels",
  "metadata",
  "outputs",
  "properties",
  "requirements",
  "types",
  "vertexes",
]);

/** The commands run in this order, on one cluster. */
const commands: readonly (readonly string[])[] = [
  ["version"],
  ["service", "plan", "hello", example],
  ["service", "deploy", "hello", example],
  ["service", "list"],
  ["service", "show", "hello"],
  ["service", "output", "hello"],
  ["service", "history", "hello"],
  ["service", "update", "hello", "--input", "greeting=Good morning"],
  ["service", "restart", "hello", "web-0"],
  ["service", "rollback", "hello", "--dry-run"],
  ["instance", "list"],
  ["connection", "list"],
  ["cluster", "status"],
  ["cluster", "token", "create"],
  ["cluster", "token", "list"],
  ["host", "list"],
  ["host", "show", "HOST"],
  ["host", "label", "HOST", "rack=1"],
  ["host", "cordon", "HOST"],
  ["host", "uncordon", "HOST"],
  ["namespace", "list"],
  ["event", "list"],
  ["why", "web-0"],
  ["doctor"],
  ["audit"],
  ["secret", "list"],
  ["template", "register", example, "--name", "kept"],
  ["template", "list"],
  ["template", "show", "kept"],
  ["profile", "list"],
  ["plugin", "list"],
  ["plugin", "show", "tcp"],
  ["tosca", "validate", example],
  ["service", "scale", "hello", "web=1"],
  ["service", "delete", "hello"],
];

Deno.test("the JSON output of every command keeps all fields of the released commits", async () => {
  const found: string[] = [];
  await RealAgent.with(async (agent) => {
    await agent.start(["--name", "test"]);
    const [{ id: host }] = await agent.ask("host", "list");
    for (const words of commands) {
      const asked = words.map((word) => word === "HOST" ? host : word);
      const { code, stdout, stderr } = await agent.run([...asked, "-o", "json"]);
      const name = words.join(" ").replaceAll(root, "");
      assert.equal(code, 0, `${name}: ${stderr}`);
      for (const line of fieldsOf(JSON.parse(stdout))) found.push(`${name}: ${line}`);
    }
  });
  if (Deno.env.has("UPDATE_GOLDEN")) await Deno.writeTextFile(golden, `${found.join("\n")}\n`);
  const wanted = (await Deno.readTextFile(golden)).trimEnd().split("\n");
  assert.deepEqual(wanted.filter((line) => !found.includes(line)), []);
});

/** Returns each field's path and type, such as `[].ref.namespace string`. */
function fieldsOf(value: unknown): Set<string> {
  const found = new Set<string>();
  const visit = (each: unknown, path: string, key: string) => {
    if (Array.isArray(each)) {
      found.add(`${path} list`);
      for (const item of each) visit(item, `${path}[]`, "");
    } else if (typeof each === "object" && each !== null) {
      found.add(`${path} map`);
      if (openMaps.has(key)) return;
      for (const [name, item] of Object.entries(each)) visit(item, `${path}.${name}`, name);
    } else found.add(`${path} ${each === null ? "null" : typeof each}`);
  };
  visit(value, "", "");
  return found;
}
