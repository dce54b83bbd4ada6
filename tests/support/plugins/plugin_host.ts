/** An in-memory host on which the real plugins plan steps, and the real executor runs them. */
import assert from "node:assert/strict";
import { stableJson } from "../../../core/base/mod.ts";
import { execute } from "../../../core/agent/engine/execute/execute.ts";
import { runStep } from "../../../core/agent/engine/execute/effects.ts";
import { PluginInvoker, type PluginRequest } from "../../../core/plugin_host/mod.ts";
import type { Effect, Step } from "../../../core/plan/mod.ts";
import type {
  HostFacts,
  Item,
  ItemResponse,
  PeerHost,
  SeenInstance,
} from "../../../core/plugin/mod.ts";
import {
  type FakeCommand,
  FakeMachine,
  FakeProcesses,
  MemoryFiles,
  type Program,
  RecordingLogger,
  VirtualClock,
} from "../../../core/sim/mod.ts";
import { hostFacts, request } from "./plugin_requests.ts";
import { builtPlugins, sharedRuntime } from "./plugins.ts";
import type { PluginRuntime } from "../../../core/ports/mod.ts";
import { withProbeSweep } from "./probe_sweep.ts";

export interface PluginHostOptions {
  readonly systemd?: HostFacts["systemd"];
  /** The systemd version; 252 by default. */
  readonly systemdVersion?: number;
  readonly unitsLinked?: boolean;
  readonly program?: Program;
  /** Overrides for the host's fake commands. */
  readonly commands?: Readonly<Record<string, FakeCommand>>;
  readonly facts?: HostFacts["facts"];
  /** Returns the cluster's other hosts; evaluated on each plugin call. */
  readonly peers?: () => readonly PeerHost[];
  /** Returns the service's instances on all hosts. */
  readonly seen?: () => readonly SeenInstance[];
}

export class PluginHost {
  readonly machine: FakeMachine;
  readonly facts: HostFacts;
  readonly invoker: PluginInvoker;
  readonly processes: FakeProcesses;
  /** The ledger's entries by item. */
  readonly ledger = new Map<string, Set<string>>();
  readonly clock = new VirtualClock();
  readonly #files: MemoryFiles;
  readonly #invokerWith: (processes: Pick<FakeProcesses, "run">) => PluginInvoker;
  readonly #seen: PluginHostOptions["seen"];

