/** Plays one scenario: boots its hosts, plays its transcript under a time limit, and removes the hosts. */
import { formatDurationMs } from "../../core/base/mod.ts";
import { Host } from "./host.ts";
import { boot, type HostContext, type LabHost } from "./lab_host.ts";
import { play } from "./play.ts";
import { QemuHost } from "./qemu_host.ts";
import type { Result, Scenario } from "./scenarios.ts";
import { UmlHost } from "./uml_host.ts";

export interface PlayOptions {
  /** Leaves the hosts running at the end. */
  readonly keep?: boolean;
  /** Receives each command and its output. */
  readonly onLine?: (line: string) => void;
}

/** A scenario counts as hung if it exceeds its declared duration (`takes:`) by this much. */
const hangTimeoutMs = 15 * 60_000;

/** If `image` is given, the hosts boot their own kernels from that image. */
export async function playScenario(
  { image, ...context }: HostContext & { readonly image?: string },
  scenario: Scenario,
  { keep, onLine }: PlayOptions,
): Promise<Result> {
  const { transcript } = scenario;
  const start = performance.now();
  const lines: string[] = [];
  const log = (line: string): void => {
    lines.push(line);
    onLine?.(line);
  };
  const hosts = Array.from({ length: transcript.hosts }, (_, index): LabHost => {
    const { kernels } = transcript;
    if (!image || !kernels) return new Host(context, index + 1);
    if (kernels === "own") return new UmlHost(context, index + 1, image);
    return new QemuHost(context, index + 1, image, kernels);
  });
  const limitMs = transcript.takesMs + hangTimeoutMs;
  const timeout = AbortSignal.timeout(limitMs);
  let detail: string | undefined;
  try {
    await boot(hosts, transcript.disk);
    await play(scenario, new Map(hosts.map((host) => [host.name, host])), log, timeout);
  } catch (error) {
    if (timeout.aborted) log(`The scenario hangs: no result after ${formatDurationMs(limitMs)}`);
    const journals = await Promise.all(hosts.map(journalTail));
    detail = [...lines, error instanceof Error ? error.message : String(error), ...journals]
      .join("\n");
  }
  if (!keep) { for (const host of hosts) await host.destroy(); }
  const seconds = (performance.now() - start) / 1000;
  return { scenario, outcome: detail === undefined ? "passed" : "failed", seconds, detail };
}

/** Returns the last journal lines of the agents on a host. */
async function journalTail(host: LabHost): Promise<string> {
  const argv = ["journalctl", "--quiet", "--identifier=khutulun", "--lines=15", "--no-hostname"];
  const { stdout } = await host.exec(argv, 10_000).catch(() => ({ stdout: "(no answer)" }));
  return `--- end of the journal of ${host.name}\n${stdout.trimEnd()}`;
}
