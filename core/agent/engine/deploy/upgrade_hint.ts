import type { Problem } from "../../../base/mod.ts";
import { formatOtherVersions, hostsOfOtherVersions } from "../../services/packages/built_in.ts";
import type { EngineContext } from "../engine_context.ts";

/** Explains that a built-in profile is missing because the upgrade is unfinished. The compiler would suggest the earlier version. */
export async function withUpgradeHint(
  context: EngineContext,
  problems: readonly Problem[],
): Promise<readonly Problem[]> {
  const isMissing = ({ code, what }: Problem): boolean =>
    code === "TOSCA_PROFILE_UNKNOWN" && what.includes('"org.khutulun:1.1"');
  const hosts = problems.some(isMissing) ? await hostsOfOtherVersions(context) : [];
  if (hosts.length === 0) return problems;
  const hint = {
    why: formatOtherVersions(hosts),
    fix: "Run khutulun install with the same version on every host",
  };
  return problems.map((each) => isMissing(each) ? { ...each, ...hint } : each);
}
