import { joinPath, nearest, parentOf, relativePath } from "../../base/mod.ts";
import type { ServiceImport } from "./service_import.ts";
import { entriesOf, get, peek } from "./tree.ts";

/**
 * A secret's file may be missing, because the cluster can have the value. But after a typo, the real file would be uploaded with the
 * build context in `folder`, and could end up in the image.
 */
export async function refuseMistypedSecrets(service: ServiceImport, folder: string): Promise<void> {
  const { files, passwords, root, secrets } = service.context;
  const excluded = new Set([...passwords.files].map((path) => files.absolute(path)));
  for (const { name, value } of entriesOf(get(root, "secrets"))) {
    const file = get(value, "file");
    const path = peek(file);
    if (
      !file || path === undefined || await files.kind(path) !== undefined || secrets.useFor(name)
    ) continue;
    if (relativePath(folder, path).startsWith("../")) continue;
    const parent = parentOf(path);
    const wanted = path.slice(parent.length + 1);
    const near = nearest(
      wanted,
      (await files.list(parent)).filter((each) =>
        !excluded.has(joinPath(parent, each)) && !/\.(dist|example|sample|template)$/.test(each)
      ),
    );
    if (near === undefined) continue;
    service.addNote(
      "lost",
      file,
      `the file of the secret "${name}" is missing, and the build would upload "${near}"`,
      {
        fix: `Correct the path, or use a stored secret with --secret ${name}=SECRET`,
      },
    );
  }
}
