/**
 * Collects the licences of everything in the executable into `build/licences.txt`, which `khutulun version --licences`
 * prints.
 */
import { runtimeVersion } from "../release/executable/runtime.ts";
import { walkFiles } from "../lib/walk_files.ts";

const root = new URL("../..", import.meta.url).pathname;

/** Matches the names of licence files in npm packages. */
const licenceFile = /^(?:licen[cs]e|copying|notice|unlicense)(?:[.-].*)?$/i;

/** This package's runtime is compiled into the built-in plugins, so it does not appear in the import graph. */
const inPlugins = "assemblyscript";

const line = "-".repeat(80);

/** An npm package, as reported by `deno info --json`. */
interface NpmPackage {
  readonly name: string;
  readonly version: string;
  readonly dependencies: readonly string[];
  readonly localPath: string;
}

interface Graph {
  readonly modules: readonly { readonly npmPackage?: string }[];
  readonly npmPackages: Readonly<Record<string, NpmPackage>>;
}

/** Returns the licences of Khutulun, of the packages that Khutulun imports, and of the runtime. */
export async function collectLicences(): Promise<string> {
  const { version } = JSON.parse(await Deno.readTextFile(`${root}deno.json`));
  const own = await Deno.readTextFile(`${root}LICENSE`);
  const byText = new Map<string, string[]>();
  for (const each of await bundledPackages()) {
    const text = licenceOf(each, own);
    byText.set(text, [...byText.get(text) ?? [], `${each.name} ${each.version}`]);
  }
  byText.set(own.trim(), [`khutulun ${version}`, ...byText.get(own.trim()) ?? []]);
  const parts = [...byText].map(([text, names]) => ({ title: names.join(", "), text }))
    .sort((a, b) => rank(a.title) - rank(b.title) || (a.title < b.title ? -1 : 1));
  const engine = await Deno.readTextFile(`${root}build/engine/licence.txt`).catch(() => undefined);
  if (engine) {
    parts.push({ title: "QuickJS-ng, musl, wasi-libc (in the kit for JavaScript)", text: engine });
  }
  const runtime = await Deno.readTextFile(new URL("./runtime_licences.txt", import.meta.url));
  return [...parts, { title: `deno ${runtimeVersion}`, text: runtime.trim() }]
    .map(({ title, text }) => `${line}\n${title}\n${line}\n\n${text}\n`).join("\n");
}

/** Sorts Khutulun's own licence first. */
function rank(title: string): number {
  return title.startsWith("khutulun ") ? 0 : 1;
}

/** Returns the transitive npm dependencies of the program, its workers and the dashboard, sorted by name. */
async function bundledPackages(): Promise<NpmPackage[]> {
  const workers = walkFiles(root, ["core"], "_worker.ts");
  const entries = ["main.ts", "dashboard/src/main.tsx", ...workers];
  const found = new Map<string, NpmPackage>();
  for (const graph of await Promise.all(entries.map(readGraph))) {
    const add = (id: string) => {
      if (found.has(id)) return;
      found.set(id, graph.npmPackages[id]);
      graph.npmPackages[id].dependencies.forEach(add);
    };
    graph.modules.forEach(({ npmPackage }) => npmPackage !== undefined && add(npmPackage));
    const compiler = Object.entries(graph.npmPackages).find(([, { name }]) => name === inPlugins);
    if (compiler) found.set(...compiler);
  }
  return [...found].sort(([a], [b]) => a < b ? -1 : 1).map(([, each]) => each);
}

async function readGraph(entry: string): Promise<Graph> {
  const { success, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["info", "--json", entry],
    cwd: root,
  }).output();
  if (success) return JSON.parse(new TextDecoder().decode(stdout));
  throw new Error(`Cannot list the imports of "${entry}": ${new TextDecoder().decode(stderr)}`);
}

/**
 * Returns a package's licence text. A package that declares Apache-2.0 but has no licence file gets Khutulun's copy of
 * that licence.
 */
function licenceOf({ name, localPath }: NpmPackage, own: string): string {
  const files = [...Deno.readDirSync(localPath)].map((entry) => entry.name)
    .filter((each) => licenceFile.test(each)).sort();
  if (files.length > 0) {
    return files.map((each) => Deno.readTextFileSync(`${localPath}/${each}`).trim()).join("\n\n");
  }
  const { license } = JSON.parse(Deno.readTextFileSync(`${localPath}/package.json`));
  if (license === "Apache-2.0") return own.trim();
  throw new Error(`Package "${name}" has no licence file (${license})`);
}
