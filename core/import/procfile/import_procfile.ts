import { fail, joinPath, message, parentOf, suggest } from "../../base/mod.ts";
import { readEnvFiles } from "../compose/mod.ts";
import {
  Draft,
  type DraftResult,
  hasCredentials,
  type ImportFiles,
  type ImportOptions,
  looksSecret,
  type NodeDraft,
  projectName,
  readText,
  secretLabel,
  SecretNames,
} from "../draft/mod.ts";
import { addVariables } from "./env_variables.ts";
import { parseProcfile, type ProcessType } from "./parse_procfile.ts";
import { addSourceArtifact } from "./source_artifact.ts";

/** Converts a Procfile and its folder. The first process has the artifact and the variables, and the others copy it. */
export async function importProcfile(
  files: ImportFiles,
  [file]: readonly string[],
  options: ImportOptions,
): Promise<DraftResult> {
  rejectComposeOptions(file, options);
  const text = await readText(files, file);
  const { processes: all, comments } = parseProcfile(file, text);
  const folder = parentOf(file) || (file.startsWith("/") ? "/" : "");
  const project = projectName(options.project ?? files.absolute(folder || ".").split("/").at(-1)!);
  const draft = new Draft();
  draft.isCompact = true;
  const processes = withoutConsole(draft, all).toSorted((a, b) => rankOf(a) - rankOf(b));
  const names = nodeNames(draft, processes);
  const { artifact, variables } = await addSourceArtifact(files, draft, {
    folder,
    templateFolder: options.folder,
    at: { file, line: 1 },
  });
  const ports = processes.map((process, index) => addPort(draft, process, names[index]));
  const migration = names[processes.findIndex(({ name }) => name === "release")];
  const nodes = processes.map((process, index) => {
    const node = addProcess(draft, process, names[index]);
    if (index > 0) node.copy = names[0];
    if (ports[index] !== undefined) node.require("port", ports[index]);
    if (migration !== undefined && node.name !== migration) node.require("dependency", migration);
    return node;
  });
  const [first] = nodes;
  first.artifacts.set("source", artifact);
  // A job must not inherit a worker's `restart: always`.
  if (migration !== undefined && first.properties.has("restart")) {
    draft.nodes.get(migration)!.properties.set("restart", "on-failure");
  }
  // The check only connects, because an application may answer any path with a redirect or an error.
  if (processes[0].name === "web") {
    draft.policy("health", "HealthCheck", first.name, { port: ports[0]! });
  } else {
    const what = 'no process is named "web", so the service has no site';
    draft.addNote("differs", { at: processes[0].at, key: "no-web", what });
  }
  const secrets = new SecretNames(project, options.secrets);
  const envFiles = await envFilesOf(files, folder, options);
  addVariables({ draft, node: first, secrets }, await readEnvFiles(files, envFiles), variables);
  return { project, draft, texts: [{ file, text, comments }], secrets, procfile: { envFiles } };
}

function rejectComposeOptions(file: string, { inPlace, profiles }: ImportOptions): void {
  const option = inPlace ? "--in-place" : profiles?.length ? "--profile" : undefined;
  if (option === undefined) return;
  fail("IMPORT_OPTION", {
    what: `Cannot use ${option} for "${file}"`,
    why: "A Procfile has no directories and no profiles",
    fix: `Leave out ${option}`,
  });
}

/** Returns the env files that the options name, or else the folder's `.env`, which may also be a virtualenv. */
async function envFilesOf(
  files: ImportFiles,
  folder: string,
  { env, envFiles = [] }: ImportOptions,
): Promise<readonly string[]> {
  const given = env === undefined ? envFiles : [env, ...envFiles];
  const path = joinPath(folder, ".env");
  return given.length === 0 && await files.kind(path) === "file" ? [path] : given;
}

/** By convention `console` is an interactive program, which would exit at once and be restarted forever. */
function withoutConsole(draft: Draft, all: readonly ProcessType[]): readonly ProcessType[] {
  const found = all.find(({ name }) => name === "console");
  if (found === undefined || all.length === 1) return all;
  draft.addNote("differs", {
    at: found.at,
    place: ["node_templates"],
    key: "console",
    what: '"console" is left out, because it is interactive',
    fix: message("Run its command with ", suggest("service exec")),
  });
  return all.filter((each) => each !== found);
}

/** The migration is last, because a copy of it would inherit its schedule. */
function rankOf({ name }: ProcessType): number {
  return name === "web" ? 0 : name === "release" ? 2 : 1;
}

/** Returns a node name for each process. A name that is already valid has priority over a converted name. */
function nodeNames(draft: Draft, processes: readonly ProcessType[]): string[] {
  const isValid = (name: string): boolean => secretLabel(name) === name;
  draft.reserve(processes.map(({ name }) => name).filter(isValid));
  return processes.map(({ name }) =>
    isValid(name) ? name : draft.freeName(secretLabel(name) || "process")
  );
}

/** Adds a port for `web`, and for any other process whose command reads PORT. Returns the port's name. */
function addPort(draft: Draft, { name, command }: ProcessType, node: string): string | undefined {
  if (name !== "web") {
    if (!/\$\{?PORT\b/.test(command.line)) return undefined;
    return draft.node(draft.freeName(`${node}-port`), "Port").name;
  }
  const port = draft.node(draft.freeName("http", "web-port"), "Port");
  port.properties.set("sites", [{ $get_input: "site" }]);
  draft.inputs.set("site", { type: "string", description: "The site's host name" });
  return port.name;
}

function addProcess(draft: Draft, { name, command, at }: ProcessType, nodeName: string): NodeDraft {
  const node = draft.node(nodeName, "Process");
  draft.recordOrigin(at, node.at());
  node.properties.set("command", command.words);
  if (name === "release") node.properties.set("schedule", "once");
  // Many workers exit with 0 after a number of jobs, and expect a restart.
  else if (name !== "web") node.properties.set("restart", "always");
  const note = { at, service: nodeName };
  if (command.keepsShell && name !== "release") {
    draft.addNote("decide", {
      ...note,
      key: "shell-command",
      what: "the shell stays the main process, so a stop may not wait for the program to finish",
      fix: 'Start the program last, with "exec", or give each program its own node',
    });
  }
  if (command.words.some((word) => /(^|[ ;&|])uv( |$)/.test(word))) {
    const what = "the command uses uv, which is installed only for the build";
    const fix = "Name the program directly: .venv/bin is first in PATH";
    draft.addNote("decide", { ...note, key: "uv-command", what, fix });
  }
  if (hasPassword(command.line)) {
    const what = "the command seems to contain a password, which would be stored unencrypted";
    const fix = "Move the value to .env, and import again with --replace";
    draft.addNote("decide", { ...note, key: "password-in-file", what, fix });
  }
  return node;
}

function hasPassword(line: string): boolean {
  return line.split(/\s+/).filter((word) => !word.includes("$")).some((word) => {
    const [, name = "", value = ""] = /^-*([\w-]+)=(.*)/.exec(word) ?? [];
    return hasCredentials(word) || looksSecret(name.replaceAll("-", "_"), value);
  });
}
