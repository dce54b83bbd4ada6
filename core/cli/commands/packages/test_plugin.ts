import {
  type CaseResult,
  CaseRunner,
  loadPlugin,
  readCases,
  recordInto,
} from "../../../author/mod.ts";
import { fail, type Json } from "../../../base/mod.ts";
import { writeYaml } from "../../../yaml/mod.ts";
import type { CliEnvironment } from "../../environment.ts";
import { exitCodes } from "../../exit_codes.ts";
import { awaitWrite, readFile } from "../../files/user_files.ts";
import { formatCount } from "../../render/count.ts";
import { formatProblem } from "../../render/problems.ts";
import { painter } from "../../render/terminal/style.ts";

export interface TestFlags {
  readonly cases?: readonly string[];
  readonly record?: boolean;
}

const casesSuffix = ".test.yaml";

/** `plugin test`: runs the plugin's test cases, and prints the differences between expected and actual results. */
export async function testPlugin(
  env: CliEnvironment,
  flags: TestFlags,
  folder = ".",
): Promise<number> {
  const workbench = await env.workbench();
  const plugin = await readPlugin(env, folder);
  const bench = new CaseRunner(plugin, workbench);
  let [passed, failed] = [0, 0];
  for (const path of flags.cases ?? await findCaseFiles(env, folder)) {
    let text = new TextDecoder().decode(await readFile(env, path));
    if (flags.record) {
      const recording = await recordInto(text, readCases(text, path), bench, workbench);
      ({ text } = recording);
      if (recording.recorded > 0) await awaitWrite(path, env.files.write(path, text));
      const calls = formatCount(recording.recorded, "call");
      env.stderr.write(`Recorded the host's state for ${calls} in "${path}"\n`);
    }
    env.stdout.write(`${path}\n`);
    for (const result of await bench.run(readCases(text, path))) {
      env.stdout.write(formatResult(env, result));
      if (isPassed(result)) passed++;
      else failed++;
    }
  }
  env.stdout.write(`${passed} passed, ${failed} failed\n`);
  await workbench.runtime.close();
  return failed > 0 ? exitCodes.failed : exitCodes.ok;
}

/** Reads `plugin.yaml` and `plugin.wasm` from `dist/` if the plugin was built, or else from the folder itself. */
async function readPlugin(env: CliEnvironment, folder: string) {
  const files = new Map<string, Uint8Array>();
  const isBuilt = await env.files.stat(`${folder}/dist/plugin.wasm`) !== undefined;
  const place = isBuilt ? `${folder}/dist` : folder;
  for (const name of ["plugin.yaml", "plugin.wasm"]) {
    const path = `${place}/${name}`;
    if (await env.files.stat(path) !== undefined) files.set(name, await readFile(env, path));
  }
  if (isBuilt) await checkManifest(env, folder, files.get("plugin.yaml"));
  return loadPlugin(files, place);
}

/** Rejects a stale build: one whose manifest differs from the current `plugin.yaml`. */
async function checkManifest(
  env: CliEnvironment,
  folder: string,
  built?: Uint8Array,
): Promise<void> {
  const path = `${folder}/plugin.yaml`;
  if (built === undefined || await env.files.stat(path) === undefined) return;
  const decoder = new TextDecoder();
  if (decoder.decode(await readFile(env, path)) === decoder.decode(built)) return;
  fail("CLI_FILE", {
    what: `Cannot test the plugin in "${folder}"`,
    why: '"plugin.yaml" has changed since the plugin was built',
    fix: `Build it again: ${env.program} plugin build`,
  });
}

async function findCaseFiles(env: CliEnvironment, folder: string): Promise<string[]> {
  const names = (await env.files.list(folder)).filter((name) => name.endsWith(casesSuffix));
  if (names.length > 0) return names.map((name) => folder === "." ? name : `${folder}/${name}`);
  fail("CLI_FILE", {
    what: `Cannot test the plugin in "${folder}"`,
    why: `The folder has no file "*${casesSuffix}" with cases`,
    fix: "Write one, as docs/plugins.md shows, or name one: --cases FILE",
  });
}

function isPassed({ differences, problem }: CaseResult): boolean {
  return differences.length === 0 && problem === undefined;
}

function formatResult(env: CliEnvironment, result: CaseResult): string {
  const paint = painter(env, env.stdout);
  if (isPassed(result)) return `  ${paint("green", "ok")}      ${result.name}\n`;
  const lines = [`  ${paint("red", "failed")}  ${result.name}`];
  for (const { of, wanted, found } of result.differences) {
    lines.push(`    ${of}`, ...valueLines("wanted", wanted), ...valueLines("found", found));
  }
  if (result.problem) lines.push(...indented(formatProblem(result.problem, paint), 4));
  return `${lines.join("\n")}\n`;
}

function valueLines(title: string, value: Json): string[] {
  const text = writeYaml(value);
  return typeof value === "object" && value !== null && text.includes("\n") && !/^[[{]/.test(text)
    ? [`      ${title}:`, ...indented(text, 8)]
    : [`      ${title}: ${text.trimEnd()}`];
}

function indented(text: string, columns: number): string[] {
  return text.trimEnd().split("\n").map((line) => " ".repeat(columns) + line);
}