  private constructor(
    runtime: PluginRuntime,
    plugins: Awaited<ReturnType<typeof builtPlugins>>,
    options: PluginHostOptions,
  ) {
    const systemd = options.systemd ?? "system";
    const unitsLinked = options.unitsLinked ?? false;
    const units = unitsLinked ? "/root/units" : hostFacts.paths.units;
    this.facts = {
      ...hostFacts,
      facts: options.facts ?? {},
      mode: systemd === "user" ? "user" : "system",
      systemd,
      paths: { ...hostFacts.paths, units, unitsLinked },
    };
    this.machine = new FakeMachine({
      clock: this.clock,
      systemd,
      systemdVersion: options.systemdVersion,
      program: options.program,
      unitDirectories: [hostFacts.paths.units],
    });
    this.processes = new FakeProcesses(this.machine, undefined, {
      ...diskCommands,
      ...options.commands,
    });
    this.#files = new MemoryFiles(this.machine.disk);
    this.#seen = options.seen;
    this.#invokerWith = (processes) =>
      new PluginInvoker(this.#files, processes, runtime, new RecordingLogger(), plugins, {
        peers: () => Promise.resolve(options.peers?.() ?? []),
      });
    this.invoker = this.#invokerWith(this.processes);
  }

  static async with(
    options: PluginHostOptions,
    run: (host: PluginHost) => Promise<void>,
  ): Promise<void> {
    await run(new PluginHost(sharedRuntime, await builtPlugins(), options));
  }

  /** Calls a plugin, after adding each item's ledger entries to the request. */
  async call(
    plugin: string,
    verb: PluginRequest["verb"],
    items: readonly Item[],
    options?: PluginRequest["options"],
  ): Promise<{ items: readonly ItemResponse[]; steps: readonly Step[] }> {
    const known = items.map((each) => ({
      ...(plugin === "systemd" ? withKnownFile(each, this.machine.disk.texts()) : each),
      owned: [...this.ledger.get(each.id) ?? []] as Item["owned"],
    }));
    const { response, steps } = await withProbeSweep(
      `${plugin} ${verb}`,
      (command) => this.processes.run(command),
      (run) =>
        this.#invokerWith({ run }).call(
          { name: plugin },
          request(verb, known, { host: this.facts, ...(options && { options }) }),
          { ...(this.#seen && { seen: this.#seen }) },
        ),
    );
    const left = plugin === "systemd" ? stepsOfCaller(items, response.items) : [];
    return { items: response.items, steps: arrange([...steps, ...left]) };
  }

  /**
   * Plans twice, executes the plan, and returns its steps. Asserts that planning is deterministic and has no side
   * effects, that the executed steps match the plan, and that a further plan is empty.
   */
  async apply(plugin: string, verb: "reconcile" | "remove", items: readonly Item[]) {
    const before = this.machine.disk.texts();
    const lines = () => this.processes.commandLines.filter((line) => !isObserving(line));
    this.processes.commandLines.length = 0;
    const planned = await this.call(plugin, verb, items);
    const again = await this.call(plugin, verb, items);
    assert.deepEqual(again.steps, planned.steps, "the same plan is made twice");
    assert.deepEqual(this.machine.disk.texts(), before, "planning changes no file");
    assert.deepEqual(lines(), [], "planning runs no changing command");
    const executed = await this.carryOut(planned.steps);
    assert.deepEqual(
      executed.map((effect) => stableJson(effect)).sort(),
      planned.steps.map((step) => stableJson(step.do)).sort(),
      "what ran is what was planned",
    );
    assert.deepEqual(
      lines().sort(),
      planned.steps.flatMap((step) => "exec" in step.do ? [step.do.exec.argv.join(" ")] : [])
        .sort(),
      "the host ran the commands that were planned and no others",
    );
    const answers = await this.call(plugin, verb === "remove" ? "remove" : "observe", items);
    for (const { id, owned } of answers.items) this.ledger.set(id, new Set(owned));
    assert.deepEqual((await this.call(plugin, verb, items)).steps, [], "nothing is left to do");
    return { steps: planned.steps, items: answers.items };
  }

  /** Executes steps as the agent does, with all gates open. */
  async carryOut(steps: readonly Step[]): Promise<Effect[]> {
    const executed: Effect[] = [];
    const ports = {
      files: this.#files,
      processes: this.processes,
      host: this.facts.id,
      artifacts: this.#files,
    };
    const plan = {
      host: this.facts.id,
      ref: { namespace: "default", service: "shop" },
      steps,
      waits: [],
      later: [],
      problems: [],
    };
    const { problems } = await execute(
      plan,
      {
        recordResources: (owning) => {
          for (const { item, owns } of owning) {
            this.ledger.set(item, new Set([...this.ledger.get(item) ?? [], ...owns]));
          }
          return Promise.resolve();
        },
        run: async (step, signal) => {
          executed.push(step.do);
          await runStep(step, ports, signal);
        },
        gate: () => Promise.resolve(undefined),
        report: () => {},
      },
      new AbortController().signal,
      { parallelMax: 1 },
    );
    assert.deepEqual(problems, []);
    return executed;
  }
}

/** Adds the known content of a systemd generator's source file to the item, as callers of the systemd plugin do. */
function withKnownFile(item: Item, texts: Readonly<Record<string, string>>): Item {
  const unit = item.properties.unit as Record<string, string> | undefined;
  if (unit?.enabling !== "section" || texts[unit.path] === undefined) return item;
  return {
    ...item,
    properties: { ...item.properties, unit: { ...unit, known: texts[unit.path] } },
  };
}

