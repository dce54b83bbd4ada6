import {
  fail,
  formatServiceRef,
  isDnsLabel,
  message,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import { type HeldData, insideEdges, type Instance } from "../../../../plan/mod.ts";
import { sha256 } from "../../../../store/mod.ts";
import { heldData } from "../../../services/data/held_data.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { wire } from "../../../services/state/wiring.ts";
import type { DataContext } from "./data_context.ts";
import { readMounts } from "./read_mounts.ts";

/** A group of instances that move together, and their data directories. */
export interface MovedData {
  readonly instances: readonly Instance[];
  readonly directories: readonly HeldData[];
}

/** Returns the group that moves with an instance: its directories, their other users, and nested instances. */
export function movedWith(state: ServiceState, instance: Instance): MovedData {
  const held = heldData(state).filter(({ host }) => host === instance.host);
  const users = new Set([instance.id]);
  const directories = new Set<HeldData>();
  const nested = nestedIn(state);
  for (const user of users) {
    for (const pair of nested.filter((one) => one.includes(user))) {
      for (const other of pair) users.add(other);
    }
    for (const each of held.filter((one) => one.users.includes(user))) {
      directories.add(each);
      for (const other of each.users) users.add(other);
    }
  }
  const instances = state.instances.filter(({ id, host, want }) =>
    users.has(id) && host === instance.host && want !== "absent"
  );
  return { instances, directories: [...directories] };
}

/** Returns the pairs of instances in which one instance runs inside the other. */
function nestedIn({ graph, instances }: ServiceState): (readonly string[])[] {
  const clout = graph?.spec.clout;
  const isNested = [...clout?.vertexes.values() ?? []].some((each) => insideEdges(each).length > 0);
  if (clout === undefined || !isNested) return [];
  return [...wire(clout, instances).byId.values()].filter(({ edge, source }) =>
    insideEdges(clout.vertexes.get(source.vertex)!).includes(edge)
  ).map(({ source, target }) => [source.id, target.id]);
}

const prefix = "moved ";

/** Returns the restore key that identifies the data of a move in a graph. */
export function movedKey(move: string): string {
  return prefix + move;
}

/** Returns the move id in a restore key, or `undefined` if the data did not come from a move. */
export function moveOf(key: string): string | undefined {
  return key.startsWith(prefix) ? key.slice(prefix.length) : undefined;
}

const digestCharacters = 12;

/** Returns the id by which another host requests a directory of a service. */
export function copySourceId({ namespace, service }: ServiceRef, directory: string): string {
  const digest = sha256(directory).slice("sha256:".length, "sha256:".length + digestCharacters);
  return `${namespace}.${service}.${digest}`;
}

/** Finds a directory by its copy source id. Fails if its disk is not mounted, because the path may then be empty. */
export async function findCopySource(
  { files, own }: Pick<DataContext, "files" | "own">,
  id: string,
): Promise<{ readonly path: string } | undefined> {
  const [namespace, service] = id.split(".");
  if (!isDnsLabel(namespace ?? "") || !isDnsLabel(service ?? "")) return undefined;
  const ref = { namespace, service };
  const { marks = [] } = await own.marks(ref).read() ?? {};
  const found = marks.find(({ directory }) => copySourceId(ref, directory.id) === id);
  if (found?.isLost) {
    fail("AGENT_DATA_MISSING", {
      what: `Cannot copy the data of ${found.directory.id}: it is missing`,
      fix: message("See: ", suggest(`why ${formatServiceRef(ref)}`)),
    });
  }
  if (found?.mount === undefined) return found;
  if ((await readMounts(files)).some(({ at }) => at === found.mount)) return found;
  fail("COPY_UNMOUNTED", {
    what: `Cannot copy the data of ${found.directory.id}: its disk is missing`,
    why: `"${found.path}" is on the file system of "${found.mount}", which is not mounted`,
    fix: "Mount it, then try again",
  });
}
