/** Checks the deploys and deletions that concern shared volumes. Neither of them moves or deletes files on a share. */
import {
  formatServiceRef,
  isMemoryFileSystem,
  joinMessages,
  type Message,
  message,
  parentOf,
  type Problem,
  problem,
  type ServiceRef,
  shellLine,
  suggest,
} from "../../../../base/mod.ts";
import type { Clout, Edge, Vertex } from "../../../../clout/mod.ts";
import {
  contentKind,
  type DirectoryFact,
  type FactsChange,
  isDirectoryNode,
  isSharedVolume,
  mayHoldData,
  mountedType,
} from "../../../../plan/mod.ts";
import type { AssessedChange } from "../../../engine/deploy_hooks.ts";
import { listKept, overlaps } from "../../../services/data/kept_data.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { readShares } from "../../../services/data/host_shares.ts";
import { usersOfNode } from "./directory_facts.ts";

export interface SharedDataFacts extends FactsChange {
  /** The nodes that move to, from or between shares. Their data is described only here. */
  readonly moved: ReadonlySet<string>;
}

/** Describes the data that is bound to no host. All replicas of a node find the same files, so the facts name nodes. */
export async function sharedDataFacts(
  context: Pick<AgentContext, "files" | "store">,
  change: AssessedChange,
): Promise<SharedDataFacts> {
  const { after, before } = change;
  const moves = await movedVolumes(context, change);
  const factOf = (clout: Clout, { id, name }: Vertex, data: readonly string[]): DirectoryFact => {
    const writers = (node: string, { properties }: Edge): string[] =>
      properties.get("read_only") !== true || moves.has(id) || clout === after?.clout ? [node] : [];
    return { id: name, vertex: id, index: 0, users: usersOfNode(clout, id, writers), data };
  };
  const staying = [...before?.clout.vertexes.values() ?? []]
    .filter((each) => hasSharedData(each) && !moves.has(each.id));
  const old = [
    ...staying.map((each) => ({
      ...factOf(before!.clout, each, [each.id]),
      location: pathOf(each),
    })),
    ...[...moves].map(([id, { from, loss }]) => {
      const { clout } = before?.clout.vertexes.has(id) ? before : after!;
      return { ...factOf(clout, clout.vertexes.get(id)!, [`at ${from}`]), location: from, loss };
    }),
  ].filter(({ users }) => users.length > 0);
  const next = [...after?.clout.vertexes.values() ?? []].filter(isDirectoryNode).flatMap((each) => {
    const data = staying.filter((it) => it.id === each.id || isSamePlace(it, each)).map((it) =>
      it.id
    );
    const isNew = moves.has(each.id) ||
      hasSharedData(each) && data.length === 0 && !before?.clout.vertexes.has(each.id);
    if (data.length === 0 && !isNew) return [];
    const fact = factOf(after!.clout, each, data);
    return isNew ? { ...fact, replacement: "empty" } as const : fact;
  });
  return {
    before: { directories: old },
    after: { directories: old.length > 0 ? next : [] },
    moved: new Set(moves.keys()),
  };
}

function hasSharedData(vertex: Vertex): boolean {
  return isDirectoryNode(vertex) && !mayHoldData(vertex) &&
    contentKind(vertex.properties.get("content")) !== "scratch" &&
    !isMemoryFileSystem(mountedType(vertex) ?? "");
}

function isSamePlace(one: Vertex, other: Vertex): boolean {
  const property = mountedType(one) === undefined ? "path" : "source";
  const place = one.properties.get(property);
  return typeof place === "string" && place === other.properties.get(property);
}

/** Returns the directory nodes that move to, from or between shares, each with its old path and the steps that move its files. */
async function movedVolumes(
  { files, store }: Pick<AgentContext, "files" | "store">,
  { after, before, state }: AssessedChange,
): Promise<ReadonlyMap<string, { readonly from: string } & Pick<DirectoryFact, "loss">>> {
  const moves = new Map<string, { from: string } & Pick<DirectoryFact, "loss">>();
  for (const next of after?.clout.vertexes.values() ?? []) {
    const old = before?.clout.vertexes.get(next.id);
    const wasShared = old !== undefined && isSharedVolume(old);
    if (!wasShared && !isSharedVolume(next)) continue;
    const records = wasShared
      ? []
      : old
      ? [...state.observed].flatMap(([host, { holds = [] }]) =>
        holds.map((each) => ({ ...each, host }))
      )
      : await listKept(store, state.ref);
    const local = records.find(({ directory }) => directory.vertex === next.id);
    const from = local?.path ?? (old && pathOf(old));
    if (from === undefined || from === pathOf(next)) continue;
    const isMistyped = isSharedVolume(next) &&
      !(await readShares(files)).some(({ at }) => overlaps(at, pathOf(next) ?? ""));
    const loss = {
      code: "PLAN_DATA_UNCOPIED",
      what: `The files of "${next.name}" of "${formatServiceRef(state.ref)}" must be moved by hand`,
      why: `A deploy does not move them from "${from}"${local ? ` on host "${local.host}"` : ""}`,
      fix: isMistyped
        ? "Correct the path first, or repeat the command on a host that has the share"
        : joinMessages(movingSteps(state.ref, next, from, old !== undefined), "\n"),
    } as const;
    moves.set(next.id, { from, loss });
  }
  return moves;
}

/** The steps leave no outdated copy that a later deploy could return to. `mv -T` refuses a target that has files. */
function movingSteps(ref: ServiceRef, next: Vertex, from: string, isDeployed: boolean): Message[] {
  const [service, to] = [formatServiceRef(ref), pathOf(next)];
  const deploy = "Repeat this command with --confirm";
  const restore = [
    "data",
    "restore",
    service,
    `${next.name}-0`,
    "--from",
    from,
    "--confirm",
  ];
  const steps = isSharedVolume(next) && to !== undefined
    ? [
      `Move the files, as root on the host that has them: ${
        shellLine(["mkdir", "-p", "-m", "700", parentOf(to)])
      } && ${shellLine(["mv", "-T", from, to])}`,
      deploy,
    ]
    : [deploy, message("Copy the files: ", suggest(shellLine(restore)))];
  return isDeployed
    ? [
      message("Stop the service: ", suggest(`service stop ${service}`)),
      ...steps,
      message("Start the service: ", suggest(`service start ${service}`)),
    ]
    : steps;
}

/** The state's directory is copied by its backups, and retired by a move. */
export function volumesInState(clout: Clout, state: string): Problem[] {
  return sharedPaths(clout).filter((path) => overlaps(path, state)).map((path) =>
    problem("PLAN_PATH_SHARED", {
      what: `The shared volume "${path}" overlaps the cluster's state in "${state}"`,
      fix: "Use another share, or a directory beside the state",
    })
  );
}

/** Returns the warnings for a deleted service. */
export function stayingVolumes(clout: Clout | undefined): Problem[] {
  return sharedPaths(clout).map((path) =>
    problem("PLAN_DATA_LEFT", {
      severity: "warning",
      what: `The files in "${path}" stay on the share`,
      why: "A deploy with the same shared volume uses them again",
      fix: "If you no longer need them, delete that directory",
    })
  );
}

function sharedPaths(clout: Clout | undefined): string[] {
  return [...clout?.vertexes.values() ?? []].filter(isSharedVolume).flatMap((each) =>
    pathOf(each) ?? []
  );
}

function pathOf({ properties }: Vertex): string | undefined {
  const path = properties.get("path");
  return typeof path === "string" ? path : undefined;
}
