import assert from "node:assert/strict";
import { fakeAgent, serveInMemory } from "../../../../tests/support/fake_agent.ts";
import {
  type FakeCliOptions,
  runInMemory,
} from "../../../../tests/support/cli/fake_environment.ts";

async function run(line: string, world: FakeCliOptions = {}) {
  const agent = fakeAgent();
  const connection = serveInMemory(agent);
  return { agent, ...await runInMemory(line.split(" "), { connection, ...world }) };
}

Deno.test("type list shows node types by default, filters by --kind, and supports every output format", async () => {
  const { stdout, agent } = await run("type list");
  assert.deepEqual(agent.calls, [["packages.types", { kind: "node" }]]);
  assert.match(
    stdout,
    /^TYPE .*\nProcess +org\.khutulun:1\.0 .* A bare process on a host: a unit of its own\n$/,
  );
  assert.equal((await run("type list -o name")).stdout, "org.khutulun:1.0::Process\n");
  assert.equal(JSON.parse((await run("type list -o json")).stdout)[0].name, "Process");
  assert.deepEqual((await run("type list --kind policy")).agent.calls, [["packages.types", {
    kind: "policy",
  }]]);
  assert.equal((await run("type list --kind nodes")).code, 2);
});

Deno.test("type show prints a type's full definition with an example", async () => {
  const { stdout } = await run("type show Process");
  assert.equal(
    stdout,
    `Process, a node type

A bare process on a host: a unit of its own. It is not a container.

  profile       org.khutulun:1.0
  derives from  org.khutulun:1.0::Root

Properties
  command  list of string, required, length at least 1. What to run, word by word
  restart  string, default always

Attributes
  pid  integer

Capabilities
  feature  Feature

Requirements
  port  Port, by Reserves, any number

Operations
  life.start  Life

Example
  tosca_definitions_version: tosca_2_0
  imports:
    - profile: org.khutulun:1.1
  service_template:
    node_templates:
      http: { type: Port, properties: { port: 8080 } }
      web:
        type: Process
        properties:
          command: [python3, -m, http.server, "8080"]
          user: www-data
        requirements:
          - port: http
`,
  );
  assert.equal(JSON.parse((await run("type show Process -o json")).stdout).properties.length, 2);
  const narrow = await run("type show Process", {
    isTerminal: true,
    env: { COLUMNS: "60", NO_COLOR: "1" },
  });
  assert.match(
    narrow.stdout,
    /\n {2}command {2}list of string, required, length at least 1\. What\n {11}to run/,
  );
});
