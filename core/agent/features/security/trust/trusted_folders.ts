import type { Item } from "../../../../plugin/mod.ts";
import type { Files } from "../../../../ports/mod.ts";
import { secretReaderOf } from "../../../services/state/secrets_read.ts";
import { trustedDirectory, trustedFileNames } from "../../../services/state/trusted_ends.ts";
import { type EndCertificate, parseEnd } from "./end_certificate.ts";
import type { FilePermissions, ReaderFiles } from "./reader_files.ts";

type FileName = keyof typeof trustedFileNames;

/** The folder with the TLS files for one end of an instance's connections. */
export interface EndFolder {
  readonly path: string;
  readonly permissions: FilePermissions;
}

/** Manages the local folders from which programs read their TLS keys and certificates. */
export class TrustedFolders {
  readonly #files: Files;
  readonly #readers: ReaderFiles;
  readonly #data: string;
  /** The names of the items that have folders, including folders from before the agent restarted. */
  #itemNames: Set<string> | undefined;

  constructor(files: Files, readers: ReaderFiles, data: string) {
    this.#files = files;
    this.#readers = readers;
    this.#data = data;
  }

  /** Creates the named folders of an item, and removes the item's other folders. */
  async prepare(item: Item, names: readonly string[]): Promise<readonly EndFolder[]> {
    const reader = secretReaderOf(item);
    const owner = await this.#readers.ownerOf(reader);
    (this.#itemNames ??= await this.#list()).add(item.name);
    const uid = await this.#readers.prepare(trustedDirectory(this.#data, item.name), {
      above: trustedDirectory(this.#data),
      mode: owner ? 0o711 : 0o700,
    });
    const above = this.#filesDirectory(item);
    await makeReadable(this.#files, above);
    for (const name of await this.#files.list(above)) {
      if (!names.includes(name)) await this.#removeTree(`${above}/${name}`);
    }
    const permissions = { uid, ...(owner && { owner }), mode: reader.mode };
    return await Promise.all(names.map(async (name) => {
      const path = `${above}/${name}`;
      await makeReadable(this.#files, path);
      return { path, permissions };
    }));
  }

  pathOf(item: Pick<Item, "name">, name: string): string {
    return `${this.#filesDirectory(item)}/${name}`;
  }

  async certificate(item: Pick<Item, "name">, name: string): Promise<EndCertificate | undefined> {
    const text = await this.read({ path: this.pathOf(item, name) }, "certificate");
    return text === undefined ? undefined : parseEnd(text);
  }

  async read({ path }: Pick<EndFolder, "path">, name: FileName): Promise<string | undefined> {
    const file = `${path}/${trustedFileNames[name]}`;
    const found = await this.#files.stat(file);
    return found?.kind === "file" ? await this.#files.readText(file) : undefined;
  }

  async write({ path, permissions }: EndFolder, name: FileName, text: string): Promise<void> {
    const bytes = new TextEncoder().encode(text);
    await this.#readers.put(`${path}/${trustedFileNames[name]}`, bytes, permissions);
  }

  /** Removes all folders of an item, if it has any. */
  async remove(item: string): Promise<void> {
    const itemNames = this.#itemNames ??= await this.#list();
    if (!itemNames.has(item)) return;
    await this.#removeTree(trustedDirectory(this.#data, item));
    itemNames.delete(item);
    // The removal fails harmlessly if another service has just started to use the directory.
    if (itemNames.size === 0) {
      await this.#files.removeDirectory(trustedDirectory(this.#data)).catch(() => {});
    }
  }

  async #list(): Promise<Set<string>> {
    const above = trustedDirectory(this.#data);
    return new Set(await this.#files.stat(above) ? await this.#files.list(above) : []);
  }

  #filesDirectory({ name }: Pick<Item, "name">): string {
    return `${trustedDirectory(this.#data, name)}/files`;
  }

  async #removeTree(path: string): Promise<void> {
    const found = await this.#files.stat(path);
    if (found === undefined) return;
    if (found.kind !== "directory") return await this.#files.remove(path);
    for (const name of await this.#files.list(path)) await this.#removeTree(`${path}/${name}`);
    await this.#files.removeDirectory(path);
  }
}

/** Creates a world-readable directory for the users in a container. Its parent keeps the host's other users out. */
export async function makeReadable(files: Files, path: string): Promise<void> {
  await files.makeDirectory(path, { parents: true, mode: 0o755 });
  if ((await files.stat(path))?.mode !== 0o755) await files.setMode(path, 0o755);
}
