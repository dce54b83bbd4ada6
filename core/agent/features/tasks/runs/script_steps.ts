import type { Json, JsonObject } from "../../../../base/mod.ts";
import type { Step } from "../../../../plan/mod.ts";
import type { ItemOperation } from "../../../../plugin/mod.ts";

const scriptMsMax = 600_000;

/** The size limit of a script's outputs. Longer outputs are truncated at the beginning. */
const outputBytesMax = 65_536;

/** The file that records a script's success, and contains its outputs. */
export const doneFile = "done";

/** Runs a script and records its success, so that a restarted agent finds the result or waits for the script. */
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

/** Returns the steps that copy a script into `folder` and run it. */
export function scriptSteps(
  item: string,
  name: string,
  folder: string,
  { files, env }: Pick<ItemOperation, "files"> & { readonly env: Readonly<Record<string, string>> },
  timeoutMs: number = scriptMsMax,
): Step[] {
  const step = (key: string, why: string, effect: Step["do"]): Step => ({
    ...{ key, item, why, needs: [], owns: [], timeoutMs, do: effect },
    fix: "Correct the cause, then run it again",
  });
  // The wrapper cannot collide with a script's name, because scripts are in the subfolder `files/`.
  const run = `${folder}/run`;
  return [
    step("run", `write the wrapper for the script of ${item}`, {
      write: { path: run, mode: "0755", text: runner },
    }),
    ...files.map(({ path, digest, fileName }) =>
      step(fileName, `copy "${fileName}" for ${item}`, {
        write: { path: `${folder}/files/${fileName}`, mode: "0755", artifact: { path, digest } },
      })
    ),
    step("exec", `run "${name}" of ${item}`, {
      exec: { argv: [run, `./files/${files[0].fileName}`], env },
    }),
  ];
}

/** Names the command of `scriptSteps` by its script, because users do not know the wrapper. */
export function scriptName([_wrapper, script]: readonly string[]): string[] {
  return script.split("/").slice(-1);
}

/** Converts inputs to environment variables. Values other than strings are encoded as JSON. */
export function variablesOf(inputs: JsonObject): Record<string, string> {
  return Object.fromEntries(Object.entries(inputs).map(([name, value]) => [name, textOf(value)]));
}

function textOf(value: Json): string {
  return typeof value === "string" ? value : JSON.stringify(value);
}

/** Parses the `NAME=VALUE` lines of a script's outputs. */
export function readOutputs(text: string): Record<string, string> {
  return Object.fromEntries(
    text.split("\n").flatMap((line) => {
      const [, name, value] = /^([^=]+)=(.*)$/.exec(line) ?? [];
      return name === undefined ? [] : [[name, value] as const];
    }),
  );
}
