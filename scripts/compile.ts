/**
 * Makes the executables: `dist/khutulun-x86_64-linux` and `dist/khutulun-aarch64-linux`.
 *
 *     deno task compile [--lean] [MACHINE…]
 *
 * With `deno compile` where Deno's base runtime can be had (downloaded, or named by `DENORT_BIN`) and what it makes works
 * here; else around the runtime that npm has, as a file that unpacks itself (see `scripts/executable/`). It prints how each was made, its size and digest.
 */
import { build, builtFiles, lockBuild } from "./build.ts";
import { tryEngine } from "./build_engine.ts";
import { fetchRuntime, type RuntimePackage, runtimePackages } from "./executable/runtime.ts";
import {
  type CompressedRuntime,
  compressRuntime,
  selfExtracting,
} from "./executable/self_extracting.ts";
import type { TarEntry } from "./executable/tar.ts";
import { whyNotWorking } from "./executable/try_executable.ts";
import { readArguments, refuse } from "./read_arguments.ts";

const root = new URL("..", import.meta.url).pathname;
const bundleFolder = `${root}build/bundle`;

/** A file that was made. */
export interface Measured {
  readonly path: string;
  readonly bytes: number;
  readonly sha256: string;
}

/** One executable, as it was made. */
export interface Compiled extends Measured {
  readonly machine: string;
  readonly how: "deno compile" | "self-extracting";
}

/** Builds the bundle and wraps it for each machine named. An executable whose inputs are unchanged is reused. */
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

/** How the executable in `dist/` was made. Its own digest shows whether the file has been replaced since. */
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
  const how = await denoCompile(runtime, temporary) && await isWorking(runtime, temporary)
    ? "deno compile"
    : await makeSelfExtracting(runtime, builtFiles(), temporary);
  await Deno.chmod(temporary, 0o755);
  await Deno.rename(temporary, path);
  const measured = await measure(path);
  const record: CompileRecord = { inputs, how, sha256: measured.sha256 };
  await Deno.writeTextFile(recordPath, JSON.stringify(record));
  return { machine, how, ...measured };
}

/** Returns whether Deno could make it; why not is one line, for then there is another way. */
async function denoCompile({ target }: RuntimePackage, path: string): Promise<boolean> {
  const { success, stderr } = await new Deno.Command(Deno.execPath(), {
    args: [
      ...["compile", "--quiet", "--no-check", "-A", "--unstable-net", "--no-config", "--no-lock"],
      ...["--target", target],
      ...["--include", bundleFolder, "--output", path, `${bundleFolder}/main.js`],
    ],
    cwd: bundleFolder,
    env: { NO_COLOR: "1" },
    stdin: "null",
  }).output();
  if (success) return true;
  const causes = new TextDecoder().decode(stderr).match(/^ +\d+: .+$/gm) ?? [];
  const cause = causes.at(-2) ?? causes.at(-1) ?? "no reason given";
  console.error(`deno compile cannot make it for ${target}: ${cause.replace(/^ *\d+: /, "")}`);
  return false;
}

/** Deno puts our modules into a form of its own, which has to be seen at work; why it is not is one line. */
async function isWorking({ target }: RuntimePackage, path: string): Promise<boolean> {
  await Deno.chmod(path, 0o755);
  const why = await whyNotWorking([path]);
  if (why === undefined) return true;
  console.error(`deno compile made one for ${target} that does not work here: ${why}`);
  return false;
}

async function makeSelfExtracting(
  runtime: RuntimePackage,
  paths: readonly string[],
  path: string,
): Promise<"self-extracting"> {
  await Deno.writeFile(path, await wrapBundle(runtime, paths));
  return "self-extracting";
}

/**
 * Makes another executable of the program that `compile()` has built, with a file that the first lacks: for tests of an
 * upgrade.
 */
export async function compileAnother(machine: string, extra: TarEntry): Promise<Uint8Array> {
  using _lock = await lockBuild();
  const runtime = runtimePackages.find((each) => each.machine === machine);
  if (!runtime) throw new Error(`There is no runtime for "${machine}"`);
  return await wrapBundle(runtime, builtFiles(), [extra]);
}

async function wrapBundle(
  runtime: RuntimePackage,
  paths: readonly string[],
  extra: readonly TarEntry[] = [],
): Promise<Uint8Array> {
  const { version } = JSON.parse(await Deno.readTextFile(`${root}deno.json`));
  const files = await Promise.all(paths.map(async (path) => {
    return { path, bytes: await Deno.readFile(`${bundleFolder}/${path}`) };
  }));
  return await selfExtracting({
    version,
    machine: runtime.machine,
    runtime: await compressedRuntime(runtime),
    files: [...files, ...extra],
  });
}

/** Compressing 90 MB takes seconds, and the runtime seldom changes: kept in `build/`. */
async function compressedRuntime(runtime: RuntimePackage): Promise<CompressedRuntime> {
  const kept = `${root}build/runtime-${runtime.sha256.slice(0, 16)}`;
  const known = await readKept(kept);
  if (known) return known;
  const made = await compressRuntime(await fetchRuntime(runtime));
  const { parts, ...about } = made;
  await Deno.mkdir(kept, { recursive: true });
  await Promise.all(parts.map((bytes, at) => Deno.writeFile(`${kept}/${at}.gz`, bytes)));
  await Deno.writeTextFile(`${kept}/about.json`, JSON.stringify({ ...about, parts: parts.length }));
  return made;
}

/** What tells of the parts is written after them: without it they are not complete. */
async function readKept(kept: string): Promise<CompressedRuntime | undefined> {
  const text = await Deno.readTextFile(`${kept}/about.json`).catch(() => undefined);
  if (text === undefined) return undefined;
  const { parts, ...about } = JSON.parse(text) as Omit<CompressedRuntime, "parts"> & {
    readonly parts: number;
  };
  const names = Array.from({ length: parts }, (_, at) => `${kept}/${at}.gz`);
  return { ...about, parts: await Promise.all(names.map((name) => Deno.readFile(name))) };
}

/** Returns how large a file is, and its digest. */
export async function measure(path: string): Promise<Measured> {
  const bytes = await Deno.readFile(path);
  const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes));
  return { path, bytes: bytes.length, sha256: digest.toHex() };
}

/** Returns what is printed of a file that was made. */
export function lineOf({ path, bytes, sha256 }: Measured, how?: string): string {
  const size = `${(bytes / 1e6).toFixed(1)} MB`;
  return [path.slice(root.length), ...how ? [how] : [], size, `sha256:${sha256}`].join("  ");
}

if (import.meta.main) {
  const known = runtimePackages.map(({ machine }) => machine);
  const task = "deno task compile";
  const { values: { lean }, words: machines } = readArguments({
    task,
    about: "Makes the executables in dist/, and prints how each was made, its size and its digest.",
    options: {
      lean: {
        about: "leaves out the kit for plugins in JavaScript, which takes a minute to build",
      },
    },
    words: { name: "MACHINE", about: `${known.join(" or ")}; both where none is named` },
  });
  const unknown = machines.find((each) => !known.includes(each));
  if (unknown !== undefined) {
    refuse({ task }, `there is no machine "${unknown}", but ${known.join(" and ")}`);
  }
  if (!lean) await tryEngine();
  for (const each of await compile(machines.length > 0 ? machines : known)) {
    console.log(lineOf(each, each.how));
  }
}
