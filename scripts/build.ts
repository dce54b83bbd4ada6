/**
 * Builds what a checkout lacks: the plugins (`build/plugins/`), the kits for others (`build/kits/`), the dashboard (`build/dashboard/`) and the bundle
 * (`build/bundle/`).
 *
 *     deno task build
 *
 * The bundle is a folder that runs by `deno run -A build/bundle/main.js`: `main.js`, its chunks and workers, and what is
 * embedded (see `core/platform/embedded/`). Made from the same sources, two bundles are equal byte for byte.
 *
 * `build/bundle.digest` records the inputs of the last build. If the inputs are unchanged, nothing is built.
 */
import { existsSync } from "node:fs";
import { buildDashboard } from "./build_dashboard.ts";
import { digestOfInputs } from "./build_digest.ts";
import { buildKits, kitInputs } from "./build_kits.ts";
import { buildPlugins, kitSources } from "./build_plugins.ts";
import { embeddedFiles } from "./embedded_files.ts";
import { collectLicences } from "./licences/collect.ts";
import { readArguments } from "./read_arguments.ts";
import { walkFiles } from "./walk.ts";

const root = new URL("..", import.meta.url).pathname;
const target = `${root}build/bundle`;
const digestPath = `${target}.digest`;

/** What `khutulun version --licences` prints. */
const licences = "build/licences.txt";

/** What a bundle carries as it is, at the places where a checkout has it. */
const embedded = [
  "profiles",
  "examples",
  "build/plugins",
  "build/kits",
  "build/dashboard",
  licences,
];

/** What a bundle is made from besides packages. */
const sources = [
  ...["main.ts", "deno.json", "deno.lock"],
  ...["core", "dashboard", "scripts"],
];

/** All parts of a checkout that an executable is made from. */
export const checkoutParts: readonly string[] = [
  ...sources,
  ...["profiles", "examples", "plugins-wasm", "plugin-pdk", "LICENSE"],
];

/**
 * Waits until no other build of this checkout runs, and keeps others waiting until what is returned is closed: whoever
 * reads the bundle holds it meanwhile.
 */
export function lockBuild(): Promise<Disposable> {
  return takeLock("lock", "exclusive");
}

/**
 * Keeps builds from replacing the bundle until the result is disposed. Any number of processes can hold this lock while they run
 * the bundle, which loads its chunks on demand. Do not build while holding it.
 */
export function pinBundle(): Promise<Disposable> {
  return takeLock("bundle.lock", "shared");
}

async function takeLock(name: string, mode: "exclusive" | "shared"): Promise<Disposable> {
  const path = `${await ensure(`${root}build`)}/${name}`;
  const lock = await Deno.open(path, { create: true, read: true, write: true });
  await lock.lock(mode === "exclusive");
  return lock;
}

/** Returns the files of the bundle that was built last, relative to its folder, sorted. */
export function builtFiles(): string[] {
  return [...walkFiles(target, topOf(target), "")];
}

/** Builds the plugins, kits, dashboard and bundle if their inputs have changed. Takes the build lock. */
export async function ensureBuilt(): Promise<void> {
  using _lock = await lockBuild();
  await build();
}

/** Like `ensureBuilt()`, for a caller that holds `lockBuild()`. Returns the digest of the bundle's inputs. */
export async function build(): Promise<string> {
  const digest = digestOfInputs(root, inputs(), [Deno.version.deno]);
  const known = await Deno.readTextFile(digestPath).catch(() => undefined);
  const outputs = ["build/bundle/main.js", ...embedded];
  if (known === digest && outputs.every((path) => existsSync(`${root}${path}`))) return digest;
  await ensure(`${root}build`);
  await Deno.writeTextFile(digestPath, ""); // An interrupted build must not count as complete.
  await rebuild();
  await Deno.writeTextFile(digestPath, digest);
  return digest;
}

/** Returns the files that a build reads. Tests, and files that compilers leave beside the examples, are not among them. */
function inputs(): string[] {
  return [
    ...walkFiles(root, [...sources, "plugins-wasm", "LICENSE", "build/engine"], ""),
    ...embeddedFiles(root, ["profiles", "examples"]),
    ...kitSources().keys(),
    ...kitInputs(),
  ].filter((path) => !path.endsWith("_test.ts"));
}

async function rebuild(): Promise<void> {
  await buildPlugins();
  await buildKits();
  await buildDashboard();
  const temporary = await Deno.makeTempDir({
    dir: await ensure(`${root}build`),
    prefix: "bundle-",
  });
  try {
    await bundle(temporary);
    await Deno.writeTextFile(`${root}${licences}`, await collectLicences());
    for (const folder of embedded) await copyFolder(folder, temporary);
    using _unused = await takeLock("bundle.lock", "exclusive");
    await Deno.remove(target, { recursive: true }).catch(() => {});
    await Deno.rename(temporary, target);
  } catch (error) {
    await Deno.remove(temporary, { recursive: true }).catch(() => {});
    throw error;
  }
}

/**
 * Splits code, for `version` shall not read all that `deploy` needs; minifies, for the names of modules that a bundler
 * else writes into its output tell where this machine keeps its packages.
 */
async function bundle(folder: string): Promise<void> {
  const workers = [...walkFiles(root, ["core"], "_worker.ts")];
  const staged = await stage();
  try {
    const { success, stderr } = await new Deno.Command(Deno.execPath(), {
      args: [
        ...["bundle", "--quiet", "--code-splitting", "--minify", "--keep-names"],
        ...["--outdir", folder, "main.ts", ...workers],
      ],
      cwd: staged,
    }).output();
    if (!success) throw new Error(`Cannot bundle: ${new TextDecoder().decode(stderr)}`);
  } finally {
    await Deno.remove(staged, { recursive: true });
  }
  const scripts = [...walkFiles(folder, topOf(folder), ".js")];
  for (const worker of workers) pointAt(worker, folder, scripts);
  for (const script of scripts) {
    giveRequire(`${folder}/${script}`);
    checkOneByte(folder, script);
  }
  for (const script of loadedBy("main.js", folder)) readLate(`${folder}/${script}`);
}

