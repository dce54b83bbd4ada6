import { type BenchAgent, markAndSleep, untilMarked } from "./agent.ts";
import type { LifecycleStep, Workload } from "./lifecycle.ts";

/** A workload that an agent deploys from its registered template `sleepers`. */
export class AgentWorkload implements Workload {
  readonly #agent: BenchAgent;
  readonly #service: string;
  readonly #count: number;
  #generation = 0;

  constructor(agent: BenchAgent, service: string, count: number) {
    this.#agent = agent;
    this.#service = service;
    this.#count = count;
  }

  async create(marks: string): Promise<void> {
    const deploying = this.#agent.deploy(this.#service, "sleepers", { mark: marks });
    await Promise.all([untilMarked(marks, this.#count), deploying]);
    this.#generation = await deploying;
  }

  async settle(): Promise<void> {
    await this.#agent.settled(this.#service, this.#generation);
  }

  async update(marks: string): Promise<void> {
    await this.create(marks);
  }

  async delete(): Promise<void> {
    await this.#agent.remove(this.#service);
  }
}

/** The systemd manager that runs a host's units, as reported by `host list`. */
export type Systemd = "system" | "user" | "none";

/** The baseline of the deploy benchmarks: the same processes, managed with plain commands instead of Khutulun. */
export interface ManualWorkload extends Workload {
  /** Describes the commands of each lifecycle step, for the results table. */
  readonly descriptions: Readonly<Record<LifecycleStep, string>>;
}

export function manualWorkload(systemd: Systemd, count: number): ManualWorkload {
  return systemd === "none" ? new PlainProcesses(count) : new PlainUnits(systemd, count);
}

class PlainProcesses implements ManualWorkload {
  readonly descriptions = {
    run: "plain detached spawn; no systemd here",
    ready: "plain detached spawn; no systemd here",
    update: "kill + plain spawn; no systemd here",
    delete: "kill; no systemd here",
  };
  readonly #count: number;
  #children: Deno.ChildProcess[] = [];

  constructor(count: number) {
    this.#count = count;
  }

  async create(marks: string): Promise<void> {
    const command = new Deno.Command("sh", {
      args: ["-c", markAndSleep],
      env: { MARK: marks },
      detached: true,
      stdin: "null",
      stdout: "null",
      stderr: "null",
    });
    for (let index = 0; index < this.#count; index++) this.#children.push(command.spawn());
    await untilMarked(marks, this.#count);
  }

  async update(marks: string): Promise<void> {
    await this.delete();
    await this.create(marks);
  }

  async delete(): Promise<void> {
    const children = this.#children.splice(0);
    for (const child of children) child.kill("SIGKILL");
    await Promise.all(children.map((child) => child.status));
  }
}

/** Manages systemd units as an administrator would, passing all units to each `systemctl` command. */
class PlainUnits implements ManualWorkload {
  readonly descriptions = {
    run: "write units + start",
    ready: "write units + start + enable",
    update: "write units + daemon-reload + restart",
    delete: "stop + disable + remove + daemon-reload",
  };
  readonly #count: number;
  readonly #scope: readonly string[];
  readonly #folder: string;
  readonly #units: readonly string[];

  constructor(systemd: "system" | "user", count: number) {
    this.#count = count;
    this.#scope = systemd === "user" ? ["--user"] : [];
    this.#folder = systemd === "user"
      ? `${Deno.env.get("XDG_RUNTIME_DIR")}/systemd/user`
      : "/run/systemd/system";
    this.#units = Array.from({ length: count }, (_, at) => `khutulun-bench-floor-${at}.service`);
  }

  async create(marks: string): Promise<void> {
    await this.#write(marks); // No daemon-reload is needed: systemd loads a new unit when it is started.
    await this.#systemctl("start", ...this.#units);
    await untilMarked(marks, this.#count);
  }

  async settle(): Promise<void> {
    await this.#systemctl("enable", "--runtime", ...this.#units);
  }

  async update(marks: string): Promise<void> {
    await this.#write(marks);
    await this.#systemctl("daemon-reload");
    await this.#systemctl("restart", ...this.#units);
    await untilMarked(marks, this.#count);
  }

  async delete(): Promise<void> {
    await this.#systemctl("stop", ...this.#units);
    await this.#systemctl("disable", "--runtime", ...this.#units);
    for (const unit of this.#units) await Deno.remove(`${this.#folder}/${unit}`);
    await this.#systemctl("daemon-reload");
  }

  async #write(marks: string): Promise<void> {
    await Deno.mkdir(this.#folder, { recursive: true });
    const text = unitText(marks);
    for (const unit of this.#units) await Deno.writeTextFile(`${this.#folder}/${unit}`, text);
  }

  async #systemctl(...args: readonly string[]): Promise<void> {
    const command = new Deno.Command("systemctl", { args: [...this.#scope, ...args] });
    const { success, stderr } = await command.output();
    if (!success) throw new Error(new TextDecoder().decode(stderr));
  }
}

function unitText(marks: string): string {
  const command = markAndSleep.replaceAll("$", "$$$$").replaceAll('"', "");
  return `[Service]
Environment=MARK=${marks}
ExecStart=/bin/sh -c "${command}"
[Install]
WantedBy=default.target
`;
}
