/** Lost data: directories that a host has reported in shared storage, and of which it has neither records nor files any more. */
import { joinMessages, type Problem, problem, type ServiceRef } from "../../../../base/mod.ts";
import { mayHoldData } from "../../../../plan/mod.ts";
import { FileError } from "../../../../ports/mod.ts";
import type { HeldDirectorySpec, LocalStore } from "../../../../store/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { heldData } from "../../../services/data/held_data.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { restoreAdvice } from "./restore_advice.ts";

/** Returns the data directories of a service that a host has reported, and that are not among its local records. */
export async function unrecordedDirectories(
  own: Pick<LocalStore, "ledger">,
  state: ServiceState,
  host: string,
  records: readonly HeldDirectorySpec[],
): Promise<HeldDirectorySpec[]> {
  const status = state.observed.get(host);
  if (status === undefined) return [];
  // The oldest agents keep no records of directories. After an upgrade their ledger remains, and after a reinstallation it does not.
  const reported = status.holds ??
    ((await own.ledger.of(state.ref)).size > 0 ? [] : assumedDirectories(state, host));
  return reported.filter(({ directory: { id, vertex } }) => {
    const node = state.graph?.spec.clout.vertexes.get(vertex);
    return node && mayHoldData(node) && !records.some(({ directory }) => directory.id === id);
  });
}

function assumedDirectories(state: ServiceState, host: string): HeldDirectorySpec[] {
  const { items } = state.observed.get(host)!;
  return heldData(state).filter((each) => each.host === host).flatMap(({ directory, users }) => {
    const { id, vertex, index, epoch, plugin, pluginDigest } = directory;
    const path = items.find((each) => each.id === id && each.phase === "ready")?.attributes.path;
    if (typeof path !== "string") return [];
    return [{ directory: { id, vertex, index, epoch, plugin, pluginDigest }, users, path }];
  });
}

/**
 * Whether a path has content that the agent has not created itself, for example as the parent of another directory. A mounted file or
 * socket counts as content, and so does an unreadable directory.
 */
export async function hasData(
  { files, own }: Pick<AgentContext, "files" | "own">,
  path: string,
): Promise<boolean> {
  let names: readonly string[];
  try {
    names = (await files.list(path)).filter((name) => name !== "lost+found");
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    if (error.code === "ENOENT" || error.code === "EIO") return false;
    if (error.code === "ENOTDIR" || error.code === "EACCES") return true;
    throw error;
  }
  if (names.length === 0) return false;
  const created = new Set<string>();
  for (const ref of await own.ledger.services()) {
    for (const resource of [...(await own.ledger.of(ref)).values()].flat()) {
      created.add(resource.split(`:${path}/`).at(1)?.split("/")[0] ?? "");
    }
  }
  return names.some((name) => !created.has(name));
}

export function recordLoss(
  { host, recorder }: Pick<AgentContext, "host" | "recorder">,
  { namespace, service }: ServiceRef,
  item: string,
  path: string,
): Promise<void> {
  const ref = { namespace, service };
  return recorder.record({ ref, item, type: "data-lost", data: { host, path } });
}

export function notFound(path: string): string {
  return `The host has reported data in "${path}" and no longer has it, as after a reinstallation`;
}

export function unconfirmedFiles(path: string): string {
  return `The host has lost the data in "${path}". The files that are there now may be an unfinished copy`;
}

export function missingData(
  state: ServiceState,
  { host, options }: Pick<AgentContext, "host" | "options">,
  id: string,
  why: string,
  isLost = false,
): Problem {
  return problem("AGENT_DATA_MISSING", {
    what: `The data of ${id} is missing`,
    where: { host: options.hostName, subject: id },
    why,
    fix: joinMessages([
      `Mount its disk${isLost ? "" : ", or put its files back"}. The agent then starts the service`,
      ...restoreAdvice(state, host, id),
    ], "\n"),
  });
}
