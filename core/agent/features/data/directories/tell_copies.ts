import { compareStrings, sameJson } from "../../../../base/mod.ts";
import type { Clock, Processes } from "../../../../ports/mod.ts";
import type { AsideSpec, HostDataSpec, SingleWriterDocument } from "../../../../store/mod.ts";
import { hourMs, keptHours } from "./kept_hours.ts";
import type { Records } from "./records.ts";

/** The maximum number of paths in one du(1) call. */
const measuredTogetherMax = 200;

/** A host publishes only this many of its newest copies. */
const toldMax = 2_000;

/** Measures new copies with du(1). Each copy is measured once, because set-aside data does not change. */
export async function measureCopies(
  records: Records,
  copies: readonly KeptCopy[],
  processes: Processes,
  { timeoutMs, signal }: { readonly timeoutMs: number; readonly signal?: AbortSignal },
): Promise<void> {
  const unmeasured = copies.filter(({ sizeBytes, purging, unmounted }) =>
    sizeBytes === undefined && !purging && unmounted === undefined
  ).slice(0, measuredTogetherMax);
  if (unmeasured.length === 0) return;
  const paths = unmeasured.map(({ aside }) => aside);
  const argv = ["du", "-s", "--block-size=1", "--", ...paths];
  const { stdout } = await processes.run({ argv, timeoutMs }, signal);
  const sizes = new Map(
    stdout.split("\n").map((line) => line.split("\t")).map(([size, path]) => [path, Number(size)]),
  );
  for (const { copy, aside } of unmeasured) {
    const sizeBytes = sizes.get(aside);
    if (sizeBytes !== undefined) await records.change(copy, { sizeBytes });
  }
}

/** Writes the list of a host's copies to shared storage, if the list has changed. */
export async function tellCopies(
  copies: readonly KeptCopy[],
  hours: number,
  document: SingleWriterDocument<HostDataSpec>,
  clock: Clock,
): Promise<void> {
  const newest = [...copies].sort((a, b) =>
    a.hours - b.hours || compareStrings(a.at, b.at) || compareStrings(a.copy, b.copy)
  ).slice(-toldMax);
  const aside: HostDataSpec["aside"] = newest.map(
    ({ hours: since, mount: _, inode: _inode, isAwaited, ...each }) => ({
      ...each,
      ...(!isAwaited && {
        ...(hours > since && { ageHours: Math.floor((hours - since) * 100) / 100 }),
        until: dayIn(keptHours - (hours - since), clock),
      }),
    }),
  );
  const before = await document.read();
  if (!sameJson(before?.aside ?? [], aside)) await document.write({ aside });
}

function dayIn(hours: number, clock: Clock): string {
  return new Date(clock.nowMs() + hours * hourMs).toISOString().slice(0, "2027-01-17".length);
}

/** A set-aside directory. While its disk is not mounted, `unmounted` is the mount point. */
export type KeptCopy = AsideSpec & { readonly unmounted?: string };
