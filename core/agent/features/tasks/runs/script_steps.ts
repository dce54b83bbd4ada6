import type { Json, JsonObject } from "../../../../base/mod.ts";
import type { Step } from "../../../../plan/mod.ts";
import type { ItemOperation } from "../../../../plugin/mod.ts";

/** How long a script may take. */
export const scriptMsMax = 600_000;

/** How much a script may give in its outputs; the rest is cut off at the beginning. */
const outputBytesMax = 65_536;

/** Written as the script has succeeded, with its outputs. */
export const doneFile = "done";

/**
 * What runs a script. That it has succeeded is noted by the same process: where the agent ends meanwhile, its next life finds the
 * note, or waits for the script.
 */
const runner = `#!/bin/sh
# Runs a script in this folder, unless it has succeeded here. A second call waits for the first.
set -eu
cd "$(dirname "$0")"
exec 9<.
flock 9
[ ! -e ${doneFile} ] || exit 0
: >outputs
KHUTULUN_OUTPUTS=$PWD/outputs "$@" 9<&-
tail -c ${outputBytesMax} outputs >new
sync new
mv new ${doneFile}
sync .
`;

/** Returns the steps that run a script in a folder of its own: what is told is what is done. */
export function scriptSteps(
  item: string,
  name: string,
  folder: string,
  { files, inputs }: Pick<ItemOperation, "files" | "inputs">,
): Step[] {
  const step = (key: string, why: string, effect: Step["do"]): Step => ({
    ...{ key, item, why, needs: [], owns: [], timeoutMs: scriptMsMax, do: effect },
    fix: "Correct the cause, then run it again",
  });
  // No script can take its name: their names have no blank before what they are.
  const run = `${folder}/run`;
  return [
    step("run", `write what runs the script of ${item}`, {
      write: { path: run, mode: "0755", text: runner },
    }),
    ...files.map(({ path, digest, fileName }) =>
      step(fileName, `copy "${fileName}" for ${item}`, {
        write: { path: `${folder}/files/${fileName}`, mode: "0755", artifact: { path, digest } },
      })
    ),
    step("exec", `run "${name}" of ${item}`, {
      exec: { argv: [run, `./files/${files[0].fileName}`], env: variablesOf(inputs) },
    }),
  ];
}

/** Returns inputs as variables: text as it is, anything else as JSON. */
function variablesOf(inputs: JsonObject): Record<string, string> {
  return Object.fromEntries(Object.entries(inputs).map(([name, value]) => [name, textOf(value)]));
}

function textOf(value: Json): string {
  return typeof value === "string" ? value : JSON.stringify(value);
}

/** Returns what a script has given, of its lines `NAME=VALUE`. */
export function readOutputs(text: string): Record<string, string> {
  return Object.fromEntries(
    text.split("\n").flatMap((line) => {
      const [, name, value] = /^([^=]+)=(.*)$/.exec(line) ?? [];
      return name === undefined ? [] : [[name, value] as const];
    }),
  );
}
