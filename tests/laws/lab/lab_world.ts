/** A cluster of lab hosts, which runs one case after another. */
import { must, run } from "../../lab/command.ts";
import type { LabHost } from "../../lab/lab_host.ts";
import type {
  BuildEvent,
  BuiltFolder,
  CommandOutput,
  Existing,
  Files,
  LostRequest,
  Observation,
  Resource,
  SiteAnswer,
  WitnessRecord,
  World,
} from "../world.ts";

/** Longer than the five minutes for which a command waits. */
const commandMsMax = 420_000;
const loadMsMax = 900_000;
const agentPollsMax = 240;

export class LabWorld implements World {
  readonly front = { template: "library/front", files: {} };
  readonly quietMs = 1_500;
  readonly prepared = new Set<string>();
  #caseSince = unixTime();

  /** `shared` is the folder that the hosts see as `/mnt/lab`. */
  constructor(
    readonly hosts: readonly LabHost[],
    readonly shared: string,
    readonly isReleased: boolean,
  ) {}

  nowMs(): number {
    return performance.now();
  }

  sleep(durationMs: number): Promise<void> {
    return new Promise((resolve) => setTimeout(resolve, durationMs));
  }

  async writeFolder(folder: string, files: Files): Promise<void> {
    const path = `${this.shared}/work/${folder}`;
    await must(["rm", "-rf", path]);
    await Deno.mkdir(path, { recursive: true });
    for (const [name, text] of Object.entries(files)) {
      if (/\.(deb|tar)$/.test(name)) {
        const argv = ["laws", "pack", `/mnt/lab/work/${folder}/${name}`];
        await must(await this.hosts[0].enterCommand(argv), { stdin: text });
        continue;
      }
      await Deno.mkdir(`${path}/${name}`.replace(/\/[^/]*$/, ""), { recursive: true });
      await Deno.writeTextFile(`${path}/${name}`, text);
    }
  }

  async khutulun(args: readonly string[]): Promise<CommandOutput> {
    const argv = ["env", "--chdir=/mnt/lab/work", "khutulun", ...args];
    const { exit, stdout, stderr } = await this.hosts[0].exec(argv, commandMsMax);
    return { code: exit ?? -1, stdout, stderr };
  }

  async startExisting({ kind, name, role, hosts }: Existing): Promise<void> {
    await this.#onEach(
      ["existing", kind, name, role],
      this.hosts.filter((each) => hosts.includes(each.name)),
    );
  }

  async reboot(name: string, how: "reboot" | "power-cut"): Promise<void> {
    const host = this.hosts.find((each) => each.name === name)!;
    if (how === "reboot") await host.reboot();
    else await host.kill().then(() => host.start());
    for (let poll = 0; poll < agentPollsMax; poll++) {
      const lists = await Promise.all(
        this.hosts.map((each) => each.exec(["khutulun", "host", "list"])),
      );
      if (lists.every(({ stdout }) => stdout.match(/ alive /g)?.length === this.hosts.length)) {
        return;
      }
      await this.sleep(1_000);
    }
    throw new Error(`The host ${name} is not alive after its boot`);
  }

  async overwriteData(): Promise<void> {
    await this.#onEach(["overwrite"]);
  }

  async observe(): Promise<Observation> {
    const parts = await this.#onEach<Observation>(["observe", this.#caseSince]);
    return {
      programs: parts.flatMap(({ programs }) => programs),
      jobs: parts.flatMap(({ jobs }) => jobs),
      marks: parts.flatMap(({ marks }) => marks),
    };
  }

  async witnesses(): Promise<readonly WitnessRecord[]> {
    return (await this.#onEach<WitnessRecord[]>(["witnesses"])).flat();
  }

  async resources(): Promise<readonly Resource[]> {
    return (await this.#onEach<Resource[]>(["resources"])).flat();
  }

  async buildEvents(): Promise<readonly BuildEvent[]> {
    return (await this.#onEach<BuildEvent[]>(["events", this.#caseSince])).flat();
  }

  async builtFolders(): Promise<readonly BuiltFolder[]> {
    return (await this.#onEach<BuiltFolder[]>(["folders"])).flat();
  }

  async request(site: string): Promise<string> {
    return (await this.#onEach<string>(["request", site], this.hosts.slice(0, 1)))[0];
  }

  async requestAll(addresses: readonly string[]): Promise<Record<string, SiteAnswer> | undefined> {
    for (const host of this.hosts) {
      const args = ["answers", ...addresses];
      const [answers] = await this.#onEach<Record<string, SiteAnswer> | null>(args, [host]);
      if (answers) return answers;
    }
    return undefined;
  }

  async underLoad(
    sites: readonly string[],
    work: () => Promise<void>,
  ): Promise<readonly LostRequest[]> {
    const since = unixTime();
    const stopFile = `stop-${since}`;
    const clients = this.hosts.slice(0, Math.min(1, sites.length));
    const load = this.#onEach<LostRequest[]>(["load", `/mnt/lab/${stopFile}`, ...sites], clients);
    try {
      await work();
    } finally {
      await Deno.writeTextFile(`${this.shared}/${stopFile}`, "");
      await load;
    }
    return [...await load, ...await this.#onEach<LostRequest[]>(["lost", since])].flat();
  }

  async reset(): Promise<void> {
    for (const host of this.hosts) await this.#onEach(["reset"], [host]);
    this.#caseSince = unixTime();
  }

  /** Runs `laws` on hosts, and returns their parsed outputs. */
  #onEach<T>(args: readonly string[], hosts = this.hosts): Promise<T[]> {
    return Promise.all(hosts.map(async (host) => {
      const { exit, stdout, stderr } = await run(await host.enterCommand(["laws", ...args]), {
        timeoutMs: loadMsMax,
      });
      if (exit !== 0) throw new Error(`"laws ${args.join(" ")}" failed on ${host.name}: ${stderr}`);
      return JSON.parse(stdout || "null");
    }));
  }
}

function unixTime(): string {
  return (Date.now() / 1_000).toFixed(3);
}
