/** Tests on-demand operations and workflows with a real agent. */
import { deepEqual, equal, match, notEqual } from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
interface_types:
  Admin: { operations: { backup: {}, check: {} } }
node_types:
  Database:
    derived_from: Software
    attributes: { size: { type: integer }, state: { type: string } }
    interfaces: { admin: { type: Admin } }
service_template:
  inputs: { log: { type: string } }
  node_templates:
    db:
      type: Database
      count: 2
      interfaces:
        admin:
          inputs: { LOG: { $get_input: log } }
          operations:
            backup:
              implementation: { primary: { type: Script, file: backup.sh } }
              inputs: { TO: /srv }
              outputs: { size: [ SELF, size ] }
            check:
              implementation: { primary: { type: Script, file: check.sh } }
              inputs: { SIZE: { $get_attribute: [ SELF, size ] } }
  outputs:
    size: { value: { $get_attribute: [ db, 1, size ] } }
  workflows:
    safe:
      inputs: { to: { type: string }, limit: { type: integer, default: 1 } }
      steps:
        save:
          target: db
          filter: [ { $less_than: [ $node_index, { $get_input: limit } ] } ]
          activities:
          - call_operation: { operation: admin.backup, inputs: { TO: { $get_input: to } } }
          - set_state: saved
          on_success: check
          on_failure: clean
        check:
          target: db
          filter: [ { $equal: [ { $get_attribute: [ SELF, size ] }, 12 ] } ]
          activities: [ { call_operation: admin.check } ]
        clean: { target: db, activities: [ { set_state: broken } ] }
`;

const scripts = {
  "backup.sh": '[ ! -e "$LOG.bad" ] || { echo "no room" >&2; exit 1; }\n' +
    'echo "backup to $TO" >>"$LOG"; echo size=12 >>"$KHUTULUN_OUTPUTS"\n' +
    'while [ -e "$LOG.hold" ]; do sleep 0.05; done; echo saved >>"$LOG"',
  "check.sh": 'echo "check $SIZE" >>"$LOG"',
};

class Fixture {
  readonly log: string;

  constructor(readonly agent: RealAgent) {
    this.log = `${agent.directory}/told`;
  }

  async deploy(text = template): Promise<void> {
    const path = await this.agent.write("shop/shop.yaml", text);
    for (const [name, script] of Object.entries(scripts)) {
      await this.agent.write(`shop/${name}`, `#!/bin/sh\n${script}\n`);
    }
    await this.agent.must("service", "deploy", "shop", path, "-i", `log=${this.log}`);
  }

  /** Returns the lines that were logged since the last call, sorted. */
  async takeLog(): Promise<string[]> {
    const text = await Deno.readTextFile(this.log).catch(() => "");
    await Deno.remove(this.log).catch(() => {});
    return text.split("\n").filter(Boolean).sort();
  }

  async attributes(id: string): Promise<Record<string, unknown>> {
    const all = JSON.parse(await this.agent.must("instance", "list", "shop", "-o", "json"));
    return all.find((each: { id: string }) => each.id === id).attributes;
  }
}

async function withFixture(work: (fixture: Fixture) => Promise<void>): Promise<void> {
  await RealAgent.withRunning(async (agent) => {
    await work(new Fixture(agent));
  });
}

Deno.test("an operation runs once on the requested instances, and its outputs become attributes", () =>
  withFixture(async (fixture) => {
    await fixture.deploy();
    deepEqual(await fixture.takeLog(), [], "a deploy runs no on-demand operation");
    const told = await fixture.agent.must(
      "service",
      "run",
      "shop",
      "admin.backup",
      "db-1",
      "-i",
      "TO=/mnt",
    );
    match(told, /^"admin.backup" of "shop" is done \(run \w+\)\n {2}db-1 size: 12\n$/);
    deepEqual(await fixture.takeLog(), ["backup to /mnt", "saved"]);
    await eventually(async () => (await fixture.attributes("db-1")).size === 12);
    equal(await fixture.agent.must("service", "output", "shop", "size"), "12\n");
    await fixture.agent.must("service", "run", "shop", "admin.backup");
    deepEqual(await fixture.takeLog(), ["backup to /srv", "backup to /srv", "saved", "saved"]);
    const runs = JSON.parse(await fixture.agent.must("service", "runs", "shop", "-o", "json"));
    deepEqual(
      runs.map((each: { name: string; state: string }) => `${each.name} ${each.state}`),
      ["admin.backup done", "admin.backup done"],
    );
  }));

