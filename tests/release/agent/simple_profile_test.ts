/** Tests orchestrator-neutral templates of the TOSCA Simple Profile 2.0 with a real agent. */
import { deepEqual, equal, match } from "node:assert/strict";
import { RealAgent } from "../../support/system/real_agent.ts";

const templates = new URL("../../lab/templates/simple/", import.meta.url);

/** An agent with copies of the templates, whose scripts log to a temporary file. */
class Fixture {
  constructor(readonly agent: RealAgent) {}

  get #log(): string {
    return `${this.agent.directory}/told`;
  }

  async prepare(): Promise<void> {
    for await (const { name } of Deno.readDir(templates)) {
      const text = await Deno.readTextFile(new URL(name, templates));
      await this.agent.write(`simple/${name}`, text.replaceAll("/var/log/simple", this.#log));
    }
  }

  async run(...args: string[]): Promise<{ readonly stdout: string; readonly stderr: string }> {
    const { code, stdout, stderr } = await this.agent.run(args);
    equal(code, 0, stderr);
    return { stdout, stderr };
  }

  deploy(template: string, ...args: string[]) {
    const path = `${this.agent.directory}/simple/${template}.yaml`;
    return this.run("service", "deploy", template.replace("_", "-"), path, ...args);
  }

  /** Returns the lines that were logged since the last call. */
  async takeLog(): Promise<string[]> {
    const text = await Deno.readTextFile(this.#log).catch(() => "");
    await Deno.remove(this.#log).catch(() => {});
    return text.split("\n").filter(Boolean);
  }
}

async function withFixture(work: (fixture: Fixture) => Promise<void>): Promise<void> {
  await RealAgent.withRunning(async (agent) => {
    const fixture = new Fixture(agent);
    await fixture.prepare();
    await work(fixture);
  });
}

Deno.test("a two-tier template's scripts run in dependency order on deploy, update and delete", () =>
  withFixture(async (fixture) => {
    const { stdout } = await fixture.deploy("two_tier");
    const [address] = /(?<=address: )\S+/.exec(stdout)!;
    const news = await fixture.takeLog();
    const at = (note: string) => news.indexOf(note);
    deepEqual([...news].sort(), [
      "apache create",
      "mysql create",
      "mysql start",
      "orders configure started",
      `shop configure ${address}`,
    ]);
    deepEqual(
      [at("mysql create"), at("mysql start"), at("orders configure started")].toSorted((a, b) =>
        a - b
      ),
      [at("mysql create"), at("mysql start"), at("orders configure started")],
    );
    equal(news.at(-1), `shop configure ${address}`);

    await fixture.deploy("two_tier", "-i", "stock=4");
    deepEqual(await fixture.takeLog(), ["shop stop", `shop configure ${address}`]);
    await fixture.run("service", "delete", "two-tier");
    deepEqual(await fixture.takeLog(), ["shop stop", "mysql stop", "mysql delete"]);
  }));

Deno.test("a Python script receives its artifacts and sets an attribute that another node reads", () =>
  withFixture(async (fixture) => {
    const { stdout } = await fixture.deploy("own_types");
    match(stdout, /url: http:\/\/\S+:8080/);
    const [url] = /http:\S+/.exec(stdout)!;
    deepEqual(await fixture.takeLog(), [
      "report install pages of the report 8080",
      `reader create ${url}`,
    ]);
    const changed = await fixture.deploy("own_types", "-i", "port=8090");
    match(changed.stdout, /url: http:\/\/\S+:8090/);
    deepEqual(await fixture.takeLog(), ["report install pages of the report 8090"]);
  }));

Deno.test("a relationship's scripts run after the target starts and before the source starts", () =>
  withFixture(async (fixture) => {
    await fixture.deploy("relations");
    deepEqual(await fixture.takeLog(), [
      "engine start",
      "data create",
      "link add_source reader",
      "link pre_configure_source",
      "client start",
    ]);
    await fixture.run("service", "delete", "relations");
    deepEqual(await fixture.takeLog(), ["link remove_source"]);
    await fixture.deploy("balanced");
    deepEqual(await fixture.takeLog(), ["one create", "one start", "balancer start tcp"]);
  }));

Deno.test("unsupported nodes and properties produce warnings with their line numbers", () =>
  withFixture(async (fixture) => {
    const { stderr } = await fixture.deploy("cloud");
    deepEqual(await fixture.takeLog(), ["agent create"]);
    const told = [...stderr.matchAll(/yaml:(\d+):\d+: \w+: PLAN_NOT_MADE[^]*?what: +(.*)/g)];
    deepEqual(told.map(([, line, what]) => `${line}: ${what}`), [
      '10: "disk_size" of node "server" will have no effect',
      '20: Node "disk" has no effect',
      '21: Node "lan" has no effect',
      '22: Node "card" has no effect',
    ]);
    const refused = await fixture.agent.run([
      ...["service", "deploy", "cloud", `${fixture.agent.directory}/simple/cloud.yaml`],
      ...["-i", "distribution=none"],
    ]);
    match(refused.stderr, /yaml:10:5: server-0: PLAN_REFUSED/);
    match(refused.stderr, /ode "server" wants the distribution "none", but the host has "/);
  }));
