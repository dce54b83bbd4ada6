/**
 * Removes the certificate authorities (CAs) of deleted services. A host can stall for any time between a check and a rename, and the
 * service may be recreated meanwhile. So the directory is renamed first, and is renamed back if the service exists after the rename.
 */
import type { ServiceRef } from "../../base/mod.ts";
import { ifMissing } from "../../ports/mod.ts";
import { uniqueName } from "../files/context.ts";
import { isFileError } from "../files/file_problems.ts";
import { finishRemovals, hideAndRemove } from "../files/hidden_removal.ts";
import { decodeName, encodeName } from "../files/layout.ts";
import type { SharedDocuments } from "./shared_documents.ts";

const prefix = ".unchecked-";

export class TrustedRemoval {
  constructor(
    private readonly documents: SharedDocuments,
    private readonly exists: (ref: ServiceRef) => Promise<boolean>,
  ) {}

  async remove(ref: ServiceRef): Promise<void> {
    const { context, layout, seen } = this.documents;
    if (await this.exists(ref)) return;
    const [parent, name] = [layout.trustedOf(ref.namespace), encodeName(ref.service)];
    seen.delete(`${parent}/${name}/nodes`);
    try {
      await context.files.rename(
        `${parent}/${name}`,
        `${parent}/${prefix}${name}~${uniqueName(context)}`,
      );
      await context.files.syncDirectory(parent);
    } catch (error) {
      if (!isFileError(error, "ENOENT")) throw error;
    }
    await this.sweep(ref.namespace);
  }

  /** Completes the removals in a namespace, including interrupted removals. */
  async sweep(namespace: string): Promise<void> {
    const { context, layout } = this.documents;
    const parent = layout.trustedOf(namespace);
    for (const hidden of await context.files.list(parent).catch(ifMissing([]))) {
      if (!hidden.startsWith(prefix)) continue;
      const name = hidden.slice(prefix.length, hidden.lastIndexOf("~"));
      if (await this.exists({ namespace, service: decodeName(name) })) {
        await context.files.rename(`${parent}/${hidden}`, `${parent}/${name}`).catch((error) => {
          // Another host has completed the removal, or the service has newer CAs.
          if (!isFileError(error, "ENOENT", "ENOTEMPTY", "EEXIST")) throw error;
        });
        await context.files.syncDirectory(parent);
      }
      await hideAndRemove(context, `${parent}/${hidden}`);
    }
    await finishRemovals(context, parent);
  }
}
