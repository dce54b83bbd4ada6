/**
 * Clones a settled service under new names by copying its files in shared storage and on the host. Deploying each copy
 * would take minutes. The agent must be stopped.
 *
 * @param directory The agent's `--root` directory.
 */
export function copyService(directory: string, service: string, copies: readonly string[]): void {
  const word = new RegExp(`(?<![a-z0-9-])${service}(?![a-z0-9-])`, "g");
  const files = [...filesBelow(`${directory}/state`), ...filesBelow(`${directory}/var`)]
    .filter((path) => path.slice(directory.length).search(word) >= 0 && !path.endsWith(".lock"))
    .map((path) => ({ path, text: Deno.readTextFileSync(path) }));
  for (const copy of copies) {
    for (const { path, text } of files) {
      const to = directory + path.slice(directory.length).replace(word, copy);
      Deno.mkdirSync(to.slice(0, to.lastIndexOf("/")), { recursive: true });
      // Remove the digest, because the original's digest would mark the copy as manually edited.
      Deno.writeTextFileSync(to, text.replace(word, copy).replace(/^digest: .*\n/m, ""));
    }
  }
}

function filesBelow(directory: string): string[] {
  return [...Deno.readDirSync(directory)].flatMap(({ name, isDirectory, isFile }) => {
    const path = `${directory}/${name}`;
    return isDirectory ? filesBelow(path) : isFile ? [path] : [];
  });
}
