/** Checks the deploys and deletions that concern shared volumes. Neither of them moves or deletes files on a share. */
import {
  formatServiceRef,
  parentOf,
  type Problem,
  problem,
  type ServiceRef,
  shellLine,
} from "../../../../base/mod.ts";
import type { Clout, Vertex } from "../../../../clout/mod.ts";
import { isSharedVolume } from "../../../../plan/mod.ts";
import type { PlannedGeneration } from "../../../engine/deploy_hooks.ts";
import { listKept, overlaps } from "../../../services/data/kept_data.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { readShares } from "../../../services/data/host_shares.ts";

/** Returns a warning for each directory that moves to, from or between shares. The change needs confirmation. */
export async function movedVolumes(
  { files, store }: Pick<AgentContext, "files" | "store">,
  { clout, state }: Pick<PlannedGeneration, "clout" | "state">,
): Promise<Problem[]> {
  const problems: Problem[] = [];
  for (const next of clout.vertexes.values()) {
    const old = state.graph?.spec.clout.vertexes.get(next.id);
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
    problems.push(problem("PLAN_DATA_UNCOPIED", {
      severity: "warning",
      what: `The files of "${next.name}" of "${formatServiceRef(state.ref)}" must be moved by hand`,
      why: `A deploy does not move them from "${from}"${local ? ` on host "${local.host}"` : ""}`,
      fix: isMistyped
        ? "Correct the path first, or repeat the command on a host that has the share"
        : movingSteps(state.ref, next, from, old !== undefined).join("\n"),
    }));
  }
  return problems;
}

/** The steps leave no outdated copy that a later deploy could return to. `mv -T` refuses a target that has files. */
function movingSteps(ref: ServiceRef, next: Vertex, from: string, isDeployed: boolean): string[] {
  const [service, to] = [formatServiceRef(ref), pathOf(next)];
  const deploy = "Repeat this command with --confirm";
  const restore = [
    "khutulun",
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
      `Move the files: ${shellLine(["mkdir", "-p", "-m", "700", parentOf(to)])} && ${
        shellLine(["mv", "-T", from, to])
      }`,
      deploy,
    ]
    : [deploy, `Copy the files: ${shellLine(restore)}`];
  return isDeployed
    ? [
      `Stop the service: khutulun service stop ${service}`,
      ...steps,
      `Start the service: khutulun service start ${service}`,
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
