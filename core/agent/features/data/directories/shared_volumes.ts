/** Keeps the users of a shared volume from starting without their files. */
import { formatServiceRef, type Problem, problem, shellLine } from "../../../../base/mod.ts";
import type { Clout, Vertex } from "../../../../clout/mod.ts";
import { isSharedVolume } from "../../../../plan/mod.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import type { DataContext } from "./data_context.ts";

/** Returns a problem if the path is on a local disk, where each host would have different files. */
export async function notOnShare(
  { disks, options }: DataContext,
  id: string,
  path: string,
): Promise<Problem | undefined> {
  if ((await disks.of(path))?.isShared) return undefined;
  return problem("AGENT_DATA_MISSING", {
    what: `The shared volume ${id} is not on a share`,
    where: { host: options.hostName, subject: id },
    why: `"${path}" is on a local file system`,
    fix: "Correct the path, or add the share to /etc/fstab on every host",
  });
}

/** Returns a warning for each directory that moves to, from or between shares. Its files do not follow, so the change needs confirmation. */
export function movedVolumes({ graph, observed, ref }: ServiceState, clout: Clout): Problem[] {
  const pathOf = ({ properties }: Vertex): unknown => properties.get("path");
  return [...clout.vertexes.values()].flatMap((next) => {
    const old = graph?.spec.clout.vertexes.get(next.id);
    if (old === undefined || !isSharedVolume(old) && !isSharedVolume(next)) return [];
    const [held] = [...observed].flatMap(([host, { holds = [] }]) =>
      holds.filter(({ directory }) => directory.vertex === old.id && !isSharedVolume(old)).map((
        { path },
      ) => ({ host, path }))
    );
    const [from, to] = [held?.path ?? pathOf(old), pathOf(next)];
    if (typeof from !== "string" || from === to) return [];
    const service = formatServiceRef(ref);
    const steps = typeof to === "string"
      ? [
        `Stop the service: khutulun service stop ${service}`,
        `Copy the files${held ? ` on ${held.host}` : ""}: ${shellLine(["mkdir", "-p", to])} && ${
          shellLine(["cp", "-aT", from, to])
        }`,
        `Repeat this command with --confirm, then run: khutulun service start ${service}`,
      ]
      : [
        "Repeat this command with --confirm",
        `Then fetch the files: ${
          shellLine([
            "khutulun",
            "data",
            "restore",
            service,
            `${next.name}-0`,
            "--from",
            from,
            "--confirm",
          ])
        }`,
      ];
    return [problem("PLAN_DATA_UNCOPIED", {
      severity: "warning",
      what: `The files of "${next.name}" of "${service}" must be copied by hand`,
      why: `The files are in "${from}", and a deploy copies no files to or from a share`,
      fix: steps.join("\n"),
    })];
  });
}
