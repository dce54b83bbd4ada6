/**
 * The local half of the mirror: `index.json`, `services/<ns>/<name>.json` and `templates/<ns>/<name>.json`. A damaged file is read
 * as missing, so that the next save replaces it, and is listed in `damaged` until then.
 */
import { parentOf, type ServiceRef } from "../../base/mod.ts";
import type { StoreContext } from "../files/context.ts";
import {
  makeDurableDirectory,
  readIfThere,
  removeIfThere,
  removeTree,
} from "../files/directories.ts";
import { guarded } from "../files/file_problems.ts";
import { servicesIn } from "./service_files.ts";
import type { SingleWriterDocument } from "../documents/types.ts";
import { encodeName } from "../files/layout.ts";
import type { MirrorEntry, MirrorIndex, TemplateCopy } from "../schemas/mirror.ts";

export class LocalMirror {
  /** The paths of the files that could not be parsed when they were last read. */
  readonly damaged = new Set<string>();
  readonly #context: StoreContext;
  readonly #directory: string;

  constructor(context: StoreContext) {
    this.#context = context;
    this.#directory = `${context.root}/mirror`;
  }

  index(): SingleWriterDocument<MirrorIndex> {
    return this.#document(`${this.#directory}/index.json`);
  }

  entry(ref: ServiceRef): SingleWriterDocument<MirrorEntry> {
    return this.#document(this.#path("services", ref));
  }

  template(ref: ServiceRef): SingleWriterDocument<TemplateCopy> {
    return this.#document(this.#path("templates", ref));
  }

  services(): Promise<ServiceRef[]> {
    return servicesIn(this.#context, `${this.#directory}/services`, ".json");
  }

  clear(): Promise<void> {
    const what = `remove "${this.#directory}"`;
    return guarded(this.#context, what, () => removeTree(this.#context, this.#directory));
  }

  #path(kind: string, { namespace, service }: ServiceRef): string {
    return `${this.#directory}/${kind}/${encodeName(namespace)}/${encodeName(service)}.json`;
  }

  #document<Spec>(path: string): SingleWriterDocument<Spec> {
    const context = this.#context;
    // The name is fixed, so the next write removes the file that a crash has left.
    const temporary = `${path}.new`;
    return {
      read: () =>
        guarded(context, `read "${path}"`, async () => {
          const text = await readIfThere(context, path);
          this.damaged.delete(path);
          try {
            return text === undefined ? undefined : JSON.parse(text) as Spec;
          } catch {
            this.damaged.add(path);
            return undefined;
          }
        }),
      write: (spec) =>
        guarded(context, `write "${path}"`, async () => {
          await makeDurableDirectory(context, parentOf(path), 0o700);
          await removeIfThere(context, temporary);
          await context.files.writeNew(temporary, JSON.stringify(spec), { mode: 0o600 });
          await context.files.rename(temporary, path);
          this.damaged.delete(path);
          await context.files.syncDirectory(parentOf(path));
        }),
      remove: () =>
        guarded(context, `remove "${path}"`, async () => {
          await removeIfThere(context, temporary);
          await removeIfThere(context, path);
          this.damaged.delete(path);
        }),
    };
  }
}
