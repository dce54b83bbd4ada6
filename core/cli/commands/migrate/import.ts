import { fail, normalPath, parentOf, shellLine, shellQuote } from "../../../base/mod.ts";
import type { ImportResult, Note } from "../../../import/mod.ts";
import { isCompose } from "../../compose/find_compose.ts";
import type { CliEnvironment } from "../../environment.ts";
import { exitCodes } from "../../exit_codes.ts";
import { importFileAccess } from "../../files/import_access.ts";
import { awaitWrite } from "../../files/user_files.ts";
import { formatCount } from "../../render/count.ts";
import { formatNote } from "../../render/notes.ts";
import { printData } from "../../render/output.ts";
import { painter } from "../../render/terminal/style.ts";
import { checkImport } from "./check_import.ts";
import { withScope } from "../../render/suggested_commands.ts";

export interface ImportFlags {
  readonly to?: string;
  readonly env?: string;
  readonly envFile?: readonly string[];
  readonly profile?: readonly string[];
  readonly project?: string;
  readonly secret?: readonly (readonly [variable: string, secret: string])[];
  readonly inPlace?: boolean;
  readonly replace?: boolean;
  readonly strict?: boolean;
  readonly output: "text" | "json" | "yaml";
}

/** The path that means standard output. */
const standardOutput = "-";

export async function importTemplate(
  env: CliEnvironment,
  flags: ImportFlags,
  ...paths: string[]
): Promise<number> {
  const { importFiles } = await import("../../../import/mod.ts");
  const files = importFileAccess(env);
  const folder = files.absolute(
    parentOf(flags.to ?? "") || (flags.to?.startsWith("/") ? "/" : "."),
  );
  const result = await importFiles(files, paths.map((path) => normalPath(path) || "."), {
    folder,
    secrets: new Map(flags.secret ?? []),
    inPlace: flags.inPlace ?? false,
    environment: env.variables(),
    allowMissing: true,
    ...(flags.envFile && { envFiles: flags.envFile }),
    ...(flags.profile && { profiles: flags.profile }),
    ...(flags.project !== undefined && { project: flags.project }),
    ...(flags.env !== undefined && { env: flags.env }),
  });
  await checkImport(env, result, folder);
  const { project, template, nodes, notes, inputs, settings } = result;
  const path = flags.to ?? `${project}.yaml`;
  const isRefused = flags.strict === true && notes.some(({ kind }) => kind === "lost");
  // With JSON or YAML on stdout, the template becomes a field of that document.
  const isEmbedded = path === standardOutput && flags.output !== "text";
  if (!isRefused && !isEmbedded) {
    if (flags.replace && path !== standardOutput) await replace(env, path, template);
    else {await writeNew(
        env,
        path,
        template,
        "Replace it with --replace, or name another one with --to",
      );}
  }
  if (flags.output !== "text") {
    const file = isRefused || path === standardOutput ? null : path;
    await printData(env, flags.output, {
      file,
      service: project,
      nodes,
      inputs,
      settings,
      notes,
      ...(isEmbedded && !isRefused && { template }),
    });
  } else {
    report(env, result, path, isRefused);
    if (
      !isRefused && path !== standardOutput && !result.procfile && await isCompose(env, paths[0])
    ) {
      const deploy = shellLine([
        env.program,
        "service",
        "deploy",
        project,
        paths[0],
        ...deployOptions(flags, paths),
      ]);
      env.stdout.write(`Or keep editing the compose file, and deploy it directly: ${deploy}\n`);
    }
  }
  return isRefused ? exitCodes.input : exitCodes.ok;
}

/** Returns the options with which `service deploy` reads a compose project as this import did. */
function deployOptions(flags: ImportFlags, [_first, ...others]: readonly string[]): string[] {
  const repeated = (flag: string, values: readonly string[] = []) =>
    values.flatMap((value) => [flag, value]);
  return [
    ...repeated("--compose-file", others),
    ...repeated("--env-file", [
      ...flags.env === undefined ? [] : [flags.env],
      ...flags.envFile ?? [],
    ]),
    ...repeated("--profile", flags.profile),
    ...repeated("--secret", flags.secret?.map((pair) => pair.join("="))),
    ...flags.inPlace ? ["--in-place"] : [],
  ];
}

