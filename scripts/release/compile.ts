/**
 * Builds the executables `dist/khutulun-x86_64-linux` and `dist/khutulun-aarch64-linux`, and prints the method, size
 * and digest of each.
 *
 *     deno task compile [--lean] [MACHINE…]
 *
 * Uses `deno compile` if Deno's base runtime is available (downloaded, or named by `DENORT_BIN`) and the result passes
 * a smoke test. Otherwise builds a self-extracting file around the Deno runtime from npm (see `scripts/release/executable/`).
 */
import { versionFile } from "../../core/base/mod.ts";
import { build, builtFiles, builtVersion, lockBuild } from "../build/build.ts";
import { tryEngine } from "../build/engine.ts";
import { denoCompile } from "./executable/deno_compile.ts";
import { fetchRuntime, type RuntimePackage, runtimePackages } from "./executable/runtime.ts";
import {
  type CompressedRuntime,
  compressRuntime,
  selfExtracting,
} from "./executable/self_extracting.ts";
import { smokeTestError } from "./executable/try_executable.ts";
import { exitWithUsageError, readArguments } from "../lib/read_arguments.ts";

const root = new URL("../..", import.meta.url).pathname;
const bundleFolder = `${root}build/bundle`;

/** A built file with its size and digest. */
export interface BuiltFile {
  readonly path: string;
  readonly bytes: number;
  readonly sha256: string;
}

/** A built executable. */
export interface Compiled extends BuiltFile {
  readonly machine: string;
  readonly how: "deno compile" | "self-extracting";
}

/**
 * Builds the bundle and an executable for each given architecture. An executable whose inputs are unchanged is reused.
 */
export async function compile(machines: readonly string[]): Promise<Compiled[]> {
  using _lock = await lockBuild();
  const inputs = [await build(), Deno.env.get("DENORT_BIN") ?? ""].join(" ");
  await Deno.mkdir(`${root}dist`, { recursive: true });
  const compiled: Compiled[] = [];
  for (const runtime of runtimePackages.filter((each) => machines.includes(each.machine))) {
    compiled.push(await compileFor(runtime, inputs));
  }
  return compiled;
}

/** Records how the executable in `dist/` was built. `sha256` detects whether the file has been replaced since. */
interface CompileRecord extends Pick<Compiled, "how" | "sha256"> {
  readonly inputs: string;
}

async function compileFor(runtime: RuntimePackage, inputs: string): Promise<Compiled> {
  const { machine } = runtime;
  const path = `${root}dist/khutulun-${machine}-linux`;
  const recordPath = `${root}build/executable-${machine}.json`;
  const last: CompileRecord | undefined = await Deno.readTextFile(recordPath).then(JSON.parse)
    .catch(() => undefined);
  if (last?.inputs === inputs) {
    const existing = await measure(path).catch(() => undefined);
    if (existing?.sha256 === last.sha256) return { machine, how: last.how, ...existing };
  }
  const temporary = `${path}.${crypto.randomUUID()}`;
  const isCompiled = await denoCompile({ target: runtime.target, bundleFolder, output: temporary });
  const how = isCompiled && await passesSmokeTest(runtime, temporary)
    ? "deno compile"
    : await makeSelfExtracting(runtime, temporary);
  await Deno.chmod(temporary, 0o755);
  await Deno.rename(temporary, path);
  const measured = await measure(path);
  const record: CompileRecord = { inputs, how, sha256: measured.sha256 };
  await Deno.writeTextFile(recordPath, JSON.stringify(record));
  return { machine, how, ...measured };
}

/** Smoke-tests the output of `deno compile`, which repackages the modules. Prints the reason if the test fails. */
async function passesSmokeTest({ target }: RuntimePackage, path: string): Promise<boolean> {
  await Deno.chmod(path, 0o755);
  const why = await smokeTestError([path]);
  if (why === undefined) return true;
  console.error(`the output of deno compile for ${target} failed its smoke test: ${why}`);
  return false;
}

