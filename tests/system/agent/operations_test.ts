/** Scripts of nodes and relationships, run by a real agent. */
import { deepEqual, doesNotMatch, equal, match, notEqual } from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { StartedAgent } from "../../support/started_agent.ts";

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

  constructor(readonly agent: StartedAgent) {
    this.log = `${agent.directory}/told`;
  }

  /** Writes the template, and the scripts beside it. */
  async write(nodes: string, scripts: Readonly<Record<string, string>>): Promise<void> {
    this.#template = await this.agent.write("shop/shop.yaml", head + nodes);
    for (const [name, text] of Object.entries(scripts)) {
      await this.agent.write(`shop/${name}`, `#!/bin/sh\n${text}\n`);
    }
  }

  async run(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.agent.run(args);
    equal(code, 0, stderr);
    return stdout;
  }

  deploy(...args: string[]): Promise<string> {
    return this.run("service", "deploy", "shop", this.#template, "-i", `log=${this.log}`, ...args);
  }

  /** Returns what was written since the last look. */
  async news(): Promise<string[]> {
    const text = await Deno.readTextFile(this.log).catch(() => "");
    await Deno.remove(this.log).catch(() => {});
    return text.split("\n").filter(Boolean);
  }

  async last(): Promise<string | undefined> {
    const text = await Deno.readTextFile(this.log).catch(() => "");
    return text.trimEnd().split("\n").at(-1);
  }
}

async function withStory(work: (story: Story) => Promise<void>): Promise<void> {
  const agent = await StartedAgent.prepare();
  try {
    await agent.start();
    await work(new Story(agent));
  } finally {
    await agent.close();
  }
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
  "create.sh": 'echo create >>"$LOG"; [ ! -e "$LOG.slow" ] || sleep 4\n' +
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
    equal(await story.run("service", "exec", "shop", "reader-0", "--", "printenv", "ID"), "7\n");
    await story.deploy("-i", "size=2");
    deepEqual(await story.news(), ["configure 2 of 7"]);
    await Deno.writeTextFile(`${story.log}.bad`, "");
    const refused = await story.agent.run(["service", "delete", "shop", "--timeout", "5s"]);
    notEqual(refused.code, 0);
    match(await story.run("why", "shop"), /somebody is there/);
    await Deno.remove(`${story.log}.bad`);
    doesNotMatch(await story.run("service", "delete", "shop"), /set aside/);
    deepEqual(await story.news(), ["delete 7"]);
  }));

Deno.test("a script goes on while its agent is killed, and does not run again", () =>
  withStory(async (story) => {
    await story.write(tables, scripts);
    await Deno.writeTextFile(`${story.log}.slow`, "");
    const deploying = story.deploy("--timeout", "2s").catch(() => {});
    await eventually(async () => await story.last() === "create");
    await story.agent.stop("SIGKILL");
    await deploying;
    await story.agent.start();
    await eventually(async () => await story.last() === "configure 1 of 7", 60_000);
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
    deepEqual(await story.news(), ["configure 1", "runs"]);
    await story.deploy("-i", "size=2");
    deepEqual(await story.news(), ["configure 2", "runs"]);
    await story.run("service", "stop", "shop");
    deepEqual(await story.news(), ["stop"]);
    await story.run("service", "start", "shop");
    deepEqual(await story.news(), ["configure 2", "runs"]);
    await story.run("service", "delete", "shop");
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
    deepEqual(await story.news(), ["grant web-0", "use db-0", "runs"]);
    await story.run("service", "delete", "shop");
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
