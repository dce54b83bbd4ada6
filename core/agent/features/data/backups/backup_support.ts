import { hasCapability, olderAgentProblem, type Problem } from "../../../../base/mod.ts";
import type { Clout } from "../../../../clout/mod.ts";
import { isSharedVolume, readBackups } from "../../../../plan/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { expectedHosts } from "../../../services/packages/host_versions.ts";

/** Refuses the backup of a shared volume if any host has an older agent, because that agent could not plan the service's failover. */
export async function unsupportedBackups(context: EngineContext, clout: Clout): Promise<Problem[]> {
  const targets = readBackups(clout).flatMap(({ templates }) => templates);
  const volume = clout.vertexes.values().find((each) =>
    isSharedVolume(each) && targets.includes(each.name)
  );
  if (volume === undefined) return [];
  const older = (await expectedHosts(context)).find((each) =>
    !hasCapability(each, "shared-backups")
  );
  const what = `Cannot back up the shared volume "${volume.name}"`;
  return older ? [olderAgentProblem(older, "shared-backups", { what })] : [];
}