async function makeSelfExtracting(
  runtime: RuntimePackage,
  path: string,
): Promise<"self-extracting"> {
  await Deno.writeFile(path, await wrapBundle(runtime, builtVersion()));
  return "self-extracting";
}

/** Builds a variant of the last compiled program whose version ends in `.next`, for upgrade tests. */
export async function compileVariant(machine: string): Promise<Uint8Array> {
  using _lock = await lockBuild();
  const runtime = runtimePackages.find((each) => each.machine === machine);
  if (!runtime) throw new Error(`There is no runtime for "${machine}"`);
  return await wrapBundle(runtime, `${builtVersion()}.next`);
}

async function wrapBundle(runtime: RuntimePackage, version: string): Promise<Uint8Array> {
  const files = await Promise.all(
    builtFiles().map(async (path) => ({
      path,
      bytes: path === versionFile
        ? new TextEncoder().encode(`${version}\n`)
        : await Deno.readFile(`${bundleFolder}/${path}`),
    })),
  );
  return await selfExtracting({
    version,
    machine: runtime.machine,
    runtime: await compressedRuntime(runtime),
    files,
  });
}

/** Returns the compressed runtime. The result is cached in `build/`, because compressing 90 MB takes seconds. */
async function compressedRuntime(runtime: RuntimePackage): Promise<CompressedRuntime> {
  const cacheFolder = `${root}build/runtime-${runtime.sha256.slice(0, 16)}`;
  const known = await readCachedRuntime(cacheFolder);
  if (known) return known;
  const made = await compressRuntime(await fetchRuntime(runtime));
  const { parts, ...about } = made;
  await Deno.mkdir(cacheFolder, { recursive: true });
  await Promise.all(parts.map((bytes, at) => Deno.writeFile(`${cacheFolder}/${at}.gz`, bytes)));
  await Deno.writeTextFile(
    `${cacheFolder}/about.json`,
    JSON.stringify({ ...about, parts: parts.length }),
  );
  return made;
}

/** Reads the cached runtime. `about.json` is written last, so a cache without that file is incomplete. */
async function readCachedRuntime(cacheFolder: string): Promise<CompressedRuntime | undefined> {
  const text = await Deno.readTextFile(`${cacheFolder}/about.json`).catch(() => undefined);
  if (text === undefined) return undefined;
  const { parts, ...about } = JSON.parse(text) as Omit<CompressedRuntime, "parts"> & {
    readonly parts: number;
  };
  const names = Array.from({ length: parts }, (_, at) => `${cacheFolder}/${at}.gz`);
  return { ...about, parts: await Promise.all(names.map((name) => Deno.readFile(name))) };
}

/** Returns a file's size and SHA-256 digest. */
export async function measure(path: string): Promise<BuiltFile> {
  const bytes = await Deno.readFile(path);
  const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes));
  return { path, bytes: bytes.length, sha256: digest.toHex() };
}

/** Formats a built file's path, size and digest as one line of output. */
export function formatBuiltFile({ path, bytes, sha256 }: BuiltFile, how?: string): string {
  const size = `${(bytes / 1e6).toFixed(1)} MB`;
  return [path.slice(root.length), ...how ? [how] : [], size, `sha256:${sha256}`].join("  ");
}

if (import.meta.main) {
  const known = runtimePackages.map(({ machine }) => machine);
  const task = "deno task compile";
  const { values: { lean }, words: machines } = readArguments({
    task,
    about: "Builds the executables in dist/, and prints the build method, size and digest of each.",
    options: {
      lean: {
        about: "omits the JavaScript plugin kit, which takes a minute to build",
      },
    },
    words: { name: "MACHINE", about: `${known.join(" or ")} (default: both)` },
  });
  const unknown = machines.find((each) => !known.includes(each));
  if (unknown !== undefined) {
    exitWithUsageError(
      { task },
      `unknown architecture "${unknown}" (supported: ${known.join(", ")})`,
    );
  }
  if (!lean) await tryEngine();
  for (const each of await compile(machines.length > 0 ? machines : known)) {
    console.log(formatBuiltFile(each, each.how));
  }
}
