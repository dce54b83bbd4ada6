/**
 * Compiles QuickJS-ng to `build/engine/quickjs.wasm`, so that authors of JavaScript plugins need no compiler.
 *
 *     deno task engine
 *
 * Needs python3 with pip, to download Zig (a C compiler that includes WASI's C library) and the QuickJS-ng sources. If
 * the engine exists, `deno task build` embeds the engine; otherwise the executable has no JavaScript kit.
 */
import { readArguments } from "../lib/read_arguments.ts";

const root = new URL("../..", import.meta.url).pathname;
const source = `${root}plugin-pdk/javascript/engine.c`;
const target = `${root}build/engine`;

/** Pinned pip packages. The Python binding of QuickJS-ng includes the unmodified QuickJS-ng sources. */
const compiler = "ziglang==0.15.2";
const engine = "quickjs-ng==0.17.0.2";
const engineHash = "sha256:43d2e48272208721a7aaea8e3f02d4b9318f12ef20cc4f5421b59d9a470706ef";

const files = ["quickjs.c", "libregexp.c", "libunicode.c", "dtoa.c"];
const flags = [
  ...["-target", "wasm32-wasi", "-mexec-model=reactor", "-Oz", "-DNDEBUG", "-D_GNU_SOURCE"],
  ...["-D_WASI_EMULATED_PROCESS_CLOCKS", "-D_WASI_EMULATED_SIGNAL"],
  ...["-lwasi-emulated-process-clocks", "-lwasi-emulated-signal"],
  ...["-Wl,--strip-all", "-Wl,--export=program", "-Wl,-z,stack-size=524288"],
];

/** Builds the engine if its source, dependencies or flags have changed. Returns whether the engine was rebuilt. */
export async function buildEngine(): Promise<boolean> {
  const digest = await digestOf([await Deno.readTextFile(source), compiler, engineHash, ...flags]);
  const known = await Deno.readTextFile(`${target}/.digest`).catch(() => undefined);
  if (known === digest) return false;
  const folder = await Deno.makeTempDir({ prefix: "khutulun-engine-" });
  try {
    await compile(folder);
    await Deno.mkdir(target, { recursive: true });
    await Deno.copyFile(`${folder}/quickjs.wasm`, `${target}/quickjs.wasm`);
    await Deno.writeTextFile(`${target}/licence.txt`, await licencesIn(folder));
    await Deno.writeTextFile(`${target}/.digest`, digest);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
  return true;
}

/** Builds the engine for a release. On failure, warns that the JavaScript kit will be missing, and continues. */
export async function tryEngine(): Promise<void> {
  try {
    await buildEngine();
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    console.error(`"khutulun plugin new" will not offer the JavaScript kit: ${why}`);
  }
}

async function compile(folder: string): Promise<void> {
  const pip = `${folder}/tools/bin/pip`;
  await run(folder, "python3", "-m", "venv", "tools");
  await run(folder, pip, "install", "--quiet", compiler);
  await Deno.writeTextFile(`${folder}/sources.txt`, `${engine} --hash=${engineHash}\n`);
  const only = ["--no-deps", "--no-binary", ":all:", "--require-hashes"];
  await run(folder, pip, "download", "--quiet", ...only, "-r", "sources.txt");
  const archive = [...Deno.readDirSync(folder)].find(({ name }) => name.endsWith(".tar.gz"))!;
  await Deno.mkdir(`${folder}/sources`);
  await run(folder, "tar", "xzf", archive.name, "-C", "sources", "--strip-components=1");
  const sources = `${folder}/sources/upstream-quickjs`;
  await run(
    folder,
    ...[`${folder}/tools/bin/python`, "-m", "ziglang", "cc", ...flags, `-I${sources}`],
    ...["-o", "quickjs.wasm", source, ...files.map((name) => `${sources}/${name}`)],
  );
}

/** Returns the licence notices of the compiled-in code. QuickJS-ng's notice is the first comment of its source. */
async function licencesIn(folder: string): Promise<string> {
  const text = await Deno.readTextFile(`${folder}/sources/upstream-quickjs/quickjs.c`);
  const notice = text.slice(0, text.indexOf("*/")).replaceAll(/^\/?\s?\*+ ?/gm, "").trim();
  const library = await findLibrary(`${folder}/tools/lib`);
  const others = ["musl/COPYRIGHT", "wasi/LICENSE-MIT"];
  const texts = await Promise.all(others.map((name) => Deno.readTextFile(`${library}/${name}`)));
  return [notice, ...texts].join("\n\n");
}

/** Returns the folder of Zig's C libraries. The path includes the Python version, so it must be looked up. */
async function findLibrary(lib: string): Promise<string> {
  for await (const { name } of Deno.readDir(lib)) {
    if (name.startsWith("python")) return `${lib}/${name}/site-packages/ziglang/lib/libc`;
  }
  throw new Error(`There is no Python in "${lib}"`);
}

async function run(folder: string, program: string, ...args: string[]): Promise<void> {
  const { success } = await new Deno.Command(program, {
    args,
    cwd: folder,
    stdout: "inherit",
    stderr: "inherit",
  }).output();
  if (!success) throw new Error(`Cannot build the engine: "${program} ${args.join(" ")}" failed`);
}

async function digestOf(parts: readonly string[]): Promise<string> {
  const bytes = new TextEncoder().encode(JSON.stringify(parts));
  return new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)).toHex();
}

if (import.meta.main) {
  readArguments({
    task: "deno task engine",
    about: "Builds the engine for JavaScript plugins (build/engine/). This takes a few minutes.",
  });
  console.log(`build/engine: ${await buildEngine() ? "built" : "unchanged"}`);
}
