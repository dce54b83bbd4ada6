/** The model of the script in `project/source_folder.ts`, which is the `install` and the `build` of a generated source folder. */
import { commandSeconds } from "../project/source_folder.ts";
import { readText, writeText } from "./disk.ts";
import type { HostPrograms } from "./programs.ts";

export interface FolderCommand {
  readonly line: string;
  readonly folder: string;
  readonly uid: number;
  readonly env: Readonly<Record<string, string>>;
  sleep(durationMs: number): Promise<void>;
}

/** An error that ends a script with exit code 1. */
export class ScriptError extends Error {}

export async function runFolderCommand(
  programs: HostPrograms,
  { line, folder, uid, env, sleep }: FolderCommand,
): Promise<void> {
  const { disk } = programs.machine;
  const [, script, step, role, variant, ...packages] = line.split(" ");
  const read = (path: string): string => {
    const text = readText(disk, path.startsWith("/") ? path : `${folder}/${path}`);
    if (text === undefined) throw new ScriptError(`${path}: No such file or directory`);
    return text;
  };
  read(script);
  programs.record({ kind: step as "install" | "build", role, uid });
  for (const name of packages) read(`/usr/share/${name}/version`);
  const secret = env.LAW_BUILD_FILE ? read(env.LAW_BUILD_FILE) : "";
  const settings = `${variant} ${env.LAW_BUILD ?? ""} ${secret.length}\n`;
  await sleep(commandSeconds * 1_000);
  if (variant === "broken") throw new ScriptError("The command failed with exit code 1");
  if (step === "install") {
    writeText(disk, `${folder}/dependency`, `${read("lock")}${settings}`);
    disk.symlink(`${folder}/dependency`, `${folder}/installed`);
  } else {
    const installed = disk.find(`${folder}/installed`, false) ? read("installed") : "";
    writeText(disk, `${folder}/compiled`, `${read("source")}${settings}${installed}`);
  }
  programs.record({ kind: "built", role, uid });
}
