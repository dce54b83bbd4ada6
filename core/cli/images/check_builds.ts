import { type Client, ProblemsError, toProblems } from "../../api/mod.ts";
import { hasErrors, joinPath } from "../../base/mod.ts";
import { explainOldAgent } from "../client/with_agent.ts";
import type { CliEnvironment } from "../environment.ts";
import type { SourceUpload } from "../files/source_upload.ts";
import { escapingLinkIn } from "../folders/list_folder.ts";
import { printProblems } from "../render/problems.ts";
import { readBuildSyntax } from "./build_syntax.ts";

/** Asks whether the hosts can run the builds of an upload. Prints the warnings, and throws the errors. */
export async function checkBuilds(
  env: CliEnvironment,
  client: Client,
  { buildFiles = [], folders = [] }: SourceUpload,
  namespace: string,
): Promise<void> {
  const syntax = await readBuildSyntax(env, buildFiles);
  const [link] = folders.flatMap(({ local, name }) => {
    const found = escapingLinkIn(local?.entries ?? []);
    return found ? [joinPath(name, found.path)] : [];
  });
  if (syntax.length === 0 && link === undefined) return;
  const { problems } = await client.call("checkBuilds", {
    path: { namespace },
    body: { syntax, link },
  }).catch((error) => {
    const isOld = toProblems(error, "check the builds")[0].code === "API_NOT_FOUND";
    return isOld && link === undefined
      ? { problems: [] }
      : explainOldAgent(`upload the link "${link}"`)(error);
  });
  if (hasErrors(problems)) throw new ProblemsError(problems);
  await printProblems(env, problems);
}
