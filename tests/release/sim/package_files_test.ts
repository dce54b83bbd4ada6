/** Tests that a changed package file is an ordinary update of the programs that use the package. */
import { deepEqual, equal, match } from "node:assert/strict";
import type { FakeCommand, FakeMachine, Program } from "../../../core/sim/mod.ts";
import { ComposeHost } from "../../support/cli/compose_host.ts";
import type { ContainerCluster } from "../../support/simulation/container_cluster.ts";

function template({ name = "acme", more = "" } = {}): string {
  return `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.0" }]
service_template:
  node_templates:
    ${name}:
      type: Package
      properties: { names: { debian: acme } }
      artifacts: { deb: { type: File, file: acme.deb } }
    app: { type: Process, count: 3, properties: { command: [web] }, requirements: [{ package: ${name} }] }
    ${more}
  policies: [{ apart: { type: Scattering, targets: [app] } }]
`;
}

interface Site {
  readonly cli: ComposeHost;
  readonly hosts: ContainerCluster;
  /** The installations, starts and scripts since the last deploy, such as `install 2 on alpha`. */
  readonly log: string[];
  /** Deploys a package file with this content, and returns the exit code. */
  readonly deploy: (content: string, text?: string, options?: string) => Promise<number>;
  readonly installed: () => (string | undefined)[];
}

function withSite(test: (site: Site) => Promise<void>): Promise<void> {
  const log: string[] = [];
  const contents = new Map<FakeMachine, string>();
  /** The package's content on the host that is starting a program. */
  let content: string | undefined;
  const program: Program = ([path]) =>
    path.endsWith("migrate")
      ? { exitsAfterMs: 1_000 }
      : path.endsWith("web") && content === "broken"
      ? { exitsAfterMs: 50, exitCode: 1 }
      : {};
  return ComposeHost.inCluster(async (cli, hosts) => {
    const { cluster } = hosts;
    for (const { name, host } of cluster.hosts) {
      const install: FakeCommand = (argv, machine) => {
        const content = machine.disk.texts()[argv.at(-1)!];
        const end = () => {
          contents.set(machine, content);
          log.push(`install ${content} on ${name}`);
        };
        return content === "invalid" ? { exit: 100 } : { lasts: { forMs: 5_000, end } };
      };
      const once: FakeCommand = ([path, operation, mark], { disk }) => {
        const record = path.replace(/once$/, `${operation}.done`);
        if (disk.find(record)) disk.remove(record);
        disk.writeNew(record, new TextEncoder().encode(`${mark}\n`), 0o644);
        log.push(`${operation} with ${contents.get(host.machine)}`);
        return {};
      };
      const query: FakeCommand = (_, machine) =>
        contents.has(machine) ? { stdout: "acme\tinstalled\t1.0\n" } : { exit: 1 };
      const mark: FakeCommand = ([, verb]) => {
        if (verb === "auto") log.push(`release on ${name}`);
        return {};
      };
      const commands = { env: install, once, "dpkg-query": query, "apt-mark": mark };
      await cluster.stopAgent(name, { isRestart: true });
      host.options = { ...host.options, facts: { distribution: "debian" } };
      host.surroundings = {
        ...host.surroundings,
        commands: { ...host.surroundings.commands, ...commands, flock: () => ({}) },
      };
      const start = host.machine.start.bind(host.machine);
      host.machine.start = (command) => {
        content = contents.get(host.machine);
        if (command.argv[0].endsWith("migrate")) log.push(`migrate with ${content}`);
        if (command.argv[0].endsWith("web")) log.push(`start ${content} on ${name}`);
        return start(command);
      };
      await cluster.startAgent(name);
    }
    Object.assign(cli, { agent: cluster.agent("alpha") });
    await hosts.pass(5_000);
    const deploy = async (content: string, text = template(), options = "") => {
      Object.assign(cli.files, { "shop/service.yaml": text, "shop/acme.deb": content });
      log.length = 0;
      const { code } = await cli.run(`service deploy shop shop ${options}`.trim());
      await hosts.pass(40_000);
      return code;
    };
    const installed = () => cluster.hosts.map(({ host }) => contents.get(host.machine));
    cli.files["shop/it.sh"] = "true";
    equal(await deploy("1"), 0, cli.output);
    await test({ cli, hosts, log, deploy, installed });
  }, program);
}

/** Returns the hosts of the log entries in order, after checking that each installation is followed by one start on its host. */
function updatedHosts(log: readonly string[], content: string): string[] {
  const hosts = [...new Set(log.map((each) => each.split(" ").at(-1)!))];
  deepEqual(
    log,
    hosts.flatMap((host) => [`install ${content} on ${host}`, `start ${content} on ${host}`]),
  );
  return hosts;
}

Deno.test("a changed package file is installed and started host by host, and so is a rollback", () =>
  withSite(async ({ cli, hosts, log, deploy }) => {
    equal(await deploy("2"), 0);
    equal(updatedHosts(log, "2").length, 3);
    equal(await deploy("2"), 0);
    deepEqual(log, []);
    await cli.succeed("service rollback shop");
    await hosts.pass(10_000);
    equal(updatedHosts(log, "1").length, 3);
  }));

Deno.test("a package file whose program or installation fails is rolled back, and reaches only one host", () =>
  withSite(async ({ cli, log, deploy, installed }) => {
    for (const content of ["broken", "invalid"]) {
      equal(await deploy(content), 1);
      match((await cli.succeed("why shop")).stdout, /^shop is ready/);
      deepEqual(installed(), ["1", "1", "1"]);
      equal(new Set(log.map((each) => each.split(" ").at(-1))).size, 1, log.join());
    }
  }));

Deno.test("a held update leaves the old package on the hosts of the held replicas", () =>
  withSite(async ({ cli, deploy, installed }) => {
    equal(await deploy("2", template(), "--hold"), 0, cli.output);
    deepEqual(installed().sort(), ["1", "1", "2"]);
    equal(await deploy("3"), 0);
    equal(await deploy("4", template({ name: "other" }), "--hold"), 0, cli.output);
    deepEqual(installed().sort(), ["3", "3", "4"]);
    equal(await deploy("3"), 0);
    deepEqual(installed(), ["3", "3", "3"]);
  }));

Deno.test("a renamed Package node installs and restarts nothing, unless its file changes too", () =>
  withSite(async ({ log, deploy }) => {
    equal(await deploy("1", template({ name: "other" })), 0);
    deepEqual(log, []);
    equal(await deploy("2"), 0);
    equal(updatedHosts(log, "2").length, 3);
  }));

Deno.test("a changed package file reruns the scripts and the migrations that use the package", () =>
  withSite(async ({ cli, log, deploy }) => {
    const script = "{ primary: { type: Script, file: it.sh } }";
    const more = `tool:
      type: Software
      interfaces: { standard: { operations: { create: ${script}, configure: ${script} } } }
      requirements: [{ package: acme }]
    migration: { type: Process, properties: { command: [migrate], schedule: once }, requirements: [{ package: acme }] }`;
    equal(await deploy("1", template({ more })), 0, cli.output);
    equal(await deploy("2", template({ more })), 0, cli.output);
    deepEqual(log.filter((each) => each.includes("with")).sort(), [
      "configure with 2",
      "migrate with 2",
    ]);
  }));
