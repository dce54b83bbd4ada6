import { message, type Problem, suggest, withParts } from "../../../base/mod.ts";
import { describeOtherVersions } from "../../services/packages/host_versions.ts";
import type { EngineContext } from "../engine_context.ts";
import type { Compiled } from "./compile_request.ts";

/** Explains that the profile 1.1 is missing because an upgrade is unfinished. The compiler would only suggest 1.0. */
export async function withUpgradeHint(
  context: EngineContext,
  { problems, profiles = {} }: Pick<Compiled, "problems" | "profiles">,
): Promise<readonly Problem[]> {
  const isUnknown = ({ code }: Problem): boolean => code === "TOSCA_PROFILE_UNKNOWN";
  if ("org.khutulun:1.1" in profiles || !problems.some(isUnknown)) return problems;
  const versions = await describeOtherVersions(context);
  if (versions === undefined) return problems;
  const fix = message(
    "For org.khutulun:1.1, run ",
    suggest("install", "host"),
    " with the same version on every host",
  );
  return problems.map((each) =>
    isUnknown(each) ? withParts({ ...each, why: `${each.why}. ${versions}`, fix }) : each
  );
}
