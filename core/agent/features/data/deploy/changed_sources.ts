import {
  formatServiceRef,
  isMemoryFileSystem,
  joinMessages,
  message,
  type Problem,
  problem,
  suggest,
} from "../../../../base/mod.ts";
import type { Clout, Vertex } from "../../../../clout/mod.ts";
import { contentKind, type Instance, mountedType } from "../../../../plan/mod.ts";
import { usersOf } from "../../../services/data/held_data.ts";
import { observedHere, type ServiceState } from "../../../services/state/service_state.ts";
import { wire } from "../../../services/state/wiring.ts";

/**
 * Rejects a change of the mount source of a directory that running programs write to, because they would lose their
 * data. Users must stop the programs first, which gives them time to copy the data.
 */
export function changedSources(
  state: ServiceState,
  clout: Clout,
  planned: readonly Instance[],
): Problem[] {
  const before = state.graph?.spec.clout;
  if (before === undefined) return [];
  const changed = state.instances.filter((each) => {
    const [old, now] = [before, clout].map(({ vertexes }) => vertexes.get(each.vertex));
    return old && now && isWritten(old) &&
      (mountedType(now) !== undefined || !now.properties.has("source")) &&
      old.properties.get("source") !== now.properties.get("source") &&
      observedHere(state, each)?.phase === "ready";
  });
  if (changed.length === 0) return [];
  const wiring = wire(before, state.instances);
  const running = new Set(planned.filter(({ want }) => want === "running").map(({ id }) => id));
  const stopped = new Set(
    state.instances.filter(({ want }) => want !== "running").map(({ id }) => id),
  );
  return changed.flatMap((each) => {
    const users = usersOf(before, wiring, each).filter((id) => running.has(id) && !stopped.has(id));
    if (users.length === 0) return [];
    const [from, to] = [before, clout].map(({ vertexes }) =>
      vertexes.get(each.vertex)!.properties.get("source")
    );
    const service = formatServiceRef(state.ref);
    const next = to === undefined ? "the disk of the host" : `"${to}"`;
    return problem("PLAN_SOURCE", {
      what: `Cannot change the source of ${each.id} while ${users.join(", ")} uses it`,
      where: { host: each.host, subject: each.id },
      why:
        `The service's data is on "${from}", but the service would start using the contents of ${next}`,
      fix: joinMessages([
        message("Stop it: ", suggest(`service stop ${service}`)),
        to === undefined
          ? `Deploy again, and copy the files from "${from}" to the directory`
          : `Copy the files to "${to}", and deploy again`,
        message("Then start it: ", suggest(`service start ${service}`)),
      ], "\n"),
    });
  });
}

/** Whether the node is a writable mount that holds persistent data. */
function isWritten(vertex: Vertex): boolean {
  const type = mountedType(vertex);
  const options = vertex.properties.get("options");
  const isReadOnly = typeof options === "string" && options.split(",").includes("ro");
  return type !== undefined && !isMemoryFileSystem(type) && !isReadOnly &&
    contentKind(vertex.properties.get("content")) !== "scratch";
}
