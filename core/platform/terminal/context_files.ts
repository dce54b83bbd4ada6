/**
 * Stores a user's CLI contexts: one file per context in a private directory, and a file with the name of the current
 * context.
 */
export class UserContexts {
  readonly #directory: string;
  readonly #current: string;

  /** `directory` is the user's configuration directory (`~/.config/khutulun`). */
  constructor(directory: string) {
    this.#directory = `${directory}/contexts`;
    this.#current = `${directory}/context`;
  }

  async list(): Promise<string[]> {
    try {
      const entries = await Array.fromAsync(Deno.readDir(this.#directory));
      return entries.flatMap(({ name }) => name.endsWith(".json") ? [name.slice(0, -5)] : [])
        .sort();
    } catch (error) {
      if (error instanceof Deno.errors.NotFound) return [];
      throw error;
    }
  }

  read(name: string): Promise<string | undefined> {
    return Promise.resolve(this.readSync(name));
  }

  readSync(name: string): string | undefined {
    return readIfExists(this.#path(name));
  }

  async write(name: string, text: string): Promise<void> {
    await Deno.mkdir(this.#directory, { recursive: true, mode: 0o700 });
    const temporary = `${this.#directory}/.${name}.${Deno.pid}.tmp`;
    await Deno.writeTextFile(temporary, text, { mode: 0o600, createNew: true });
    await Deno.rename(temporary, this.#path(name));
  }

  async writeTo(path: string, text: string): Promise<void> {
    await Deno.writeTextFile(path, text, { mode: 0o600, createNew: true });
  }

  async writeFolder(path: string, files: Readonly<Record<string, string>>): Promise<void> {
    await Deno.mkdir(path, { recursive: true, mode: 0o700 });
    const { uid, gid } = await Deno.stat(path);
    for (const [name, text] of Object.entries(files)) {
      const temporary = `${path}/.${name}.${Deno.pid}.tmp`;
      await Deno.writeTextFile(temporary, text, { mode: 0o600, createNew: true });
      if (Deno.uid() === 0) await Deno.chown(temporary, uid, gid);
      await Deno.rename(temporary, `${path}/${name}`);
    }
  }

  async remove(name: string): Promise<void> {
    await Deno.remove(this.#path(name));
    if (this.currentSync() === name) await this.use(undefined);
  }

  current(): Promise<string | undefined> {
    return Promise.resolve(this.currentSync());
  }

  currentSync(): string | undefined {
    return readIfExists(this.#current)?.trim() || undefined;
  }

  async use(name: string | undefined): Promise<void> {
    if (name !== undefined) return await Deno.writeTextFile(this.#current, `${name}\n`);
    await Deno.remove(this.#current).catch((error) => {
      if (!(error instanceof Deno.errors.NotFound)) throw error;
    });
  }

  /** Escapes the name, which comes from the command line, to prevent path traversal. */
  #path(name: string): string {
    return `${this.#directory}/${encodeURIComponent(name).replace(/^\./, "%2E")}.json`;
  }
}

function readIfExists(path: string): string | undefined {
  try {
    return Deno.readTextFileSync(path);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw error;
  }
}
