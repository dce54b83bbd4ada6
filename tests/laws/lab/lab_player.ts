/** Plays cases on lab hosts. The hosts are booted once, and again only after a failure that may leave anything. */
import { fileURLToPath } from "node:url";
import { must } from "../../lab/command.ts";
import { Host } from "../../lab/host.ts";
import { boot, type HostContext, type LabHost } from "../../lab/lab_host.ts";
import {
  closeLaboratory,
  keepLaboratory,
  labCache,
  type Laboratory,
  openLaboratory,
} from "../../lab/laboratory.ts";
import { whyNoLab } from "../../lab/machine.ts";
import { play } from "../../lab/play.ts";
import { prepare } from "../../lab/prepare.ts";
import { releasedNeed } from "../../lab/released.ts";
import type { Scenario } from "../../lab/scenarios.ts";
import { clearExcept, namesIn } from "../../lab/stage.ts";
import { parseTranscript } from "../../lab/transcript.ts";
import { hosts } from "../cases/queries.ts";
import type { CaseResult } from "../checks/play_case.ts";
import { type AnyCase, playAnyCase } from "../families.ts";
import type { Player } from "../run_cases.ts";
import { LabWorld } from "./lab_world.ts";

export interface LabOptions {
  readonly clusters: number;
  /** The abbreviated commit of a released executable. */
  readonly release?: string;
  /** Leaves the hosts running at the end. */
  readonly keep?: boolean;
}

function setupScenario(release: string | undefined): Scenario {
  const executable = release ? `${releasedNeed}-${release}` : "khutulun";
  const transcript = parseTranscript([
    "# A cluster for generated cases.",
    "areas: updates",
    `hosts: ${hosts.length}`,
    "kernel: vxlan",
    `needs: khutulun${release ? ` ${releasedNeed}` : ""}`,
    "packages: acl borgbackup disorderfs haproxy keepalived openssl podman",
    "",
    ...hosts.map((host) => `${host}# /mnt/lab/laws/prepare_host /mnt/lab/${executable}`),
    "h1# khutulun seed --install --name lab --state /mnt/lab/state && khutulun cluster token create > /mnt/lab/token",
    ...hosts.slice(1).map((host) =>
      `${host}# khutulun join @/mnt/lab/token --install --state /mnt/lab/state`
    ),
    ...hosts.flatMap((
      host,
    ) => [`${host} within 60s# khutulun host list | grep -c alive`, String(hosts.length)]),
  ].join("\n"));
  return { name: "laws", mode: "system", debian: "13", release, transcript };
}

/** Returns one player for each cluster. */
export async function labPlayers({ clusters, release, keep }: LabOptions): Promise<Player[]> {
  const reason = await whyNoLab();
  if (reason !== undefined) throw new Error(`Cannot boot hosts: ${reason}`);
  const laboratories: Laboratory[] = [];
  while (laboratories.length < clusters) laboratories.push(await openLaboratory(labCache));
  const scenario = setupScenario(release);
  await must([
    "cp",
    "-r",
    fileURLToPath(new URL(".", import.meta.url)),
    `${laboratories[0].shared}/laws`,
  ]);
  const [prepared] = await prepare(laboratories, [scenario], false);
  if ("problem" in prepared) throw new Error(prepared.problem);
  return laboratories.map((each) =>
    new LabPlayer(each, { ...each, root: prepared.root }, scenario, keep)
  );
}

class LabPlayer implements Player {
  readonly #staged: ReadonlySet<string>;
  #hosts: readonly LabHost[] = [];
  #world?: LabWorld;

  constructor(
    readonly laboratory: Laboratory,
    readonly context: HostContext,
    readonly scenario: Scenario,
    readonly keep = false,
  ) {
    this.#staged = new Set(namesIn(laboratory.shared));
  }

  async play(generated: AnyCase): Promise<CaseResult> {
    const world = this.#world ?? await this.#boot();
    this.#world = undefined;
    const result = await playAnyCase(world, generated);
    if (result.outcome !== "failed" || result.isClusterIntact) this.#world = world;
    return result;
  }

  async close(): Promise<void> {
    if (this.keep) return console.log(await keepLaboratory(this.laboratory));
    const leftovers = await closeLaboratory(this.laboratory);
    if (leftovers.length > 0) throw new Error(`The lab has left behind: ${leftovers.join(", ")}`);
  }

  async #boot(): Promise<LabWorld> {
    const { context, laboratory: { shared } } = this;
    for (const host of this.#hosts) await host.destroy();
    await clearExcept(shared, this.#staged);
    this.#hosts = hosts.map((_, at) => new Host(context, at + 1));
    await boot(this.#hosts);
    const lines: string[] = [];
    const byName = new Map(this.#hosts.map((host) => [host.name, host]));
    await play(this.scenario, byName, (line) => lines.push(line), new AbortController().signal)
      .catch((cause) => Promise.reject(new Error(lines.join("\n"), { cause })));
    return new LabWorld(this.#hosts, shared, this.scenario.release !== undefined);
  }
}
