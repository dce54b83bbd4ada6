/** Measures how much of a disk each service uses: its directories, private temporary files and the writable layers of its containers. */
import { fail, formatServiceRef } from "../../../../base/mod.ts";
import { ifMissing } from "../../../../ports/mod.ts";
import { mountOf, parseMounts } from "../../../../store/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { directoryPrefixes } from "../../../runtime/fencing/load_meter.ts";
import { type LocalResource, localResources } from "./local_resources.ts";

export type DiskUnit = "bytes" | "inodes";
export type ListSetAside = () => Promise<readonly { readonly aside: string }[]>;

export interface DiskUser {
  readonly name: string;
  readonly amount: number;
  /** The user's largest directory. */
  readonly path?: string;
}

const timeoutMs = 5 * 60_000;

export async function findDiskUsers(
  context: AgentContext,
  setAside: ListSetAside,
  mountPoint: string,
  unit: DiskUnit,
): Promise<DiskUser[]> {
  const { files, meter, processes, shutdown } = context;
  const owners = new Map([
    ...(await serviceDirectories(context)).map(({ name, ref }) =>
      [name, `service ${formatServiceRef(ref)}`] as const
    ),
    ...(await setAside()).map(({ aside }) => [aside, "set-aside data"] as const),
  ]);
  const mounts = parseMounts(await files.readText("/proc/self/mountinfo"));
  const same = meter?.disks?.find(({ at }) => at === mountPoint)?.mountPoints ?? [];
  // Container storage is a bind mount of its own.
  const devices = same.map((at) => mountOf(mounts, at)?.source).filter((each) =>
    each?.includes("/")
  );
  const isOnDisk = ({ at = "", source = "" } = {}): boolean =>
    same.includes(at) || devices.includes(source);
  const paths = [...owners.keys()].filter((path) => isOnDisk(mountOf(mounts, path)));
  // The option --one-file-system would skip all files of an overlay.
  const nested = mounts.filter(({ at }) => paths.some((path) => at.startsWith(`${path}/`))).map((
    { at },
  ) => `--exclude=${at}`);
  if (paths.length === 0) return [];
  // du also fails if a file disappears meanwhile, so its exit code says nothing about the totals.
  const { failure, stdout } = await processes.run({
    argv: [
      "nice",
      "du",
      "-s0",
      ...nested,
      unit === "bytes" ? "-B1" : "--inodes",
      "--files0-from=-",
    ],
    stdin: paths.join("\0"),
    timeoutMs,
  }, shutdown.signal);
  if (failure) {
    fail("AGENT_HOST_UNKNOWN", {
      what: `The largest users are unknown, because du failed (${failure})`,
    });
  }
  const sizes = [...stdout.matchAll(/(\d+)\t([^\0]+)/g)].map(([, amount, path]) => ({
    amount: Number(amount),
    path,
  }))
    .sort((a, b) => b.amount - a.amount);
  return [...Map.groupBy(sizes, ({ path }) => owners.get(path) ?? path)].map(([name, all]) => ({
    name,
    amount: all.reduce((sum, { amount }) => sum + amount, 0),
    path: all[0].path,
  }));
}

async function serviceDirectories(context: AgentContext): Promise<LocalResource[]> {
  const units = await localResources(context, "unit:");
  const found = (await Promise.all(directoryPrefixes.map((each) => localResources(context, each))))
    .flat();
  // See PrivateTmp= in systemd.exec(5).
  for (const folder of ["/tmp", "/var/tmp"]) {
    for (const entry of await context.files.list(folder).catch(ifMissing([]))) {
      const owner = entry.startsWith("systemd-private-") &&
        units.find(({ name }) => entry.includes(`-${name}-`));
      if (owner) found.push({ ...owner, name: `${folder}/${entry}` });
    }
  }
  const caches = (await localResources(context, "other:builder:")).map((each) => ({
    ...each,
    name: `/var/lib/containers/khutulun-builds/${each.name}`,
  }));
  const releases = await localResources(context, "other:builds:");
  return [...found, ...caches, ...releases, ...await writableLayers(context, units)];
}

/** Finds the overlay directories in which the units' processes have their root. */
async function writableLayers(
  { files }: AgentContext,
  units: readonly LocalResource[],
): Promise<LocalResource[]> {
  // A process can exit at any moment.
  const read = (pid: string, name: string): Promise<string> =>
    files.readText(`/proc/${pid}/${name}`).catch(() => "");
  const layerOf = async (pid: string): Promise<string | undefined> =>
    mountOf(parseMounts(await read(pid, "mountinfo")), "/")?.options.find((each) =>
      each.startsWith("upperdir=")
    )
      ?.slice("upperdir=".length);
  const own = await layerOf("self");
  const found: LocalResource[] = [];
  for (const pid of (await files.list("/proc")).filter((each) => /^\d+$/.test(each))) {
    const groups = (await read(pid, "cgroup")).split(/[/\n]/);
    const owner = units.find(({ name }) => groups.includes(name));
    const layer = owner && await layerOf(pid);
    if (owner && layer && layer !== own) found.push({ ...owner, name: layer });
  }
  return found;
}
