/**
 * Compiles the plugins in `plugins-wasm/` to `build/plugins/NAME/{plugin.wasm,plugin.yaml}`.
 *
 *     deno run -A scripts/build/plugins.ts
 *
 * A plugin is recompiled only if its sources, the kit, the compiler or the compiler's flags differ from the digest in
 * its `.digest` file. Concurrent builds are safe, because files are replaced atomically.
 */
import { walkFiles } from "../lib/walk_files.ts";

const root = new URL("../..", import.meta.url).pathname;
const ownPath = new URL(import.meta.url).pathname;
const kit = "plugin-pdk/assemblyscript";
/** The code that several built-in plugins share. */
const shared = "plugins-wasm/_shared";

/** The build result of one plugin. */
export interface BuiltPlugin {
  readonly name: string;
  readonly isCompiled: boolean;
  readonly wasmBytes: number;
}

/** Each compiler thread needs several hundred megabytes and seconds to warm up, so more threads gain little. */
const threadsMax = 4;

/** The message that asks a worker thread to compile one plugin. */
export interface CompileRequest {
  readonly entry: string;
  readonly sources: ReadonlyMap<string, string>;
}

interface OutdatedPlugin {
  readonly name: string;
  readonly sources: ReadonlyMap<string, string>;
  readonly digest: string;
}

/** Builds every plugin in `plugins-wasm/`. Throws with the compiler's output if a plugin does not compile. */
export async function buildPlugins(target = `${root}build/plugins`): Promise<BuiltPlugin[]> {
  const outdated: OutdatedPlugin[] = [];
  for (const name of includedNames()) {
    const sources = readSources([kit, shared, `plugins-wasm/${name}`]);
    const digest = await digestOf(sources);
    const known = await Deno.readTextFile(`${target}/${name}/.digest`).catch(() => undefined);
    if (known !== digest) outdated.push({ name, sources, digest });
  }
  const queue = [...outdated];
  const threads = Math.min(navigator.hardwareConcurrency, threadsMax, queue.length);
  await Promise.all(Array.from({ length: threads }, () => compileQueued(queue, target)));
  return includedNames().map((name) => ({
    name,
    isCompiled: outdated.some((each) => each.name === name),
    wasmBytes: Deno.statSync(`${target}/${name}/plugin.wasm`).size,
  }));
}

export function includedNames(): string[] {
  return [...Deno.readDirSync(`${root}plugins-wasm`)]
    .filter(({ isDirectory, name }) => isDirectory && !name.startsWith("_"))
    .map((each) => each.name).sort();
}

/** Compiles plugins in one worker thread until the queue, which all threads share, is empty. */
async function compileQueued(queue: OutdatedPlugin[], target: string): Promise<void> {
  const worker = new Worker(new URL("./plugins_worker.ts", import.meta.url), {
    type: "module",
  });
  try {
    while (queue.length > 0) {
      const { name, sources, digest } = queue.shift()!;
      const wasm = await new Promise<Uint8Array>((resolve, reject) => {
        worker.onmessage = ({ data }) => data instanceof Error ? reject(data) : resolve(data);
        const request: CompileRequest = { entry: `plugins-wasm/${name}/plugin.ts`, sources };
        worker.postMessage(request);
      });
      const folder = `${target}/${name}`;
      await Deno.mkdir(folder, { recursive: true });
      const manifest = await Deno.readFile(`${root}plugins-wasm/${name}/plugin.yaml`);
      await replace(`${folder}/plugin.wasm`, wasm);
      await replace(`${folder}/plugin.yaml`, manifest);
      await replace(`${folder}/.digest`, new TextEncoder().encode(digest));
    }
  } finally {
    queue.length = 0; // After a failure, the other threads stop too.
    worker.terminate();
  }
}

/**
 * Compiles an AssemblyScript program to WebAssembly, with the kit's panic handler as `abort`.
 *
 * `sources` maps repository-relative paths to file contents. The `stub` runtime never frees memory, which is safe
 * because each call gets a new instance and the host limits its memory.
 */
export async function compilePlugin(
  entry: string,
  sources: ReadonlyMap<string, string>,
  { isOptimized = true }: { readonly isOptimized?: boolean } = {},
): Promise<Uint8Array> {
  // Imported lazily: loading the compiler takes about a second, and most callers have nothing to compile.
  const { default: asc } = await import("assemblyscript/asc");
  let wasm: Uint8Array | undefined;
  const { error, stderr } = await asc.main([
    entry,
    ...["--outFile", "plugin.wasm", "--runtime", "stub"],
    ...isOptimized ? ["-O3"] : [],
    ...["--use", `abort=${kit}/panic/abort`],
  ], {
    readFile: (path: string) => sources.get(path) ?? null,
    writeFile: (_path: string, contents: string | Uint8Array) => {
      if (typeof contents !== "string") wasm = contents;
    },
    listFiles: () => [],
  });
  if (error || !wasm) throw new Error(`Cannot compile "${entry}"\n${stderr.toString()}`);
  return wasm;
}

/** Returns the sources of the AssemblyScript kit, which every plugin is compiled with. */
export function kitSources(): Map<string, string> {
  return readSources([kit]);
}

function readSources(folders: readonly string[]): Map<string, string> {
  const paths = [
    ...walkFiles(root, folders, ".ts"),
    ...walkFiles(root, folders.filter((each) => each !== kit), ".yaml"),
  ];
  const read = (path: string): string => Deno.readTextFileSync(`${root}${path}`);
  // A plugin imports a shell script as the constant `text`, so that the script is a file that ShellCheck and tests can use.
  const scripts = [...walkFiles(root, folders, ".sh")].map((path) =>
    [`${path}.ts`, `export const text: string = ${JSON.stringify(read(path))};`] as const
  );
  return new Map([...paths.map((path) => [path, read(path)] as const), ...scripts]);
}

async function digestOf(sources: ReadonlyMap<string, string>): Promise<string> {
  const compiler = [import.meta.resolve("assemblyscript"), Deno.readTextFileSync(ownPath)];
  const text = JSON.stringify([...compiler, ...sources]);
  const hash = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(text));
  return new Uint8Array(hash).toHex();
}

async function replace(path: string, bytes: Uint8Array): Promise<void> {
  const temporary = `${path}.${crypto.randomUUID()}`;
  await Deno.writeFile(temporary, bytes);
  await Deno.rename(temporary, path);
}

if (import.meta.main) {
  for (const { name, isCompiled, wasmBytes } of await buildPlugins()) {
    console.log(`plugin ${name}: ${wasmBytes} bytes${isCompiled ? "" : " (unchanged)"}`);
  }
}
