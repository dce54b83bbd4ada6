/** Tests the lifecycle scripts of nodes and relationships with a real agent. */
import { deepEqual, doesNotMatch, equal, notEqual } from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

const head = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
  inputs: { size: { type: integer, default: 1 }, log: { type: string } }
  node_templates:
`;

/** A test service whose scripts append their names to a log. */
class Fixture {
  readonly log: string;
  #template = "";

  constructor(readonly agent: RealAgent) {
    this.log = `${agent.directory}/told`;
  }

  /** Writes the template, and the scripts beside it. */
  async write(nodes: string, scripts: Readonly<Record<string, string>>): Promise<void> {
    this.#template = await this.agent.write("shop/shop.yaml", head + nodes);
    for (const [name, text] of Object.entries(scripts)) {
      await this.agent.write(`shop/${name}`, `#!/bin/sh\n${text}\n`);
    }
  }

  deploy(...args: string[]): Promise<string> {
    return this.agent.must(
      "service",
      "deploy",
      "shop",
      this.#template,
      "-i",
      `log=${this.log}`,
      ...args,
    );
  }

  /** Returns the lines that were logged since the last call. */
  async takeLog(): Promise<string[]> {
    const text = await Deno.readTextFile(this.log).catch(() => "");
    await Deno.remove(this.log).catch(() => {});
    return text.split("\n").filter(Boolean);
  }

  /** Like `takeLog()`, after a process has written "runs". A process can be ready before its first command has run. */
  async takeLogOnceRunning(): Promise<string[]> {
    await eventually(async () => await this.last() === "runs");
    return await this.takeLog();
  }

  async last(): Promise<string | undefined> {
    const text = await Deno.readTextFile(this.log).catch(() => "");
    return text.trimEnd().split("\n").at(-1);
  }
}

async function withFixture(work: (fixture: Fixture) => Promise<void>): Promise<void> {
  await RealAgent.withRunning(async (agent) => {
    await work(new Fixture(agent));
  });
}

const tables = `
    tables:
      type: Software
      interfaces:
        standard:
          inputs: { LOG: { $get_input: log } }
          operations:
            create: { primary: { type: Script, file: create.sh } }
            configure:
              implementation: { primary: { type: Script, file: configure.sh } }
              inputs: { SIZE: { $get_input: size } }
            delete: { primary: { type: Script, file: delete.sh } }
    reader:
      type: Process
      properties:
        command: [ sleep, infinity ]
        environment: { ID: { $get_attribute: [ tables, outputs, id ] } }
      requirements: [ { dependency: tables } ]
`;

const scripts = {
  "create.sh": 'echo create >>"$LOG"; while [ -e "$LOG.hold" ]; do sleep 0.05; done\n' +
    'echo id=7 >>"$KHUTULUN_OUTPUTS"; echo created >>"$LOG"',
  "configure.sh": 'echo "configure $SIZE of $id" >>"$LOG"',
  "delete.sh": '[ ! -e "$LOG.bad" ] || { echo "somebody is there" >&2; exit 1; }\n' +
    'echo "delete $id" >>"$LOG"',
};

Deno.test("create runs once, configure runs again after an input changes, and delete runs when the node is removed", () =>
  withFixture(async (fixture) => {
    await fixture.write(tables, scripts);
    await fixture.deploy();
    deepEqual(await fixture.takeLog(), ["create", "created", "configure 1 of 7"]);
    equal(
      await fixture.agent.must("service", "exec", "shop", "reader-0", "--", "printenv", "ID"),
      "7\n",
    );
    await fixture.deploy("-i", "size=2");
    deepEqual(await fixture.takeLog(), ["configure 2 of 7"]);
    await Deno.writeTextFile(`${fixture.log}.bad`, "");
    const refused = await fixture.agent.run(["service", "delete", "shop", "--timeout", "1s"]);
    notEqual(refused.code, 0);
    await eventually(async () => /somebody is there/.test(await fixture.agent.must("why", "shop")));
    await Deno.remove(`${fixture.log}.bad`);
    // The agent retries the deletion by itself, so a second command could find no service.
    await eventually(async () => await fixture.agent.must("service", "list", "-o", "name") === "");
    doesNotMatch(await fixture.agent.must("data", "list"), /set aside until/);
    deepEqual(await fixture.takeLog(), ["delete 7"]);
  }));

Deno.test("a running script survives a kill of the agent and does not run again", () =>
  withFixture(async (fixture) => {
    await fixture.write(tables, scripts);
    await Deno.writeTextFile(`${fixture.log}.hold`, "");
    await fixture.deploy("--no-wait");
    await eventually(async () => await fixture.last() === "create");
    await fixture.agent.stop("SIGKILL");
    await fixture.agent.start();
    await Deno.remove(`${fixture.log}.hold`);
    await eventually(async () => await fixture.last() === "configure 1 of 7");
    deepEqual(await fixture.takeLog(), ["create", "created", "configure 1 of 7"]);
  }));