/**
 * Copies the sources beside Deno's store of packages and returns where to. A bundler names chunks after the ways from the
 * sources to the packages, among others, and from there these are the same wherever the checkout is.
 */
async function stage(): Promise<string> {
  const { stdout } = await new Deno.Command(Deno.execPath(), { args: ["info", "--json"] }).output();
  const { denoDir } = JSON.parse(new TextDecoder().decode(stdout)) as { denoDir: string };
  const folder = await Deno.makeTempDir({ dir: await ensure(denoDir), prefix: "khutulun-build-" });
  for (const path of walkFiles(root, sources, "")) {
    if (path.endsWith("_test.ts")) continue;
    await ensure(`${folder}/${path}`.replace(/\/[^/]*$/, ""));
    await Deno.copyFile(`${root}${path}`, `${folder}/${path}`);
    if (!path.startsWith("scripts/")) checkGivenBack(path);
  }
  return folder;
}

/**
 * Refuses `using file = …` in what is bundled: where the name is used once the minifier puts the value in its place, and the
 * resource is never given back. That cost an agent a file descriptor for every look at a process.
 */
function checkGivenBack(path: string): void {
  if (!/^\s*(?:await )?using \w+ =/m.test(Deno.readTextFileSync(`${root}${path}`))) return;
  throw new Error(
    `"${path}" has a "using" declaration, which a bundle loses: close it in "finally"`,
  );
}

/** Makes the code that starts a worker name the bundled one: a bundler leaves `new URL("./x_worker.ts", …)` alone. */
function pointAt(worker: string, folder: string, scripts: readonly string[]): void {
  const name = worker.slice(worker.lastIndexOf("/") + 1);
  const bundled = worker.replace(/\.ts$/, ".js");
  const pattern = new RegExp(`new URL\\((["'\`])[^"'\`]*\\b${name}\\1,`, "g");
  for (const script of scripts) {
    const text = Deno.readTextFileSync(`${folder}/${script}`);
    const up = "../".repeat(script.split("/").length - 1) || "./";
    const changed = text.replace(pattern, () => `new URL("${up}${bundled}",`);
    if (changed.includes(name)) {
      throw new Error(`"${script}" names "${name}" in a way unknown here`);
    }
    if (changed !== text) Deno.writeTextFileSync(`${folder}/${script}`, changed);
  }
}

/**
 * Packages written for CommonJS ask for Node's own modules by `require`, which a module of a bundle has to make itself. That of
 * `node:module` would take each command 20 ms.
 */
function giveRequire(path: string): void {
  const text = Deno.readTextFileSync(path);
  if (!text.includes("Dynamic require of")) return;
  const missing = 'Object.assign(new Error(`No module "${name}"`),{code:"MODULE_NOT_FOUND"})';
  const make =
    `var require=name=>{const found=process.getBuiltinModule(name);if(!found)throw ${missing};return found};`;
  Deno.writeTextFileSync(path, make + text);
}

/** Refuses text that is not ASCII: one such character, and an agent keeps two bytes for each character of the script. */
function checkOneByte(folder: string, script: string): void {
  const bytes = Deno.readFileSync(`${folder}/${script}`);
  if (bytes.some((byte) => byte > 0x7f)) throw new Error(`"${script}" has more than ASCII`);
}

/** Returns a script and all that it imports before it runs. They are at the top of the folder, where chunks are. */
function loadedBy(script: string, folder: string, known = new Set<string>()): Set<string> {
  if (known.has(script)) return known;
  known.add(script);
  const text = Deno.readTextFileSync(`${folder}/${script}`);
  for (const [, name] of text.matchAll(/\b(?:from|import)"\.\/([\w.-]+\.js)"/g)) {
    loadedBy(name, folder, known);
  }
  return known;
}

/**
 * Hides from the runtime what a script imports late, until it does. At each start the runtime reads all that it can see from
 * `main.js`, and a command needs a tenth of it. What an agent imports stays in sight: its first deploy shall not wait.
 */
function readLate(path: string): void {
  const text = Deno.readTextFileSync(path);
  const changed = text.replaceAll('import("./', 'import$("./');
  if (changed !== text) Deno.writeTextFileSync(path, `const import$=path=>import(path);${changed}`);
}

async function copyFolder(folder: string, to: string): Promise<void> {
  for (const path of embeddedFiles(root, [folder])) {
    await ensure(`${to}/${path.slice(0, path.lastIndexOf("/"))}`);
    await Deno.copyFile(`${root}${path}`, `${to}/${path}`);
  }
}

async function ensure(folder: string): Promise<string> {
  await Deno.mkdir(folder, { recursive: true });
  return folder;
}

function topOf(folder: string): string[] {
  return [...Deno.readDirSync(folder)].map((entry) => entry.name).sort();
}

if (import.meta.main) {
  readArguments({
    task: "deno task build",
    about:
      "Builds the plugins (build/plugins/), the dashboard (build/dashboard/) and the bundle (build/bundle/).",
  });
  using _lock = await lockBuild();
  await build();
  const files = builtFiles();
  const bytes = files.reduce((sum, path) => sum + Deno.statSync(`${target}/${path}`).size, 0);
  console.log(`build/bundle: ${files.length} files, ${(bytes / 1e6).toFixed(2)} MB`);
}
