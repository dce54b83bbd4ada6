/**
 * For each compiled language, the commands that build its example on this machine, or the reason why it cannot be
 * built.
 */
import { existsSync } from "node:fs";

interface Command {
  readonly argv: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Matches the command's output if the command failed because it could not download libraries. */
  readonly noLibraries?: RegExp;
}

interface Toolchain {
  readonly commands: readonly Command[];
  /** The path of the built module. Default: `plugin.wasm`. */
  readonly output?: string;
}

const forClang = "--target=wasm32-wasi -Os -mexec-model=reactor -Wl,--strip-all -o plugin.wasm";

/** The build commands that `plugin-pdk/other-languages.md` documents. */
export const documentedCommands = {
  c: [`clang-22 -std=c23 ${forClang} plugin.c`],
  cpp: [`clang++-22 -std=c++23 -fno-exceptions ${forClang} plugin.cpp`],
  java: ["mvn --quiet process-classes", "java AsLibrary.java target/command.wasm plugin.wasm"],
  zig: [
    "zig build-exe plugin.zig -target wasm32-freestanding -O ReleaseSmall -fno-entry --export=call -femit-bin=plugin.wasm",
  ],
} as const;

const rustTarget = "wasm32-unknown-unknown";

export const toolchains = {
  c: () =>
    hasWasiLibraries("libc.a")
      ? fromCommandLines(documentedCommands.c)
      : "needs clang-22, lld-22, wasi-libc and libclang-rt-22-dev-wasm32",
  cpp: () =>
    hasWasiLibraries("libc.a", "libc++.a")
      ? fromCommandLines(documentedCommands.cpp)
      : "needs clang-22, lld-22, wasi-libc, libclang-rt-22-dev-wasm32 and libc++-22-dev-wasm32",
  go,
  java: () =>
    stdoutOf("mvn", "--version") && stdoutOf("javac", "--version")
      ? fromCommandLines(
        documentedCommands.java,
        /.*(could not (be resolved|transfer|resolve)|No plugin found).*/i,
      )
      : "needs Java 25 and Maven 3.10",
  rust,
  zig: () =>
    stdoutOf("zig", "version").startsWith("0.15.")
      ? fromCommandLines(documentedCommands.zig)
      : "needs Zig 0.15",
} satisfies Record<string, () => Toolchain | string>;

export type CompiledLanguage = keyof typeof toolchains;

function fromCommandLines(lines: readonly string[], noLibraries?: RegExp): Toolchain {
  return { commands: lines.map((line) => ({ argv: line.split(" "), noLibraries })) };
}

function go(): Toolchain | string {
  const version = Number(stdoutOf("go", "version").match(/go1\.(\d+)/)?.[1] ?? 0);
  if (version < 27) return "needs Go 1.27 or newer";
  const argv = ["go", "build", "-buildmode=c-shared", "-ldflags=-s -w", "-o", "plugin.wasm", "."];
  const env = { GOOS: "wasip1", GOARCH: "wasm", GOFLAGS: "-buildvcs=false", GOTOOLCHAIN: "local" };
  return { commands: [{ argv, env }] };
}

function rust(): Toolchain | string {
  if (!existsSync(stdoutOf("rustc", "--print", "target-libdir", "--target", rustTarget))) {
    return `needs Rust with its target ${rustTarget}`;
  }
  return {
    commands: [
      { argv: ["cargo", "fetch", "--locked"], noLibraries: /.+$/ },
      { argv: ["cargo", "build", "--release", "--frozen", "--target", rustTarget] },
    ],
    output: `target/${rustTarget}/release/plugin.wasm`,
  };
}

/** If clang cannot find a file, it prints only the file's name instead of a full path. */
function hasWasiLibraries(...names: readonly string[]): boolean {
  const questions = names.map((name) => `-print-file-name=${name}`);
  return [...questions, "-print-libgcc-file-name", "-print-prog-name=wasm-ld"]
    .every((question) => existsSync(stdoutOf("clang-22", "--target=wasm32-wasi", question)));
}

/** Returns a program's stdout, or an empty string if the program is missing or fails. */
function stdoutOf(program: string, ...args: string[]): string {
  try {
    const { success, stdout } = new Deno.Command(program, { args, stdin: "null" }).outputSync();
    return success ? new TextDecoder().decode(stdout).trim() : "";
  } catch {
    return "";
  }
}
