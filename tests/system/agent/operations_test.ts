/** Scripts of nodes and relationships, run by a real agent. */
import { deepEqual, doesNotMatch, equal, notEqual } from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { RealAgent } from "../../support/real_agent.ts";

const head = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
  inputs: { size: { type: integer, default: 1 }, log: { type: string } }
  node_templates:
`;

/** A template whose scripts write what they are to a log. */
class Story {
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

  /** Returns what was written since the last look. */
  async news(): Promise<string[]> {
    const text = await Deno.readTextFile(this.log).catch(() => "");
    await Deno.remove(this.log).catch(() => {});
    return text.split("\n").filter(Boolean);
  }

  /** Like `news()`, after a process has written "runs". A process can be ready before its first command has run. */
  async newsOnceRunning(): Promise<string[]> {
    await eventually(async () => await this.last() === "runs");
    return await this.news();
  }

  async last(): Promise<string | undefined> {
    const text = await Deno.readTextFile(this.log).catch(() => "");
    return text.trimEnd().split("\n").at(-1);
  }
}

async function withStory(work: (story: Story) => Promise<void>): Promise<void> {
  await RealAgent.withRunning(async (agent) => {
    await work(new Story(agent));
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

Deno.test("scripts run once, again after a change, and when their node goes", () =>
  withStory(async (story) => {
    await story.write(tables, scripts);
    await story.deploy();
    deepEqual(await story.news(), ["create", "created", "configure 1 of 7"]);
    equal(
      await story.agent.must("service", "exec", "shop", "reader-0", "--", "printenv", "ID"),
      "7\n",
    );
    await story.deploy("-i", "size=2");
    deepEqual(await story.news(), ["configure 2 of 7"]);
    await Deno.writeTextFile(`${story.log}.bad`, "");
    const refused = await story.agent.run(["service", "delete", "shop", "--timeout", "1s"]);
    notEqual(refused.code, 0);
    await eventually(async () => /somebody is there/.test(await story.agent.must("why", "shop")));
    await Deno.remove(`${story.log}.bad`);
    doesNotMatch(await story.agent.must("service", "delete", "shop"), /set aside/);
    deepEqual(await story.news(), ["delete 7"]);
  }));

Deno.test("a script goes on while its agent is killed, and does not run again", () =>
  withStory(async (story) => {
    await story.write(tables, scripts);
    await Deno.writeTextFile(`${story.log}.hold`, "");
    await story.deploy("--no-wait");
    await eventually(async () => await story.last() === "create");
    await story.agent.stop("SIGKILL");
    await story.agent.start();
    await Deno.remove(`${story.log}.hold`);
    await eventually(async () => await story.last() === "configure 1 of 7");
    deepEqual(await story.news(), ["create", "created", "configure 1 of 7"]);
  }));

Deno.test("scripts of a process run before its start, and after its stop", () =>
  withStory(async (story) => {
    await story.write(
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
    await story.deploy();
    deepEqual(await story.newsOnceRunning(), ["configure 1", "runs"]);
    await story.deploy("-i", "size=2");
    deepEqual(await story.newsOnceRunning(), ["configure 2", "runs"]);
    await story.agent.must("service", "stop", "shop");
    deepEqual(await story.news(), ["stop"]);
    await story.agent.must("service", "start", "shop");
    deepEqual(await story.newsOnceRunning(), ["configure 2", "runs"]);
    await story.agent.must("service", "delete", "shop");
    deepEqual(await story.news(), ["stop"]);
  }));

Deno.test("scripts of a relationship run when its target is ready, and when its source has stopped", () =>
  withStory(async (story) => {
    await story.write(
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
    await story.deploy();
    deepEqual(await story.newsOnceRunning(), ["grant web-0", "use db-0", "runs"]);
    await story.agent.must("service", "delete", "shop");
    deepEqual(await story.news(), ["revoke web-0"]);
  }));

Deno.test("what scripts of a relationship have done is undone when the template has it no more", () =>
  withStory(async (story) => {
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
      await story.write(nodes(text), scripts);
      await story.deploy();
      return await story.news();
    };
    deepEqual(await deploy(web(dependency)), ["grant", "use"]);
    deepEqual((await deploy(web(""))).sort(), ["leave", "revoke"]);
    deepEqual(await deploy(web(dependency)), ["grant", "use"]);
    const [first, ...others] = await deploy("");
    deepEqual([first, others.sort()], ["ends", ["leave", "revoke"]]);
  }));
