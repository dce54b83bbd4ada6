/**
 * Builds the plugins (`build/plugins/`), the plugin kits (`build/kits/`), the dashboard (`build/dashboard/`) and the
 * bundle (`build/bundle/`).
 *
 *     deno task build
 *
 * The bundle runs with `deno run -A build/bundle/main.js`. It contains `main.js`, its chunks and workers, and the
 * embedded files (see `core/platform/embedded/`). The build is reproducible byte for byte.
 *
 * `build/bundle.digest` records the inputs of the last build. If the inputs are unchanged, the build is skipped.
 */
import { existsSync } from "node:fs";
import { versionFile } from "../../core/base/mod.ts";
import { buildVersion, readCommit } from "./build_version.ts";
import { buildDashboard } from "./dashboard.ts";
import { digestOfInputs } from "./input_digest.ts";
import { buildKits, kitInputs } from "./kits.ts";
import { buildPlugins, kitSources } from "./plugins.ts";
import { embeddedFiles } from "./embedded_files.ts";
import { collectLicences } from "./licences.ts";
import { readArguments } from "../lib/read_arguments.ts";
import { walkFiles } from "../lib/walk_files.ts";

const root = new URL("../..", import.meta.url).pathname;
const target = `${root}build/bundle`;
const digestPath = `${target}.digest`;

/** The licence text that `khutulun version --licences` prints. */
const licences = "build/licences.txt";

/** The paths that are copied into the bundle unchanged, at the same relative paths as in the checkout. */
const embedded = [
  "profiles",
  "library",
  "examples",
  "build/plugins",
  "build/kits",
  "build/dashboard",
  licences,
];

/** The bundle's source paths, excluding third-party packages. */
const sources = [
  ...["main.ts", "deno.json", "deno.lock"],
  ...["profiles/traits.json", "profiles/confinement.json", "profiles/locality.json"],
  ...["core", "dashboard", "scripts"],
];

/**
 * Additional entry points, which make the bundler split the agent's code into chunks of under 1 MB. Compiling one large
 * chunk leaves the agent with more resident memory.
 */
const chunkRoots = ["core/agent/engine/mod.ts", "core/store/mod.ts"];

/** All paths of a checkout that are needed to build an executable. */
export const checkoutParts: readonly string[] = [
  ...sources,
  ...["profiles", "library", "examples", "plugins-wasm", "plugin-pdk", "LICENSE"],
];

/**
 * Takes the checkout's exclusive build lock, and holds the lock until the result is disposed. Hold the lock while
 * reading the bundle.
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
  const path = `${await ensureFolder(`${root}build`)}/${name}`;
  const lock = await Deno.open(path, { create: true, read: true, write: true });
  await lock.lock(mode === "exclusive");
  return lock;
}

/** Returns the sorted paths of the files in the current bundle, relative to the bundle's folder. */
export function builtFiles(): string[] {
  return [...walkFiles(target, entriesOf(target), "")];
}

/** Builds the plugins, kits, dashboard and bundle if their inputs have changed. Takes the build lock. */
export async function ensureBuilt(): Promise<void> {
  using _lock = await lockBuild();
  await build();
}

/** Like `ensureBuilt()`, for a caller that holds `lockBuild()`. Returns the digest of the bundle's inputs, and the version. */
export async function build(): Promise<string> {
  const digest = digestOfInputs(root, inputs(), [Deno.version.deno]);
  const known = await Deno.readTextFile(digestPath).catch(() => undefined);
  const outputs = ["build/bundle/main.js", ...embedded];
  if (known !== digest || !outputs.every((path) => existsSync(`${root}${path}`))) {
    await ensureFolder(`${root}build`);
    await Deno.writeTextFile(digestPath, ""); // An interrupted build must not count as complete.
    await rebuild();
    await Deno.writeTextFile(digestPath, digest);
  }
  return `${digest} ${await writeVersion()}`;
}

