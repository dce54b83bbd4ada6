import type { StoreContext } from "../files/context.ts";
import { listNames, makeDurableDirectory } from "../files/directories.ts";
import { plainCodec, skipDamaged } from "../documents/serialization.ts";
import { guarded } from "../files/file_problems.ts";
import type { SingleWriterDocument } from "../documents/types.ts";
import type { AsideSpec } from "../schemas/data.ts";
import { encodeName } from "../files/layout.ts";
import { ReplacedDocument } from "../documents/replaced_document.ts";
import type { SetAside } from "../store.ts";

const end = ".yaml";

/** The records of this host's set-aside directories, with one file per record: `aside/3f9a01c2de.yaml`. */
export class SetAsideRecordFiles implements SetAside {
  readonly hours: SingleWriterDocument<{ readonly hours: number }>;
  readonly #context: StoreContext;
  readonly #directory: string;
  #isSynced = false;

  constructor(context: StoreContext) {
    this.#context = context;
    this.#directory = `${context.root}/aside`;
    this.hours = new ReplacedDocument(
      context,
      `${context.root}/hours.yaml`,
      plainCodec<{ readonly hours: number }>("hours"),
    );
  }

  /** Skips damaged records, whose directories then stay on disk. */
  async list(): Promise<AsideSpec[]> {
    const found: AsideSpec[] = [];
    const names = await guarded(
      this.#context,
      `list "${this.#directory}"`,
      async () => {
        const listed = await listNames(this.#context, this.#directory);
        if (listed.length > 0) await this.#syncOnce();
        return listed;
      },
    );
    for (const name of names.filter((each) => each.endsWith(end))) {
      const record = await this.#document(name.slice(0, -end.length)).read().catch(skipDamaged);
      if (record) found.push(record);
    }
    return found;
  }

  /**
   * Syncs the directory once, because a killed agent may have left unsynced records that callers of `list` will rely
   * on.
   */
  async #syncOnce(): Promise<void> {
    if (this.#isSynced) return;
    await makeDurableDirectory(this.#context, this.#directory);
    await this.#context.files.syncDirectory(this.#directory);
    this.#isSynced = true;
  }

  read(copy: string): Promise<AsideSpec | undefined> {
    return this.#document(encodeName(copy)).read();
  }

  write(record: AsideSpec): Promise<void> {
    return this.#document(encodeName(record.copy)).write(record);
  }

  async remove(copy: string): Promise<void> {
    await this.#document(encodeName(copy)).remove();
    await guarded(this.#context, `sync "${this.#directory}"`, async () => {
      if (await this.#context.files.stat(this.#directory)) {
        await this.#context.files.syncDirectory(this.#directory);
      }
    });
  }

  #document(name: string): SingleWriterDocument<AsideSpec> {
    const path = `${this.#directory}/${name}${end}`;
    return new ReplacedDocument(this.#context, path, plainCodec<AsideSpec>("aside"), {
      mode: 0o600,
    });
  }
}
