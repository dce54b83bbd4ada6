/**
 * Clones a settled service under new names by copying its files. Deploying each copy would take minutes. The agent must be stopped.
 *
 * @param folders The folders to search: shared storage, and for copies on the same host, the agent's own folder.
 * @param names The words, such as the service's name, that identify the paths of the service's files.
 * @param copies For each copy, maps the words in the paths and texts to their replacements.
 */
export function copyService(
  folders: readonly string[],
  names: readonly string[],
  copies: readonly Readonly<Record<string, string>>[],
): void {
  const [identifying, replaced] = [names, Object.keys(copies[0])].map((words) =>
    new RegExp(`(?<![a-z0-9-])(${words.map(RegExp.escape).join("|")})(?![a-z0-9-])`, "g")
  );
  const files = folders.flatMap((folder) =>
    filesBelow(folder).map((path) => ({ folder, path: path.slice(folder.length) }))
  ).filter(({ path }) => path.search(identifying) >= 0 && !path.endsWith(".lock"))
    .map((file) => ({ ...file, text: Deno.readTextFileSync(file.folder + file.path) }));
  for (const copy of copies) {
    const renamed = (text: string): string => text.replace(replaced, (word) => copy[word]);
    for (const { folder, path, text } of files) {
      const to = folder + renamed(path);
      Deno.mkdirSync(to.slice(0, to.lastIndexOf("/")), { recursive: true });
      // Remove the digest, because the original's digest would mark the copy as manually edited.
      Deno.writeTextFileSync(to, renamed(text).replace(/^digest: .*\n/m, ""));
    }
  }
}

function filesBelow(directory: string): string[] {
  return [...Deno.readDirSync(directory)].flatMap(({ name, isDirectory, isFile }) => {
    const path = `${directory}/${name}`;
    return isDirectory ? filesBelow(path) : isFile ? [path] : [];
  });
}