const tables = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
node_types:
  Tables: { derived_from: Software, attributes: { number: { type: integer } } }
service_template:
  inputs: { log: { type: string } }
  node_templates:
    tables:
      type: Tables
      interfaces:
        standard:
          inputs: { LOG: { $get_input: log } }
          operations:
            create:
              implementation: { primary: { type: Script, file: backup.sh } }
              inputs: { TO: /srv }
              outputs: { size: [ SELF, number ] }
    reader:
      type: Process
      properties:
        command: [ sleep, infinity ]
        environment: { N: { $text: [ { $get_attribute: [ tables, number ] } ] } }
`;

Deno.test("the outputs of a deploy-time script become attributes that other nodes can read", () =>
  withFixture(async (fixture) => {
    await fixture.deploy(tables);
    equal(
      await fixture.agent.must("service", "exec", "shop", "reader-0", "--", "printenv", "N"),
      "12\n",
    );
  }));

Deno.test("workflow steps run in order, and a failed step continues with its on_failure step", () =>
  withFixture(async (fixture) => {
    await fixture.deploy();
    await fixture.agent.must("service", "run", "shop", "admin.backup");
    await fixture.takeLog();
    await fixture.agent.must("service", "run", "shop", "safe", "-i", "to=/one");
    deepEqual(await fixture.takeLog(), ["backup to /one", "check 12", "check 12", "saved"]);
    await eventually(async () => (await fixture.attributes("db-0")).state === "saved");
    equal((await fixture.attributes("db-1")).state, undefined, "the step's filter excludes db-1");
    await Deno.writeTextFile(`${fixture.log}.bad`, "");
    await fixture.agent.must("service", "run", "shop", "safe", "-i", "to=/one", "-i", "limit=2");
    await eventually(async () => (await fixture.attributes("db-1")).state === "broken");
    const failed = await fixture.agent.run(["service", "run", "shop", "admin.backup", "db-0"]);
    equal(failed.code, 1);
    match(
      failed.stderr,
      /"admin.backup" failed for db-0[^]*"backup.sh" ended with exit code 1: no room/,
    );
  }));

Deno.test("an invalid run request is refused with an explanation, and runs no script", () =>
  withFixture(async (fixture) => {
    await fixture.deploy();
    const refused = async (...args: string[]) => {
      const { code, stderr } = await fixture.agent.run(["service", "run", "shop", ...args]);
      notEqual(code, 0);
      return stderr;
    };
    match(await refused("admin.bakup"), /Did you mean "admin.backup"\?/);
    match(await refused("admin.backup", "db-7"), /There is no instance "db-7"/);
    match(await refused("safe"), /without its input "to"/);
    match(await refused("safe", "-i", "to=a", "-i", "limit=x"), /must be of the type "integer"/);
    match(await refused("safe", "db-0", "-i", "to=a"), /Leave the instances out/);
    match(await refused("safe", "--parallel", "1", "-i", "to=a"), /Leave out --parallel/);
    const plan = await fixture.agent.must("service", "run", "shop", "admin.backup", "--dry-run");
    match(plan, /db-0 .*admin\.backup .*waiting/);
    deepEqual(await fixture.takeLog(), []);
  }));

Deno.test("an operation's script runs exactly once if the agent is killed while it runs", () =>
  withFixture(async (fixture) => {
    await fixture.deploy();
    await Deno.writeTextFile(`${fixture.log}.hold`, "");
    await fixture.agent.must("service", "run", "shop", "admin.backup", "db-0", "--no-wait");
    await eventually(async () =>
      /backup/.test(await Deno.readTextFile(fixture.log).catch(() => ""))
    );
    await fixture.agent.stop("SIGKILL");
    await fixture.agent.start();
    await Deno.remove(`${fixture.log}.hold`);
    await eventually(async () => {
      const [run] = JSON.parse(await fixture.agent.must("service", "runs", "shop", "-o", "json"));
      return run.state === "done";
    });
    deepEqual(await fixture.takeLog(), ["backup to /srv", "saved"]);
  }));
