/** Builds an executable with `deno compile`. */

export interface DenoCompileOptions {
  readonly target: string;
  readonly bundleFolder: string;
  readonly output: string;
}

/**
 * Returns the arguments of `deno compile`.
 *
 * The code cache is off, because the runtime would load it from the shared temporary directory without checking its
 * owner (Deno 2.9.5, `cli/rt/run.rs`). Any local user could then run code as root.
 */
export function denoCompileArguments(
  { target, bundleFolder, output }: DenoCompileOptions,
): string[] {
  return [
    ...["compile", "--quiet", "--no-check", "-A", "--unstable-net", "--no-config", "--no-lock"],
    ...["--no-code-cache", "--v8-flags=--expose-gc", "--target", target],
    ...["--include", bundleFolder, "--output", output, `${bundleFolder}/main.js`],
  ];
}

/** Returns whether `deno compile` succeeded. A failure prints only one line, because the caller has a fallback. */
export async function denoCompile(options: DenoCompileOptions): Promise<boolean> {
  const { success, stderr } = await new Deno.Command(Deno.execPath(), {
    args: denoCompileArguments(options),
    cwd: options.bundleFolder,
    env: { NO_COLOR: "1" },
    stdin: "null",
  }).output();
  if (success) return true;
  const causes = new TextDecoder().decode(stderr).match(/^ +\d+: .+$/gm) ?? [];
  const cause = causes.at(-2) ?? causes.at(-1) ?? "no reason given";
  console.error(`deno compile failed for ${options.target}: ${cause.replace(/^ *\d+: /, "")}`);
  return false;
}