/** Returns the steps that change generator source files, which the systemd plugin leaves to its callers. */
function stepsOfCaller(items: readonly Item[], answers: readonly ItemResponse[]): Step[] {
  return answers.flatMap(({ id, data }) => {
    const { path } = (items.find((each) => each.id === id)!.properties.unit ?? {}) as {
      path: string;
    };
    const { files = [] } = (data ?? {}) as { files?: (Step & { text?: string })[] };
    return files.map(({ text, ...step }): Step => ({
      ...step,
      item: id,
      timeoutMs: 30_000,
      do: text === undefined ? { remove: { path } } : { write: { path, mode: "0644", text } },
    }));
  });
}

/** Merges steps with the same key, and sorts the steps by dependency. */
function arrange(steps: readonly Step[]): Step[] {
  const joined = new Map<string, Step>();
  for (const step of steps) {
    const known = joined.get(step.key);
    if (known) assert.deepEqual(step.do, known.do, `the key "${step.key}" is that of one effect`);
    joined.set(step.key, {
      ...step,
      ...known,
      needs: [...new Set([...known?.needs ?? [], ...step.needs])],
      owns: [...new Set([...known?.owns ?? [], ...step.owns])],
    });
  }
  const arranged: Step[] = [];
  const visit = (step: Step, callers: readonly string[]) => {
    assert(!callers.includes(step.key), `steps do not wait in a circle: ${callers.join(" → ")}`);
    if (arranged.includes(step)) return;
    for (const key of step.needs) {
      const needed = joined.get(key);
      assert(needed, `step "${step.key}" needs "${key}", which is a step`);
      visit(needed, [...callers, step.key]);
    }
    arranged.push(step);
  };
  for (const step of joined.values()) visit(step, []);
  return arranged;
}

/** Patterns of read-only commands. */
const observing = [
  /^(systemctl (--user )?(show|is-enabled)|stat|ss|find|\S+-generator)\b/,
  /^podman (--version|info|images|(image|container) (exists|inspect|ls)|network exists|update --help)\b/,
  /^sh -ec .* observe-image /,
  /^(bridge fdb|ip -brief link|ip address) show\b/,
  /^(ip6?tables -w -S|realpath|semodule --list-modules|id -Z|firewall-cmd --get-active-zones)\b/,
  /^(dpkg-query|rpm|apt-mark showauto|dnf --version)\b/,
  /^(systemctl is-active|nft list|firewall-cmd .*--list-all|firewall-offline-cmd --version|ufw show)\b/,
];

function isObserving(line: string): boolean {
  return observing.some((each) => each.test(line));
}

/** Fake versions of the commands that manage directories. */
export const diskCommands: Readonly<Record<string, FakeCommand>> = {
  stat: (argv, machine) => {
    const types = { directory: 0x4000, file: 0x8000, symlink: 0xa000, other: 0x1000 } as const;
    const lines = argv.slice(4).flatMap((path) => {
      const info = machine.disk.stat(path);
      if (!info) return [];
      const bits = (types[info.kind] | info.mode).toString(16);
      const owner = `${info.uid}:${info.gid}`;
      return [`${bits} ${owner} ${owner === "0:0" ? "root:root" : "web:web"} ${path}\n`];
    });
    return { stdout: lines.join(""), exit: lines.length === argv.length - 4 ? 0 : 1 };
  },
  chmod: (argv, machine) => {
    machine.disk.change(argv[3], { mode: parseInt(argv[1], 8) });
    return {};
  },
  chown: (argv, machine) => {
    const id = argv[1].startsWith("web") ? 1000 : 0;
    machine.disk.change(argv[3], { uid: id, gid: id });
    return {};
  },
};