/** Writes the bundle's version to a separate file, so that a new commit of the same sources needs no rebuild. */
async function writeVersion(): Promise<string> {
  // The kits and their licences depend on the compilers of the build machine, and the agent uses neither.
  const files = builtFiles().filter((path) =>
    path !== versionFile && path !== licences && !path.startsWith("build/kits/")
  );
  const version = buildVersion(await readCommit(root), digestOfInputs(`${target}/`, files, []));
  await Deno.writeTextFile(`${target}.version`, `${version}\n`);
  await Deno.rename(`${target}.version`, `${target}/${versionFile}`);
  return version;
}

/** Returns the version of the current bundle. */
export function builtVersion(): string {
  return Deno.readTextFileSync(`${target}/${versionFile}`).trim();
}

/** Returns the build's input files, excluding tests and compiler output in the example folders. */
function inputs(): string[] {
  return [
    ...walkFiles(root, [...sources, "plugins-wasm", "LICENSE", "build/engine"], ""),
    ...embeddedFiles(root, ["profiles", "library", "examples"]),
    ...kitSources().keys(),
    ...kitInputs(),
  ].filter((path) => !path.endsWith("_test.ts"));
}

async function rebuild(): Promise<void> {
  await buildPlugins();
  await buildKits();
  await buildDashboard();
  const temporary = await Deno.makeTempDir({
    dir: await ensureFolder(`${root}build`),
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
 * Bundles the program. Code splitting lets each command load only the code that it needs. Minification removes module
 * paths, which would reveal the location of this machine's package cache.
 *
 * `--keep-names` is not used: it redefines the name of every function and closure, which costs memory and CPU time.
 */
async function bundle(folder: string): Promise<void> {
  const workers = [...walkFiles(root, ["core"], "_worker.ts")];
  const missing = chunkRoots.filter((path) => !existsSync(`${root}${path}`));
  if (missing.length > 0) {
    throw new Error(`Cannot bundle: chunkRoots names missing files: ${missing.join(", ")}`);
  }
  const staged = await stage();
  try {
    const { success, stderr } = await new Deno.Command(Deno.execPath(), {
      args: [
        ...["bundle", "--quiet", "--code-splitting", "--minify"],
        ...["--outdir", folder, "main.ts", ...workers, ...chunkRoots],
      ],
      cwd: staged,
    }).output();
    if (!success) throw new Error(`Cannot bundle: ${new TextDecoder().decode(stderr)}`);
  } finally {
    await Deno.remove(staged, { recursive: true });
  }
  const scripts = [...walkFiles(folder, entriesOf(folder), ".js")];
  for (const worker of workers) rewriteWorkerUrl(worker, folder, scripts);
  for (const script of scripts) {
    replaceCreateRequire(folder, script);
    rejectNonAscii(folder, script);
    hideDynamicImports(`${folder}/${script}`);
  }
}

/**
 * Copies the sources to a temporary folder in Deno's cache directory, and returns that folder. Chunk names depend on
 * the relative paths from sources to packages, which are then the same for every checkout.
 */
async function stage(): Promise<string> {
  const { stdout } = await new Deno.Command(Deno.execPath(), { args: ["info", "--json"] }).output();
  const { denoDir } = JSON.parse(new TextDecoder().decode(stdout)) as { denoDir: string };
  const folder = await Deno.makeTempDir({
    dir: await ensureFolder(denoDir),
    prefix: "khutulun-build-",
  });
  for (const path of walkFiles(root, sources, "")) {
    if (path.endsWith("_test.ts")) continue;
    await ensureFolder(`${folder}/${path}`.replace(/\/[^/]*$/, ""));
    await Deno.copyFile(`${root}${path}`, `${folder}/${path}`);
    if (!path.startsWith("scripts/")) rejectUsingDeclarations(path);
  }
  return folder;
}

/**
 * Rejects `using` declarations in bundled code. The minifier inlines a variable that is used once, so the resource is
 * never disposed and file descriptors leak.
 */
function rejectUsingDeclarations(path: string): void {
  if (!/^\s*(?:await )?using \w+ =/m.test(Deno.readTextFileSync(`${root}${path}`))) return;
  throw new Error(
    `"${path}" has a "using" declaration, which the minifier drops. Close the resource in "finally" instead`,
  );
}

/**
 * Rewrites `new URL("./x_worker.ts", …)` to point at the bundled worker, because the bundler leaves such URLs
 * unchanged.
 */
function rewriteWorkerUrl(worker: string, folder: string, scripts: readonly string[]): void {
  const name = worker.slice(worker.lastIndexOf("/") + 1);
  const bundled = worker.replace(/\.ts$/, ".js");
  const pattern = new RegExp(`new URL\\((["'\`])[^"'\`]*\\b${name}\\1,`, "g");
  for (const script of scripts) {
    const text = Deno.readTextFileSync(`${folder}/${script}`);
    const up = "../".repeat(script.split("/").length - 1) || "./";
    const changed = text.replace(pattern, () => `new URL("${up}${bundled}",`);
    if (changed.includes(name)) {
      throw new Error(
        `"${script}" refers to the worker "${name}" in a form that the build cannot rewrite`,
      );
    }
    if (changed !== text) Deno.writeTextFileSync(`${folder}/${script}`, changed);
  }
}

/**
 * Replaces the bundler's import of `createRequire` with a shim. CommonJS packages use `require` only to load Node's built-in
 * modules, and loading `node:module` would add 20 ms to every command.
 *
 * The YAML library requires `process` and `buffer`, and rarely uses them. They load on first use, which saves a deploy 30 ms.
 */
function replaceCreateRequire(folder: string, script: string): void {
  const missing = 'Object.assign(new Error(`No module "${name}"`),{code:"MODULE_NOT_FOUND"})';
  const lazy = "new Proxy({},{get:(_,key)=>process.getBuiltinModule(name)[key]})";
  const shim = `()=>name=>{if(name==="node:process"||name==="node:buffer")return ${lazy};` +
    `const found=process.getBuiltinModule(name);if(!found)throw ${missing};return found}`;
  const text = Deno.readTextFileSync(`${folder}/${script}`);
  const changed = text.replace(
    /import\{createRequire as (__deno_\w+)\} ?from ?"node:module";/,
    (_, name) => `const ${name}=${shim};`,
  );
  if (/"node:module"|Dynamic require of/.test(changed)) {
    throw new Error(`"${script}" gets "require" in a form that the build cannot replace`);
  }
  if (changed !== text) Deno.writeTextFileSync(`${folder}/${script}`, changed);
}

/**
 * Rejects scripts that are not ASCII: a single such character makes V8 store the whole script with two bytes per
 * character.
 */
function rejectNonAscii(folder: string, script: string): void {
  const bytes = Deno.readFileSync(`${folder}/${script}`);
  if (bytes.some((byte) => byte > 0x7f)) {
    throw new Error(`"${script}" contains non-ASCII characters`);
  }
}

/**
 * Hides a script's dynamic imports from Deno's static analysis. Deno reads every module that it can reach from a
 * loaded module, although a command or an agent needs few of them.
 */
function hideDynamicImports(path: string): void {
  const text = Deno.readTextFileSync(path);
  const changed = text.replaceAll('import("./', 'import$("./');
  if (changed !== text) Deno.writeTextFileSync(path, `const import$=path=>import(path);${changed}`);
}

async function copyFolder(folder: string, to: string): Promise<void> {
  for (const path of embeddedFiles(root, [folder])) {
    await ensureFolder(`${to}/${path.slice(0, path.lastIndexOf("/"))}`);
    await Deno.copyFile(`${root}${path}`, `${to}/${path}`);
  }
}

async function ensureFolder(folder: string): Promise<string> {
  await Deno.mkdir(folder, { recursive: true });
  return folder;
}

function entriesOf(folder: string): string[] {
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