Deno.test("a process's configure script runs before each start, and its stop script when it is stopped", () =>
  withFixture(async (fixture) => {
    await fixture.write(
      `
    web:
      type: Process
      properties:
        command: [ sh, -c, 'echo runs >>"$0"; exec sleep infinity', { $get_input: log } ]
      interfaces:
        standard:
          inputs: { LOG: { $get_input: log } }
          operations:
            configure:
              implementation: { primary: { type: Script, file: configure.sh } }
              inputs: { SIZE: { $get_input: size } }
            stop: { primary: { type: Script, file: stop.sh } }
`,
      {
        "configure.sh": 'echo "configure $SIZE" >>"$LOG"',
        "stop.sh": 'echo stop >>"$LOG"',
      },
    );
    await fixture.deploy();
    deepEqual(await fixture.takeLogOnceRunning(), ["configure 1", "runs"]);
    await fixture.deploy("-i", "size=2");
    deepEqual(await fixture.takeLogOnceRunning(), ["configure 2", "runs"]);
    await fixture.agent.must("service", "stop", "shop");
    deepEqual(await fixture.takeLog(), ["stop"]);
    await fixture.agent.must("service", "start", "shop");
    deepEqual(await fixture.takeLogOnceRunning(), ["configure 2", "runs"]);
    await fixture.agent.must("service", "delete", "shop");
    deepEqual(await fixture.takeLog(), ["stop"]);
  }));

Deno.test("a relationship's add scripts run before the source starts, and its remove script on delete", () =>
  withFixture(async (fixture) => {
    await fixture.write(
      `
    db: { type: Process, properties: { command: [ sleep, infinity ] } }
    web:
      type: Process
      properties:
        command: [ sh, -c, 'echo runs >>"$0"; exec sleep infinity', { $get_input: log } ]
      requirements:
      - dependency:
          node: db
          relationship:
            type: Dependency
            interfaces:
              configure:
                inputs: { LOG: { $get_input: log } }
                operations:
                  add_target: { primary: { type: Script, file: use.sh } }
                  add_source: { primary: { type: Script, file: grant.sh } }
                  remove_source: { primary: { type: Script, file: revoke.sh } }
`,
      {
        "use.sh": 'echo "use $TARGET" >>"$LOG"',
        "grant.sh": '[ -n "$SOURCE_ADDRESS" ] && echo "grant $SOURCE" >>"$LOG"',
        "revoke.sh": 'echo "revoke $SOURCE" >>"$LOG"',
      },
    );
    await fixture.deploy();
    deepEqual(await fixture.takeLogOnceRunning(), ["grant web-0", "use db-0", "runs"]);
    await fixture.agent.must("service", "delete", "shop");
    deepEqual(await fixture.takeLog(), ["revoke web-0"]);
  }));

Deno.test("removing a relationship from the template runs its remove scripts", () =>
  withFixture(async (fixture) => {
    const nodes = (web: string) => `
    db: { type: Process, properties: { command: [ sleep, infinity ] } }
${web}`;
    const web = (requirements: string) => `
    web:
      type: Process
      properties:
        command:
        - sh
        - -c
        - 'trap "echo ends >>$0; exit" TERM; while :; do sleep 0.1; done'
        - { $get_input: log }
${requirements}`;
    const dependency = `
      requirements:
      - dependency:
          node: db
          relationship:
            type: Dependency
            interfaces:
              configure:
                inputs: { LOG: { $get_input: log } }
                operations:
                  add_target: { primary: { type: Script, file: use.sh } }
                  remove_target: { primary: { type: Script, file: leave.sh } }
                  add_source: { primary: { type: Script, file: grant.sh } }
                  remove_source: { primary: { type: Script, file: revoke.sh } }
`;
    const scripts = Object.fromEntries(
      ["use", "leave", "grant", "revoke"].map((each) => [`${each}.sh`, `echo ${each} >>"$LOG"`]),
    );
    const deploy = async (text: string) => {
      await fixture.write(nodes(text), scripts);
      await fixture.deploy();
      return await fixture.takeLog();
    };
    deepEqual(await deploy(web(dependency)), ["grant", "use"]);
    deepEqual((await deploy(web(""))).sort(), ["leave", "revoke"]);
    deepEqual(await deploy(web(dependency)), ["grant", "use"]);
    const [first, ...others] = await deploy("");
    deepEqual([first, others.sort()], ["ends", ["leave", "revoke"]]);
  }));
