/** A `WebCluster` with systemd and the real plugins, whose lifecycle scripts are recorded. */
import { deepEqual } from "node:assert/strict";
import type { DeployAnswer, Progress } from "../../../core/agent/mod.ts";
import type { FakeCommand, Program } from "../../../core/sim/mod.ts";
import { IncludedPluginsHost } from "./included_plugins_host.ts";
import { uploadOf } from "./simulated_host.ts";
import { refOf, WebCluster } from "./web_cluster.ts";

const teardownMs = 4_000;
const setupMs = 100;
const onDemandMs = 180_000;

const program: Program = (_argv, { PASSWORD, PORT }) =>
  PASSWORD === "crash"
    ? { exitsAfterMs: 1_500, exitCode: 1 }
    : { listens: PORT ? [`tcp/${PORT}`] : [] };

export class ScriptedCluster {
  /** The starts and ends of scripts, such as `begin delete backup-0`. */
  readonly scripts: string[] = [];
  /** The time at which each folder's lock becomes free, by the host's disk. */
  readonly #locks = new Map<object, Map<string, number>>();
  web!: WebCluster;

  static async with(hosts: number, work: (cluster: ScriptedCluster) => Promise<void>) {
    const scripted = new ScriptedCluster();
    await IncludedPluginsHost.withCluster(async (cluster) => {
      const commands = { once: scripted.#once, run: scripted.#run, flock: () => ({}) };
      scripted.web = await WebCluster.started(hosts, undefined, {}, { cluster, commands });
      await work(scripted);
    }, program);
  }

  /** Simulates the script runner. Teardown scripts are slow, and the scripts of one folder run one at a time. */
  readonly #once: FakeCommand = ([path, operation, mark, _script, ...undone], { disk }) => {
    // This model sets no flags, so it repeats no script.
    if (mark === "repeat") return {};
    const folder = path.replace(/\/once$/, "");
    const name = `${operation} ${/\.([a-z]+-\d+)/.exec(folder)![1]}`;
    const write = (file: string, text: string): void => {
      disk.removeAll(`${folder}/${file}`);
      disk.writeNew(`${folder}/${file}`, new TextEncoder().encode(text), 0o644);
    };
    const begin = (): void => {
      for (const each of undone) disk.removeAll(`${folder}/${each}.done`);
      write(`${operation}.out`, "");
      this.scripts.push(`begin ${name}`);
    };
    const locks = this.#locks.getOrInsert(disk, new Map());
    const nowMs = this.web.cluster.clock.monotonicMs();
    const waitMs = Math.max(0, (locks.get(folder) ?? 0) - nowMs);
    const forMs = waitMs + (/^(stop|delete|remove_)/.test(operation) ? teardownMs : setupMs);
    locks.set(folder, nowMs + forMs);
    if (waitMs === 0) begin();
    const end = (): void => {
      if (waitMs > 0) begin();
      write(`${operation}.done`, `${mark}\n`);
      this.scripts.push(`end ${name}`);
    };
    return { lasts: { forMs, end } };
  };

  /** Simulates the runner of a script on demand. */
  readonly #run: FakeCommand = ([path], { disk }) => {
    const name = `run ${/%2f([^/]+)/.exec(path)![1]}`;
    this.scripts.push(`begin ${name}`);
    const end = (): void => {
      disk.writeNew(path.replace(/run$/, "done"), new Uint8Array(), 0o644);
      this.scripts.push(`end ${name}`);
    };
    return { lasts: { forMs: onDemandMs, end } };
  };

  async request(template: string, service = "shop"): Promise<DeployAnswer> {
    const files = { "service.yaml": template, "backends.j2": "", "script.sh": "true" };
    const request = { ref: refOf(service), template: { upload: uploadOf(files) } };
    const answer = await this.web.run(this.web.handlers.services.deploy(request));
    deepEqual(answer.problems.filter(({ severity }) => severity === "error"), []);
    return answer;
  }

  /** Deploys a template and waits until the service is ready. */
  async deploy(
    template: string,
    service = "shop",
  ): Promise<DeployAnswer & { progress: Progress[] }> {
    const answer = await this.request(template, service);
    const progress = await this.web.follow(service, answer.generation);
    deepEqual([progress.at(-1)?.kind, progress.at(-1)?.problem], ["settled", undefined]);
    return { ...answer, progress };
  }

  /** Returns the running programs as `INSTANCE on HOST`, sorted. */
  running(service = "shop"): string[] {
    return this.web.cluster.hosts.flatMap(({ host, name }) =>
      host.machine.running().flatMap(({ unit = "" }) => {
        const [, owner, slot] = unit.split(".");
        return owner === service ? `${slot} on ${name}` : [];
      })
    ).sort();
  }
}

/** Returns the `interfaces` of a node or relationship that has a script for each operation. */
export function scriptsFor(name: "configure" | "standard", ...operations: string[]): string {
  const scripts = operations.map((each) =>
    `${each}: { primary: { type: Script, file: script.sh } }`
  );
  return `interfaces: { ${name}: { operations: { ${scripts.join(", ")} } } }`;
}

/** Returns a template. `hosts` places nodes by name. */
export function templateOf(
  nodes: readonly string[],
  hosts: Readonly<Record<string, string>> = {},
  policies: readonly string[] = [],
): string {
  const placements = Object.entries(hosts).map(([node, host]) =>
    `${node}-host: { type: Placement, targets: [${node}], properties: { hosts: [${host}] } }`
  );
  return `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.0" }]
service_template:
  node_templates:
    ${nodes.join("\n    ")}
  policies: [${[...placements, ...policies].map((each) => `{ ${each} }`).join(", ")}]
`;
}
