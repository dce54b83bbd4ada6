/** Reads what the cluster provides, from the records of witnesses and the answers of the front. */
import type { SiteAnswer, WitnessRecord, World } from "../world.ts";
import { siteNames, sitePaths, unlistedName, wildcardName } from "./model.ts";

/** A running witness. Its service and instance come from the name of its unit. */
export interface Replica extends WitnessRecord {
  readonly service: string;
  readonly node: string;
  readonly index: number;
}

export interface Snapshot {
  readonly replicas: readonly Replica[];
  /** The answer for each address. Absent if no host has a front. */
  readonly sites?: Readonly<Record<string, SiteAnswer>>;
  /** The floating address of a running front. */
  readonly address?: string;
}

/** Returns an address that a site serves. */
export function addressOf(site: string): string {
  return site.replace(wildcardName, unlistedName);
}

const addresses = Object.values(siteNames).flat()
  .flatMap((name) => sitePaths.map((path) => addressOf(`${name}${path}`)));

export async function takeSnapshot(world: World): Promise<Snapshot> {
  const [programs, sites] = await Promise.all([world.witnesses(), world.requestAll(addresses)]);
  // Only the simulated front is a witness.
  const replicas = programs.filter(({ role }) => role !== "front").map((record): Replica => {
    const parts = record.unit!.split(".").slice(1, -1);
    return { ...record, ...parseInstance(parts.pop()!), service: parts.join("/") };
  });
  const address = programs.map(({ variables }) => variables.LAW_ADDRESS).find(Boolean);
  return { replicas: replicas.sort((a, b) => a.unit!.localeCompare(b.unit!)), sites, address };
}

/** A replica that an update has started beside its predecessor has a suffix. */
export function parseInstance(id: string): Pick<Replica, "node" | "index"> {
  const [, node, index] = /^(.*)-(\d+)b*$/.exec(id) ?? [id, id, "0"];
  return { node, index: Number(index) };
}

export function replicasIn({ replicas }: Snapshot, service: string): Replica[] {
  return replicas.filter((each) => each.service === service);
}

/** Formats a snapshot, with one line for each replica and each served address. */
export function describeSnapshot({ replicas, sites, address }: Snapshot): string[] {
  const lines = replicas.map(({ service, node, index, host, pid, data, peers }) =>
    [
      `${service} ${node}-${index} (${host}, pid ${pid})`,
      ...Object.entries(data).filter(([, token]) => isToken(token))
        .map(([label, token]) => `${label} has ${token}`),
      ...Object.entries(peers).map(([label, answers]) => `${label} answers ${answers}`),
    ].join("; ")
  );
  const served = Object.entries(sites ?? {}).filter(([, { status }]) => status !== 404)
    .map(([address, { status, body }]) => `${address}: ${status} ${body}`);
  const floating = address ? [`a front has the address ${address}`] : [];
  return [...lines, ...floating, ...sites ? served : ["no front answers"]];
}

export function isToken(value: string): boolean {
  return value !== "" && !value.startsWith("!");
}
