/** The path at which `deno task compile` writes the executable for this architecture. */
export const executable =
  new URL(`../../../dist/khutulun-${Deno.build.arch}-linux`, import.meta.url).pathname;

/** Returns why the executable cannot be benchmarked, or `undefined` if the executable exists. */
export function whyNoExecutable(): string | undefined {
  return isFile(executable) ? undefined : 'no executable in "dist/": deno task compile';
}

export function isFile(path: string): boolean {
  try {
    return Deno.statSync(path).isFile;
  } catch {
    return false;
  }
}
