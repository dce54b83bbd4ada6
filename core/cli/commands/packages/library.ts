/** The commands that list, show and copy library templates. They need no agent. */
import { fail, joinPath, type Json, normalPath, shellQuote } from "../../../base/mod.ts";
import { parseYaml, toJson } from "../../../yaml/mod.ts";
import type { CliEnvironment } from "../../environment.ts";
import {
  isScript,
  libraryEntry,
  libraryPrefix,
  type LibraryTemplate,
  libraryTemplates,
  requireLibraryTemplate,
} from "../../files/library.ts";
import { awaitWrite } from "../../files/user_files.ts";
import type { OutputFlags } from "../../parser/flags.ts";
import { formatValue, type Listing, printData, printRows } from "../../render/output.ts";
import { lineWidth, painter } from "../../render/terminal/style.ts";
import { wrapText } from "../../render/terminal/wrap.ts";
import { joinLines } from "../../render/table/one_line.ts";
import { withScope } from "../../render/suggested_commands.ts";

interface LibraryInput {
  readonly name: string;
  readonly type: string;
  /** Whether the user must give a value. */
  readonly required: boolean;
  readonly default?: Json;
  readonly description: string;
}

interface LibraryView {
  readonly name: string;
  readonly description: string;
  readonly inputs: readonly LibraryInput[];
  readonly files: readonly string[];
}

/** The parts of a library template that are shown. A test validates every template of the library. */
interface TemplateText {
  readonly description?: string;
  readonly service_template: {
    readonly description?: string;
    readonly inputs?: Readonly<Record<string, Partial<LibraryInput> & { readonly type: string }>>;
  };
}

export async function listLibrary(env: CliEnvironment, { output }: OutputFlags): Promise<void> {
  await printRows(env, output, (await libraryTemplates(env)).map(viewOf), listing);
}

export async function showLibraryTemplate(
  env: CliEnvironment,
  { output }: OutputFlags,
  name: string,
): Promise<void> {
  const view = viewOf(await requireLibraryTemplate(env, name));
  if (output === "json" || output === "yaml") return await printData(env, output, view);
  if (output === "name") return env.stdout.write(`${name}\n`);
  const paint = painter(env, env.stdout);
  const width = lineWidth(env, env.stdout);
  const inputs = view.inputs.flatMap((input) => [
    `  ${paint("bold", input.name)} (${input.type}, ${formatDefault(input)})`,
    wrapText(input.description, width - 4).replace(/^/gm, "    "),
  ]);
  const options = view.inputs.filter(({ required }) => required)
    .map((input) => ` -i ${input.name}=${input.name.toUpperCase()}`).join("");
  const service = name.slice(libraryPrefix.length);
  const lines = [
    paint("bold", name),
    wrapText(view.description, width),
    ...(inputs.length > 0 ? ["", "Inputs:", ...inputs] : []),
    "",
    `Files: ${view.files.join(", ")}`,
    `To deploy it: khutulun ${withScope(env, `service deploy ${service} ${name}${options}`)}`,
    `To edit a copy: khutulun template copy ${name} FOLDER`,
  ];
  env.stdout.write(`${lines.join("\n")}\n`);
}

/** The example with the playbook and the repair script for GlusterFS, which are not a template. */
const threeHosts = "three-hosts";

/** Writes the files of a library template, or those of `three-hosts`, into a folder. */
export async function copyLibraryTemplate(
  env: CliEnvironment,
  _flags: Record<never, never>,
  word: string,
  folder: string,
): Promise<void> {
  const fullName = word.startsWith(libraryPrefix) ? word : libraryPrefix + word;
  const pathOf = (file: string): string => shellQuote(normalPath(joinPath(folder, file)));
  const example = fullName === libraryPrefix + threeHosts && await env.example(threeHosts);
  const source = example
    ? { name: threeHosts, files: example }
    : await requireLibraryTemplate(env, fullName);
  await writeFiles(env, source, folder);
  const next = example
    ? `To set up GlusterFS: ansible-playbook -i HOST1,HOST2,HOST3 ${pathOf(`${threeHosts}.yaml`)}`
    : `To deploy the copy: khutulun ${
      withScope(env, `service deploy NAME ${pathOf(libraryEntry)}`)
    }`;
  env.stdout.write(`Copied "${source.name}" to "${folder}". ${next}\n`);
}

/** Writes no file if any of them exists. */
async function writeFiles(
  env: CliEnvironment,
  { name, files }: LibraryTemplate,
  folder: string,
): Promise<void> {
  const targets = [...files].map(([path, bytes]) => ({ path: joinPath(folder, path), bytes }));
  for (const { path } of targets) {
    if (await env.files.stat(path) === undefined) continue;
    fail("CLI_FILE", {
      what: `Cannot copy "${name}" to "${folder}": "${path}" exists`,
      why: "Existing files are never overwritten",
      fix: "Give a new or empty folder",
    });
  }
  for (const { path, bytes } of targets) {
    await awaitWrite(path, env.files.create(path, bytes, { executable: isScript(bytes) }));
  }
}

function viewOf({ name, files }: LibraryTemplate): LibraryView {
  const { value } = parseYaml(new TextDecoder().decode(files.get(libraryEntry)), libraryEntry);
  const { description, service_template: service } = toJson(value!) as unknown as TemplateText;
  return {
    name,
    description: (description ?? service.description ?? "").trim(),
    inputs: Object.entries(service.inputs ?? {}).map(([name, input]) => ({
      name,
      type: input.type,
      required: input.required !== false && input.default === undefined,
      ...(input.default !== undefined && { default: input.default }),
      description: (input.description ?? "").trim(),
    })),
    files: [...files.keys()],
  };
}

function formatDefault(input: LibraryInput): string {
  if (input.default === undefined) return input.required ? "required" : "optional";
  return `default: ${formatValue(input.default) || '""'}`;
}

const listing: Listing<LibraryView> = {
  plural: "library templates",
  name: (row) => row.name,
  columns: [
    { title: "LIBRARY TEMPLATE", of: (row) => row.name },
    { title: "DESCRIPTION", of: (row) => joinLines(row.description).split(/\.(?:\s|$)/)[0] },
  ],
};
