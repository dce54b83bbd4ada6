/** Helpers that load the import samples (one folder each), import them and validate the resulting templates. */
import type { Clout } from "../../core/clout/mod.ts";
import { compile, findProfiles, memoryFiles, validate } from "../../core/tosca/mod.ts";
import { type ImportFiles, importFiles, type ImportOptions } from "../../core/import/mod.ts";
import { isSecretInput } from "../../core/import/draft/secrets.ts";
import { joinPath, normalPath, type Problem } from "../../core/base/mod.ts";
import { walkFiles } from "../../scripts/lib/walk_files.ts";

const root = new URL("../..", import.meta.url).pathname;

/** An in-memory `ImportFiles` whose working directory is `/home`. */
export function memoryImport(texts: Readonly<Record<string, string | Uint8Array>>): ImportFiles {
  const absolute = (path: string) => normalPath(joinPath("/home", path));
  const all = new Map(Object.entries(texts).map(([path, text]) => [absolute(path), text]));
  const inside = (path: string) => {
    const start = `${absolute(path).replace(/\/$/, "")}/`;
    return [...all.keys()].filter((each) => each.startsWith(start)).map((each) =>
      each.slice(start.length)
    );
  };
  return {
    read: (path) => {
      const text = all.get(absolute(path));
      return Promise.resolve(typeof text === "string" ? new TextEncoder().encode(text) : text);
    },
    kind: (path) =>
      Promise.resolve(
        all.has(absolute(path)) ? "file" : inside(path).length > 0 ? "directory" : undefined,
      ),
    list: (path) => Promise.resolve([...new Set(inside(path).map((each) => each.split("/")[0]))]),
    absolute,
  };
}

export const defaultOptions: ImportOptions = {
  folder: "/home",
  secrets: new Map(),
  inPlace: false,
  allowMissing: true,
};

/** Returns the files of each sample, keyed by sample name. */
export function samplesIn(folder: string): ReadonlyMap<string, Readonly<Record<string, string>>> {
  const found = new Map<string, Record<string, string>>();
  for (const path of walkFiles(root, [`tests/import/${folder}`], "")) {
    const inside = path.slice(`tests/import/${folder}/`.length);
    const name = inside.split("/")[0];
    const files = found.get(name) ?? {};
    files[inside] = Deno.readTextFileSync(root + path);
    found.set(name, files);
  }
  return found;
}

/** Returns the files that a user would pass to `import`: the sample's top-level units, or else its compose file. */
export function entriesOf(files: Readonly<Record<string, string>>): readonly string[] {
  const outer = Object.keys(files).filter((path) => path.split("/").length === 2);
  const pods = outer.filter((path) => path.endsWith(".pod"));
  const units = outer.filter((path) => /\.(container|service)$/.test(path));
  if (pods.length + units.length > 0) return pods.length > 0 ? pods : units;
  return outer.filter((path) => /\.ya?ml$/.test(path)).sort((a, b) => a.length - b.length).slice(
    0,
    1,
  );
}

export async function imported(
  files: Readonly<Record<string, string>>,
  options: Partial<ImportOptions> = {},
) {
  return await importFiles(memoryImport(files), entriesOf(files), {
    ...defaultOptions,
    ...options,
  });
}

/** Returns the problems that `tosca validate` would report for a template. */
export async function problemsOf(
  template: string,
  files: Readonly<Record<string, string>> = {},
): Promise<readonly Problem[]> {
  const all = new Map(
    Object.entries({ ...files, "template.yaml": template }).map(([path, text]) => [
      path,
      new TextEncoder().encode(text),
    ]),
  );
  const { problems } = await validate({
    files: memoryFiles(all),
    entry: "template.yaml",
    profiles: profiles(),
  });
  return problems;
}

/** Compiles a template to its graph, with every required input set to 1, or to a longer text if it is secret. */
export async function compiled(
  template: string,
  files: Readonly<Record<string, string>>,
  inputs: readonly string[],
): Promise<Clout> {
  const { value, problems } = await compile({
    files: memoryFiles(new Map(Object.entries({ ...files, "template.yaml": template }))),
    entry: "template.yaml",
    profiles: profiles(),
    inputs: Object.fromEntries(inputs.map((name) => [
      name,
      template.includes(`${name}: { type: integer`) ? 1 : isSecretInput(name) ? "a secret" : "1",
    ])),
  });
  if (!value) throw new Error(JSON.stringify(problems, null, 2));
  return value;
}

let known: ReturnType<typeof findProfiles> | undefined;

function profiles() {
  return known ??= findProfiles(
    new Map(
      [...walkFiles(root, ["profiles/org.khutulun"], ".yaml")].map((path) => [
        path.slice("profiles/".length),
        Deno.readFileSync(root + path),
      ]),
    ),
    { prefix: "" },
  );
}
