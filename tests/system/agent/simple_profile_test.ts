/** Templates of the community's Simple Profile 2.0, as they are written for any orchestrator, run by a real agent. */
import { deepEqual, equal, match } from "node:assert/strict";
import { RealAgent } from "../../support/real_agent.ts";

const templates = new URL("../../lab/templates/simple/", import.meta.url);

/** A host with these templates, whose scripts note what they are told in a file of the test. */
class Story {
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

  /** Returns what was noted since the last look. */
  async news(): Promise<string[]> {
    const text = await Deno.readTextFile(this.#log).catch(() => "");
    await Deno.remove(this.#log).catch(() => {});
    return text.split("\n").filter(Boolean);
  }
}

async function withStory(work: (story: Story) => Promise<void>): Promise<void> {
  await RealAgent.withRunning(async (agent) => {
    const story = new Story(agent);
    await story.prepare();
    await work(story);
  });
}

Deno.test("a shop and its database are set up in their order, changed, and taken away", () =>
  withStory(async (story) => {
    const { stdout } = await story.deploy("two_tier");
    const [address] = /(?<=address: )\S+/.exec(stdout)!;
    const news = await story.news();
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

    await story.deploy("two_tier", "-i", "stock=4");
    deepEqual(await story.news(), ["shop stop", `shop configure ${address}`]);
    await story.run("service", "delete", "two-tier");
    deepEqual(await story.news(), ["shop stop", "mysql stop", "mysql delete"]);
  }));

Deno.test("a script in Python gets its files, and sets an attribute that others read", () =>
  withStory(async (story) => {
    const { stdout } = await story.deploy("own_types");
    match(stdout, /url: http:\/\/\S+:8080/);
    const [url] = /http:\S+/.exec(stdout)!;
    deepEqual(await story.news(), [
      "report install pages of the report 8080",
      `reader create ${url}`,
    ]);
    const changed = await story.deploy("own_types", "-i", "port=8090");
    match(changed.stdout, /url: http:\/\/\S+:8090/);
    deepEqual(await story.news(), ["report install pages of the report 8090"]);
  }));

Deno.test("scripts of a relationship run between its ends", () =>
  withStory(async (story) => {
    await story.deploy("relations");
    deepEqual(await story.news(), [
      "engine start",
      "data create",
      "link add_source reader",
      "link pre_configure_source",
      "client start",
    ]);
    await story.run("service", "delete", "relations");
    deepEqual(await story.news(), ["link remove_source"]);
    await story.deploy("balanced");
    deepEqual(await story.news(), ["one create", "one start", "balancer start tcp"]);
  }));

Deno.test("what is not made is told at its line", () =>
  withStory(async (story) => {
    const { stderr } = await story.deploy("cloud");
    deepEqual(await story.news(), ["agent create"]);
    const told = [...stderr.matchAll(/yaml:(\d+):\d+: \w+: PLAN_NOT_MADE[^]*?what: +(.*)/g)];
    deepEqual(told.map(([, line, what]) => `${line}: ${what}`), [
      '10: "disk_size" of node "server" will have no effect',
      '20: Nothing is done for node "disk"',
      '21: Nothing is done for node "lan"',
      '22: Nothing is done for node "card"',
    ]);
    const refused = await story.agent.run([
      ...["service", "deploy", "cloud", `${story.agent.directory}/simple/cloud.yaml`],
      ...["-i", "distribution=none"],
    ]);
    match(refused.stderr, /yaml:10:5: server-0: PLAN_REFUSED/);
    match(refused.stderr, /ode "server" wants the distribution "none", but the host has "/);
  }));