/** Writes the template to a new file, and fails if the file exists. */
export async function writeNew(
  env: CliEnvironment,
  path: string,
  template: string,
  fix = "Remove it, or name another one with --to",
): Promise<void> {
  if (path === standardOutput) return env.stdout.write(template);
  if (await env.files.stat(path)) {
    fail("CLI_FILE", {
      what: `Cannot write "${path}"`,
      why: "The file exists already, and is not overwritten",
      fix,
    });
  }
  await awaitWrite(path, env.files.write(path, template));
}

/** Overwrites an existing template, but refuses to overwrite any other file, such as the imported compose file. */
async function replace(env: CliEnvironment, path: string, template: string): Promise<void> {
  const info = await env.files.stat(path);
  if (info?.kind === "file") {
    const before = new TextDecoder().decode(await env.files.read(path));
    if (!/^tosca_definitions_version\s*:/m.test(before)) {
      fail("CLI_FILE", {
        what: `Cannot replace "${path}"`,
        why: "The existing file is not a template",
        fix: "Name another file with --to",
      });
    }
  }
  await awaitWrite(path, env.files.write(path, template));
}

/** Prints a summary of the import and its notes. Uses stderr if the template goes to stdout. */
function report(env: CliEnvironment, result: ImportResult, path: string, isRefused: boolean): void {
  const out = path === standardOutput ? env.stderr : env.stdout;
  const paint = painter(env, out);
  const { project, notes, inputs } = result;
  const nodes = Object.entries(result.nodes).map(([type, count]) =>
    formatCount(count, type.toLowerCase())
  );
  const head = isRefused ? "Nothing was written" : path === standardOutput ? project : path;
  out.write(`${head}: ${nodes.join(", ")}. ${summarizeNotes(notes)}\n`);
  const lines = notes.map((note) =>
    formatNote({ ...note, file: note.file.split("/").at(-1)! }, paint)
  );
  if (lines.length > 0) out.write(`\n${lines.join("")}`);
  if (result.settings > 0) {
    out.write(`\nDropped ${formatCount(result.settings, "commented-out setting")}\n`);
  }
  if (isRefused || path === standardOutput) return;
  if (result.procfile) return out.write(formatDeploy(env, result, path));
  const given = inputs.map((name) => ` --input ${name}=…`).join("");
  out.write(
    `\nNext: ${env.program} ${
      withScope(env, `service plan ${project} ${shellQuote(path)}${given}`)
    }\n`,
  );
}

/** Formats the commands that deploy and update an imported Procfile, with its secrets. */
function formatDeploy(env: CliEnvironment, result: ImportResult, path: string): string {
  const { project, inputs, secrets, procfile } = result;
  const hasSite = inputs.includes("site");
  const envFiles = secrets.size > 0 ? procfile!.envFiles : [];
  const command = (verb: string, ...options: string[]): string => {
    const files = envFiles.flatMap((file) => ["--env-file", file]);
    const line = shellLine(["service", verb, project, path, ...options, ...files]);
    return `${env.program} ${withScope(env, line)}\n`;
  };
  const stored = secrets.size > 0
    ? `\nThe deploy stores ${formatCount(secrets.size, "secret")}: ${
      [...secrets.keys()].join(", ")
    }`
    : "";
  if (!hasSite) return `${stored}\nNext: ${command("deploy")}`;
  const first = command("deploy", "--input", `site=${project}.example.org`);
  return `${stored}\nNext, with your site's name: ${first}` +
    `Later releases keep the site: ${command("update")}`;
}

function summarizeNotes(notes: readonly Note[]): string {
  const count = (kind: Note["kind"]) => notes.filter((note) => note.kind === kind).length;
  const [decide, differs, lost] = [count("decide"), count("differs"), count("lost")];
  return [
    `${formatCount(decide, "setting")} ${decide === 1 ? "needs" : "need"} your decision`,
    `${differs} ${differs === 1 ? "behaves" : "behave"} differently`,
    `${lost} could not be converted`,
  ].join(", ");
}
