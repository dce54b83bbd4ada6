import { fail, shellLine } from "../base/mod.ts";
import { type Language, languageOf } from "./projects.ts";
import { type AuthorEnvironment, loadPlugin, type ToolCommand } from "./environment.ts";

/** The compiler invocation for a language. */
interface Compiler {
  readonly argv: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** The folder to which the compiler writes `NAME.wasm`. */
  readonly output: string;
  /** Installation instructions, shown if the compiler is missing. */
  readonly installHint: string;
}

const compilers: Readonly<Record<Exclude<Language, "javascript">, Compiler>> = {
  assemblyscript: {
    argv: [
      ...["npx", "-y", "-p", "assemblyscript@0.28.21", "asc", "plugin.ts"],
      ...["--outFile", "dist/plugin.wasm", "-O3", "--runtime", "stub"],
      ...["--use", "abort=pdk/panic/abort"],
    ],
    output: "dist",
    installHint: "Install Node.js, which includes npx",
  },
  go: {
    argv: [
      ...["go", "build", "-buildmode=c-shared", "-ldflags=-s -w", "-o", "dist/plugin.wasm", "."],
    ],
    env: { GOOS: "wasip1", GOARCH: "wasm" },
    output: "dist",
    installHint: "Install Go 1.27 or newer: https://go.dev/dl",
  },
  rust: {
    argv: [
      ...["cargo", "build", "--release", "--target", "wasm32-unknown-unknown"],
      ...["--target-dir", "target"],
    ],
    output: "target/wasm32-unknown-unknown/release",
    installHint: "Install Rust 1.100 or newer: https://rustup.rs",
  },
};

/**
 * Compiles the plugin in `folder` (an absolute path), and writes `plugin.yaml` and `plugin.wasm` to `dist/`.
 * `printCommand` receives the compiler command before it runs. Rejects a module that an agent would not load.
 */
export async function buildPlugin(
  folder: string,
  environment: AuthorEnvironment,
  printCommand: (command: string) => void,
): Promise<{ readonly name: string; readonly bytes: number }> {
  const { files, runtime } = environment;
  const language = languageOf(await files.list(folder), folder);
  const dist = `${folder}/dist`;
  await files.makeDirectory(dist, { parents: true });
  const code = language === "javascript"
    ? await fillEngine(folder, environment)
    : await compile(folder, compilers[language], environment, printCommand);
  const built = new Map([
    ["plugin.yaml", await files.readBytes(`${folder}/plugin.yaml`)],
    ["plugin.wasm", code],
  ]);
  const { manifest } = loadPlugin(built, folder);
  const bytes = built.get("plugin.wasm")!;
  runtime.check?.(manifest.name, bytes, manifest.limits.memoryBytesMax);
  for (const [name, content] of built) {
    const temporary = `${dist}/.${name}`;
    if (await files.stat(temporary) !== undefined) await files.remove(temporary);
    await files.writeNew(temporary, content);
    await files.rename(temporary, `${dist}/${name}`);
  }
  return { name: manifest.name, bytes: bytes.length };
}

/** Builds a JavaScript plugin by embedding its source in the kit's engine. No compiler is needed. */
async function fillEngine(
  folder: string,
  { files, fillEngine }: AuthorEnvironment,
): Promise<Uint8Array> {
  const [kit, plugin] = await Promise.all(
    ["pdk/kit.js", "plugin.js"].map((name) => files.readText(`${folder}/${name}`)),
  );
  return fillEngine(await files.readBytes(`${folder}/pdk/engine.wasm`), [kit, plugin]);
}

async function compile(
  folder: string,
  compiler: Compiler,
  { files, runTool }: AuthorEnvironment,
  printCommand: (command: string) => void,
): Promise<Uint8Array> {
  printCommand(formatCommand(compiler));
  const code = await runTool({ ...compiler, folder } satisfies ToolCommand);
  if (code !== 0) failCompilation(folder, compiler, code);
  const output = `${folder}/${compiler.output}`;
  const module = (await files.list(output)).find((name) => /^[^.].*\.wasm$/.test(name));
  return await files.readBytes(`${output}/${module}`);
}

/** Formats the compiler invocation as a shell command. */
function formatCommand({ argv, env = {} }: Compiler): string {
  const set = Object.entries(env).map(([name, value]) => `${name}=${value} `);
  return set.join("") + shellLine(argv);
}

function failCompilation(
  folder: string,
  { argv, installHint: get }: Compiler,
  code: number | undefined,
): never {
  const what = `Cannot build the plugin in "${folder}"`;
  if (code === undefined) {
    fail("CLI_FILE", { what, why: `The program "${argv[0]}" is not installed`, fix: get });
  }
  fail("CLI_FILE", {
    what,
    why: `The compiler exited with code ${code}`,
    fix: "Fix the compiler errors above, then build again",
  });
}
