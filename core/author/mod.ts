/**
 * Tools for plugin authors: creating a project, building it, and testing the plugin without an agent.
 *
 * A test `Case` holds a request, the host's recorded responses and the expected answer. `CaseRunner` calls the plugin
 * as an agent would, with the manifest's permissions, but never executes the steps.
 *
 *     const results = await new CaseRunner(plugin, environment).run(readCases(text, "folder.test.yaml"));
 */
export { type CaseResult, CaseRunner } from "./case_runner.ts";
export { type Case, type CaseFile, readCases } from "./cases.ts";
export { buildPlugin } from "./build_plugin.ts";
export { kitFiles, languageOf, newProject } from "./projects.ts";
export { recordInto } from "./record_into.ts";
export {
  type AuthorEnvironment,
  type FileTree,
  loadPlugin,
  type ToolCommand,
} from "./environment.ts";
