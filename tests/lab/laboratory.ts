import { fileURLToPath } from "node:url";
import { must, startDetached } from "./command.ts";
import { reap } from "./reap.ts";

const laboratoriesMax = 10;

/** The cache directory for lab runs and for the hosts' root file systems. */
export const labCache = Deno.env.get("KHUTULUN_LAB_CACHE") ?? "/var/cache/khutulun-lab";

/**
 * One lab run on this machine. Each run has its own number, folder and network, so that concurrent runs do not
 * interfere.
 *
 * The process that holds the lock owns the run. If that process dies, the lock is released, and the watchdog or the
 * next run removes the leftovers.
 */
export interface Laboratory {
  readonly number: number;
  /** The folder with all files of this run, such as `…/runs/3`. */
  readonly folder: string;
  /** The name prefix of the run's links, namespaces and control groups, such as `khlab3`. */
  readonly prefix: string;
  /** A folder that every host sees as `/mnt/lab`. */
  readonly shared: string;
  readonly lock: Deno.FsFile;
}

/** Locks a free lab number, removes the leftovers of its previous owner, and creates the run's network. */
export async function openLaboratory(cache: string): Promise<Laboratory> {
  const runs = `${cache}/runs`;
  await Deno.mkdir(runs, { recursive: true });
  for (let number = 0; number < laboratoriesMax; number++) {
    const lock = await tryLock(`${runs}/${number}.lock`);
    if (!lock) continue;
    const folder = `${runs}/${number}`;
    if (await isKept(folder)) {
      lock.close();
      continue;
    }
    const prefix = prefixOf(number);
    // A bridge without a folder means that a run with another cache directory uses this number.
    if (!await exists(folder) && await exists(`/sys/class/net/${prefix}`)) {
      lock.close();
      continue;
    }
    await reap(folder, prefix);
    await Deno.mkdir(`${folder}/shared`, { recursive: true });
    startWatchdog(runs, number);
    await makeBridge(prefix, number);
    return { number, folder, prefix, shared: `${folder}/shared`, lock };
  }
  throw new Error(
    `All ${laboratoriesMax} labs of this machine are in use: remove kept ones with --remove`,
  );
}

/** Removes all resources of a run and releases its number. Returns the resources that could not be removed. */
export async function closeLaboratory(laboratory: Laboratory): Promise<string[]> {
  const left = await reap(laboratory.folder, laboratory.prefix);
  laboratory.lock.close();
  return left;
}

/** Leaves the hosts running until `removeKept()`. Returns instructions for entering and removing them. */
export async function keepLaboratory(
  { number, folder, shared, lock }: Laboratory,
): Promise<string> {
  await Deno.writeTextFile(`${folder}/keep`, "");
  lock.close();
  return `
The hosts are still running. Each has ${shared} mounted at /mnt/lab.
  deno task lab --enter ${number}/h1
  deno task lab --enter ${number}/h1 systemctl status
  deno task lab --remove ${number}`;
}

/**
 * Removes kept and abandoned runs, limited to `wanted` unless that is empty. Returns the numbers of the removed runs.
 */
export async function removeKept(cache: string, wanted: readonly number[]): Promise<number[]> {
  const removed: number[] = [];
  for (let number = 0; number < laboratoriesMax; number++) {
    if (wanted.length > 0 && !wanted.includes(number)) continue;
    const folder = `${cache}/runs/${number}`;
    if (!await exists(folder)) continue;
    const lock = await tryLock(`${cache}/runs/${number}.lock`);
    if (!lock) continue;
    await reap(folder, prefixOf(number));
    lock.close();
    removed.push(number);
  }
  return removed;
}

/**
 * Returns the name prefix of a run's kernel objects. The prefix is short because link names are limited to 15 bytes.
 */
export function prefixOf(number: number): string {
  return `khlab${number}`;
}

/** Returns the IP address of a host, given the number of its run and its own number. */
export function addressOf(number: number, host: number): string {
  return `10.99.${70 + number}.${10 + host}`;
}

export async function isKept(folder: string): Promise<boolean> {
  return await exists(`${folder}/keep`);
}

async function makeBridge(bridge: string, number: number): Promise<void> {
  await must(["ip", "link", "add", bridge, "type", "bridge"]);
  await must(["ip", "address", "add", `10.99.${70 + number}.1/24`, "dev", bridge]);
  // The machine's other addresses must not collide with addresses that a scenario gives to its hosts.
  await Deno.writeTextFile(`/proc/sys/net/ipv4/conf/${bridge}/arp_ignore`, "1");
  await must(["ip", "link", "set", bridge, "up"]);
}

function startWatchdog(runs: string, number: number): void {
  const script = fileURLToPath(new URL("./watchdog.ts", import.meta.url));
  startDetached([Deno.execPath(), "run", "-A", script, runs, String(number)]);
}

async function tryLock(path: string): Promise<Deno.FsFile | undefined> {
  const file = await Deno.open(path, { create: true, write: true });
  if (await file.tryLock(true)) return file;
  file.close();
  return undefined;
}

async function exists(path: string): Promise<boolean> {
  return await Deno.stat(path).then(() => true, () => false);
}
