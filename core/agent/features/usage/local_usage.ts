/** Measures the instances of this host: programs through systemd's accounting, and directories on the disk. */
import { fail, LruCache } from "../../../base/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { directoryPrefixes } from "../../runtime/fencing/load_meter.ts";
import { ownedHere } from "../../runtime/members/owned_resources.ts";
import type { OwnedWanted } from "../../runtime/members/peers.ts";
import type { InstanceUsage } from "../../runtime/members/usage.ts";
import { DirectorySizes } from "./directory_sizes.ts";

type Figures = Omit<InstanceUsage, "ref" | "instance" | "host">;

/** The time between the two samples from which a CPU rate is computed. */
const intervalMs = { min: 500, max: 60_000 };
const timeoutMs = 10_000;

export class LocalUsage {
  readonly #sizes: DirectorySizes;
  readonly #samples = new LruCache<{ readonly atMs: number; readonly seconds: number }>({
    entriesMax: 10_000,
  });

  constructor(private readonly context: AgentContext) {
    this.#sizes = new DirectorySizes(context);
  }

  async measure(wanted: OwnedWanted, { needsRates = true } = {}): Promise<InstanceUsage[]> {
    const { clock, options: { hostName: host } } = this.context;
    const items = (await ownedHere(this.context, wanted)).map(({ ref, instance, owned }) => {
      const unit = owned.find((each) => /^unit:.*\.service$/.test(each))?.slice("unit:".length);
      const paths = directoryPrefixes.flatMap((prefix) =>
        owned.filter((each) => each.startsWith(prefix)).map((each) => each.slice(prefix.length))
      );
      // The directory of a program has only its artifacts, and a directory also owns the parents that it has created.
      return {
        ref,
        instance,
        unit,
        path: unit ? undefined : paths.sort((a, b) => b.length - a.length).at(0),
      };
    });
    const units = items.flatMap(({ unit }) => unit ?? []);
    const measuring = this.#sizes.of(items.flatMap(({ path }) => path ?? []));
    let figures = await this.#readUnits(units);
    if (
      needsRates &&
      figures.values().some(({ cpus, cpuSeconds }) =>
        cpus === undefined && cpuSeconds !== undefined
      )
    ) {
      await clock.sleep(intervalMs.min + 10);
      figures = await this.#readUnits(units);
    }
    const sizes = await measuring;
    return items.filter(({ unit, path }) => unit ?? path).map(({ ref, instance, unit, path }) => ({
      ...{ ref, instance, host },
      ...unit ? figures.get(unit) : { sizeBytes: sizes.get(path!) },
    }));
  }

  async #readUnits(units: readonly string[]): Promise<Map<string, Figures>> {
    const { clock, options: { systemd }, processes } = this.context;
    if (units.length === 0 || systemd === "none") return new Map();
    const properties =
      "--property=Id,ControlGroup,CPUUsageNSec,MemoryCurrent,TasksCurrent,NRestarts";
    const argv = [
      "systemctl",
      ...systemd === "user" ? ["--user"] : [],
      "show",
      properties,
      "--",
      ...units,
    ];
    const { exit, failure, stderr, stdout } = await processes.run({
      argv,
      timeoutMs,
      outputBytesMax: 1_024 * units.length,
    });
    if (exit !== 0) {
      fail("AGENT_HOST_UNKNOWN", {
        what: "Cannot read the accounting of systemd",
        why: failure ?? stderr.trim(),
      });
    }
    const atMs = clock.monotonicMs();
    return new Map(
      stdout.split(/\n\n+/).map((block): [string, Figures] => {
        const text = (name: string): string =>
          new RegExp(`^${name}=(.*)$`, "m").exec(block)?.[1] ?? "";
        // An unset value is "[not set]", or 2^64 - 1.
        const number = (name: string, scale = 1): number | undefined =>
          /^\d{1,19}$/.test(text(name)) ? Number(text(name)) / scale : undefined;
        const [unit, slice, restarts] = [
          text("Id"),
          text("ControlGroup").split("/").at(-2),
          number("NRestarts"),
        ];
        if (slice === undefined) return [unit, { restarts }];
        const cpuSeconds = number("CPUUsageNSec", 1e9);
        const cpus = cpuSeconds === undefined ? undefined : this.#rateOf(unit, cpuSeconds, atMs);
        return [unit, {
          cpus,
          cpuSeconds,
          memoryBytes: number("MemoryCurrent"),
          tasks: number("TasksCurrent"),
          restarts,
          slice,
        }];
      }),
    );
  }

  #rateOf(unit: string, seconds: number, atMs: number): number | undefined {
    const before = this.#samples.get(unit) ?? { atMs: -Infinity, seconds };
    const elapsedMs = atMs - before.atMs;
    if (elapsedMs < intervalMs.min) return undefined;
    this.#samples.set(unit, { atMs, seconds });
    // A restart resets the counter.
    return elapsedMs > intervalMs.max || seconds < before.seconds
      ? undefined
      : (seconds - before.seconds) * 1_000 / elapsedMs;
  }
}
