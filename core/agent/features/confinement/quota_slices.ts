/** Keeps the unit file of each namespace's slice equal to its quotas, on the hosts that run its services. */
import { Mutex, type Problem, toProblem } from "../../../base/mod.ts";
import { sliceOf, type Step } from "../../../plan/mod.ts";
import { ifMissing } from "../../../ports/mod.ts";
import type { Quotas } from "../../../store/mod.ts";
import { runStep } from "../../engine/execute/effects.ts";
import type { ReconcileHooks } from "../../engine/hooks.ts";
import type { Kernel } from "../../engine/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";

const timeoutMs = 90_000;

/** Returns an empty text if the slice needs no file. */
function sliceText(namespace: string, { memoryBytes, cpus, tasks }: Quotas = {}): string {
  const lines = [
    ...memoryBytes ? [`MemoryMax=${memoryBytes}`, "MemorySwapMax=0"] : [],
    ...cpus ? [`CPUQuota=${Math.round(cpus * 100)}%`] : [],
    ...tasks ? [`TasksMax=${tasks}`] : [],
  ];
  return lines.length === 0
    ? ""
    : `[Unit]\nDescription=Namespace ${namespace}\n\n[Slice]\n${lines.join("\n")}\n`;
}

export class QuotaSlices {
  readonly #mutex = new Mutex();
  /** The text that systemd has loaded, by namespace. An agent may have crashed between the write and the reload. */
  readonly #loaded = new Map<string, string>();
  readonly #wanted = new Map<string, string>();

  constructor(private readonly kernel: Kernel) {}

  hooks(): ReconcileHooks {
    const { own, planner } = this.kernel;
    return {
      provideFiles: async (items) => ({ problems: await this.#provide(items.filter(isWanted)) }),
      previewSteps: async (snapshot) => {
        const { confinement, ref: { namespace } } = snapshot;
        const text = sliceText(namespace, confinement?.quotas);
        const first = text === "" ? undefined : planner.items(snapshot).find(isWanted);
        return first && text !== await this.#read(namespace)
          ? this.#steps(namespace, text, first.item.id)
          : [];
      },
      beforeRelease: async (ref, released) => {
        if (released.length === 0 || await this.#read(ref.namespace) === "") return;
        const isAlone = (await own.ledger.services()).every((each) =>
          each.namespace !== ref.namespace || each.service === ref.service
        );
        const isLast = [...await own.ledger.of(ref)].every(([id, owned]) =>
          owned.length === 0 || released.includes(id)
        );
        if (isAlone && isLast) await this.#apply(ref.namespace, "", released[0]);
      },
      // The removal of another service may have removed the file since the start of this pass.
      grantAccess: async (id, [first]) => {
        const text = first && this.#wanted.get(first.namespace);
        if (text) await this.#apply(first.namespace, text, id);
      },
    };
  }

  async #provide(items: readonly BuiltItem[]): Promise<ReadonlyMap<string, Problem>> {
    if (items.length === 0) return new Map();
    const [{ confinement, item: { id, namespace } }] = items;
    const text = sliceText(namespace, confinement?.quotas);
    this.#wanted.set(namespace, text);
    try {
      await this.#apply(namespace, text, id);
      return new Map();
    } catch (error) {
      return new Map(
        items.map(({ item }) => [item.id, toProblem(error, "set the quotas of the namespace")]),
      );
    }
  }

  async #apply(namespace: string, text: string, item: string): Promise<void> {
    const { files, options: { hostName: host }, processes } = this.kernel;
    if (text === "" && this.#loaded.get(namespace) === "") return;
    await this.#mutex.run(async () => {
      const isCurrent = text === await this.#read(namespace) &&
        text === (this.#loaded.get(namespace) ?? "");
      for (const step of isCurrent ? [] : this.#steps(namespace, text, item)) {
        await runStep(step, { files, processes, host, artifacts: files });
      }
      this.#loaded.set(namespace, text);
    });
  }

  #steps(namespace: string, text: string, item: string): Step[] {
    const path = this.#pathOf(namespace);
    const slice = sliceOf(namespace);
    // An empty value removes a limit.
    const values = ["MemoryMax", "MemorySwapMax", "CPUQuota", "TasksMax"].map((name) =>
      new RegExp(`^${name}=.*`, "m").exec(text)?.[0] ?? `${name}=`
    );
    const effects: readonly (readonly [string, Step["do"]])[] = [
      ["write", text === "" ? { remove: { path } } : { write: { path, mode: "0644", text } }],
      // After a reload alone, systemd 257 shows the new values, but an active slice keeps the old limits.
      ["apply", { exec: { argv: ["systemctl", "set-property", "--runtime", slice, ...values] } }],
      ["remove the temporary copy of", {
        remove: { path: `/run/systemd/system.control/${slice}.d`, recursive: true },
      }],
      ["load", { exec: { argv: ["systemctl", "daemon-reload"] } }],
    ];
    return effects.map(([verb, effect], at) => ({
      ...{
        key: `${slice} ${at}`,
        item,
        needs: at === 0 ? [] : [`${slice} ${at - 1}`],
        owns: [],
        timeoutMs,
      },
      why: `${verb} the quotas of namespace "${namespace}"`,
      do: effect,
    }));
  }

  #read(namespace: string): Promise<string> {
    return this.kernel.files.readText(this.#pathOf(namespace)).catch(ifMissing(""));
  }

  #pathOf(namespace: string): string {
    return `${this.kernel.options.paths.units}/${sliceOf(namespace)}`;
  }
}

function isWanted({ item }: BuiltItem): boolean {
  return item.kind === "instance" && item.want !== "absent";
}
