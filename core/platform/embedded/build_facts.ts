/** The build information that `khutulun version` prints. */
export interface BuildFacts {
  /** How the program is packaged. `executable` is a single file; `bundle` and `checkout` need an installed Deno. */
  readonly kind: "executable" | "bundle" | "checkout";
  /** `x86_64` or `aarch64`. */
  readonly architecture: string;
  /** For example `Deno 2.9.5`. */
  readonly runtime: string;
  /** Names of the included plugins, sorted. */
  readonly plugins: readonly string[];
  /** The absolute path of the executable, if `kind` is `executable`. */
  readonly executable?: string;
}

/**
 * Reads the build information. `root` is the directory of `main.ts` or `main.js`, and `env` is this process's
 * environment.
 *
 * The self-extracting executable passes its path in `KHUTULUN_EXECUTABLE`, because the running binary is Deno.
 */
export async function readBuildFacts(
  root: URL,
  env: Readonly<Record<string, string | undefined>>,
): Promise<BuildFacts> {
  const executable = Deno.build.standalone ? Deno.execPath() : env.KHUTULUN_EXECUTABLE;
  const isCheckout = await Deno.stat(new URL("main.ts", root)).then(() => true, () => false);
  return {
    kind: executable ? "executable" : isCheckout ? "checkout" : "bundle",
    architecture: Deno.build.arch,
    runtime: `Deno ${Deno.version.deno}`,
    plugins: await pluginNames(root),
    executable,
  };
}

/** Returns the licences of all bundled software, or `undefined` in a checkout that was not built. */
export async function readLicences(root: URL): Promise<string | undefined> {
  try {
    return await Deno.readTextFile(new URL("build/licences.txt", root));
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw error;
  }
}

async function pluginNames(root: URL): Promise<string[]> {
  try {
    const entries = await Array.fromAsync(Deno.readDir(new URL("build/plugins/", root)));
    return entries.filter((each) => each.isDirectory).map((each) => each.name).sort();
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return [];
    throw error;
  }
}
