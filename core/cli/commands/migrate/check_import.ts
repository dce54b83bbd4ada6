import { ProblemsError } from "../../../api/mod.ts";
import { problem } from "../../../base/mod.ts";
import type { ImportResult } from "../../../import/mod.ts";
import { generatedSources } from "../../compose/generated_sources.ts";
import { whereIs } from "../../compose/locate_problems.ts";
import type { CliEnvironment } from "../../environment.ts";
import { builtInProfiles } from "../tosca/registered_profiles.ts";

/**
 * Validates a generated template, and throws its errors at the lines of the imported files. Artifacts are not looked up,
 * because a note already reports a file that does not exist yet.
 */
export async function checkImport(
  env: CliEnvironment,
  result: ImportResult,
  folder: string,
): Promise<void> {
  const { validate } = await import("../../../tosca/mod.ts");
  const { problems } = await validate({
    ...generatedSources(env, folder, result.template),
    profiles: await builtInProfiles(env),
  });
  const errors = problems.filter(({ severity }) => severity === "error").map((error) => {
    const { position } = error.where ?? {};
    const source = position && result.sourceOf(position.line, position.column);
    const { where: _, ...cause } = error;
    return problem("IMPORT_INVALID", {
      what: `Cannot import "${result.project}": the generated template is not valid`,
      ...(source && { where: whereIs(env, result, source) }),
      fix: "Correct the setting, and import again. Nothing was written",
      cause,
    });
  });
  if (errors.length > 0) throw new ProblemsError(errors);
}
