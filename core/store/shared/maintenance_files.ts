import type { JsonObject, ServiceRef } from "../../base/mod.ts";
import type { StoreContext } from "../files/context.ts";
import { listNames } from "../files/directories.ts";
import type { DocumentCache } from "../documents/document_cache.ts";
import { plainCodec, type SpecCodec } from "../documents/serialization.ts";
import { guarded } from "../files/file_problems.ts";
import type { Generations } from "../documents/types.ts";
import {
  documentsIn,
  generationsIn,
  LinkedGenerations,
  removeDocument,
  type SeenGenerations,
} from "../documents/generations.ts";
import { encodeName, type Layout } from "../files/layout.ts";
import type { ConfinementSpec } from "../schemas/confinement.ts";
import type { ContextsSpec } from "../schemas/contexts.ts";
import type {
  AlertsSpec,
  BackupQueueSpec,
  BackupsSpec,
  FailuresSpec,
  FolderSpec,
  KeySpec,
  PathsSpec,
  RebootSpec,
  ReceiversSpec,
  RotationSpec,
  StateBackupsSpec,
} from "../schemas/maintenance.ts";
import type { UserIdSpec } from "../schemas/service_users.ts";
import type { SiteClaimsSpec } from "../schemas/sites.ts";

/** The document is removed with its service. A write after the removal is a conflict. */
type ServicePart<Spec> = Pick<Generations<Spec>, "newest" | "write">;

/** Access to the maintenance documents. Agents of earlier versions do not read these documents. */
export class MaintenanceFiles {
  readonly #context: StoreContext;
  readonly #layout: Layout;
  readonly #known: { readonly seen: SeenGenerations; readonly cache: DocumentCache };

  constructor(
    context: StoreContext,
    layout: Layout,
    known: { readonly seen: SeenGenerations; readonly cache: DocumentCache },
  ) {
    this.#context = context;
    this.#layout = layout;
    this.#known = known;
  }

  /** Lists the folders that were applied. */
  folders(): Promise<string[]> {
    return this.#namesIn(this.#layout.upkeep("folders"));
  }

  folder(name: string): Generations<FolderSpec> {
    return this.#generations(this.#layout.upkeep("folders"), name, "folder");
  }

  /** Lists the namespaces that are or were confined. */
  confinedNamespaces(): Promise<string[]> {
    return this.#namesIn(this.#layout.upkeep("confinement"));
  }

  confinement(namespace: string): Generations<ConfinementSpec> {
    return this.#generations(this.#layout.upkeep("confinement"), namespace, "confinement");
  }

  userId(id: number): Generations<UserIdSpec> {
    return this.#generations(this.#layout.upkeep("users"), String(id), "user-id");
  }

  sites(): Generations<SiteClaimsSpec> {
    const codec = plainCodec<SiteClaimsSpec>("site-claims");
    // The document has the sites of all services, and the deploy that writes it reads it again.
    return new LinkedGenerations(this.#context, this.#layout.upkeep("sites"), "claims", codec, {
      ...this.#known,
      cachesWrites: true,
    });
  }

  receivers(): Generations<ReceiversSpec> {
    return this.#generations(this.#layout.upkeep("receivers"), "receivers");
  }

  alerts(): Generations<AlertsSpec> {
    return this.#generations(this.#layout.upkeep("alerts"), "alerts");
  }

  /** Lists the names of the certificate keys. */
  keys(): Promise<string[]> {
    return this.#namesIn(this.#layout.upkeep("keys"));
  }

  /** Returns the highest listed generation of each key. It costs one listing, as each `key(name).listed()` does. */
  keyGenerations(): Promise<ReadonlyMap<string, number>> {
    const directory = this.#layout.upkeep("keys");
    return guarded(
      this.#context,
      `list "${directory}"`,
      async () => generationsIn(await listNames(this.#context, directory)),
    );
  }

  /** @param listing A recent result of `keyGenerations()`, for a caller that uses many keys. */
  key(name: string, listing?: ReadonlyMap<string, number>): Generations<KeySpec> {
    return this.#generations(
      this.#layout.upkeep("keys"),
      name,
      "key",
      listing && (listing.get(name) ?? 0),
    );
  }

  /** A missing key is not an error. */
  removeKey(name: string): Promise<void> {
    const directory = this.#layout.upkeep("keys");
    return guarded(this.#context, `remove key "${name}"`, async () => {
      this.#known.seen.delete(`${directory}/${encodeName(name)}`);
      await removeDocument(this.#context, directory, encodeName(name));
    });
  }

  contexts(): Generations<ContextsSpec> {
    return this.#generations(this.#layout.upkeep("contexts"), "contexts");
  }

  rotation(): Generations<RotationSpec> {
    return this.#generations(this.#layout.upkeep("rotation"), "rotation");
  }

  reboot(): Generations<RebootSpec> {
    return this.#generations(this.#layout.upkeep("reboot"), "reboot");
  }

  failures(): Generations<FailuresSpec> {
    return this.#generations(this.#layout.upkeep("failures"), "failures");
  }

  stateBackups(): Generations<StateBackupsSpec> {
    return this.#generations(this.#layout.upkeep("state-backups"), "schedules", "state-backups");
  }

  /** The backups that hosts make on their own disks without a schedule. */
  automaticBackups(): Generations<StateBackupsSpec> {
    return this.#generations(this.#layout.upkeep("state-backups"), "automatic", "state-backups");
  }

  backupQueue(): Generations<BackupQueueSpec> {
    return this.#generations(this.#layout.upkeep("backups"), "queue", "backup-queue");
  }

  backups(ref: ServiceRef): ServicePart<BackupsSpec> {
    return this.#partOf(ref, "backups");
  }

  paths(ref: ServiceRef): ServicePart<PathsSpec> {
    return this.#partOf(ref, "paths");
  }

  #partOf<Spec>(ref: ServiceRef, name: string): ServicePart<Spec> {
    const part = this.#generations<Spec>(this.#layout.service(ref), name);
    return {
      newest: () => part.newest(),
      write: (spec, base, given) => part.write(spec, base, { ...given, isPart: true }),
    };
  }

  #generations<Spec>(
    directory: string,
    name: string,
    kind = name,
    listed?: number,
  ): Generations<Spec> {
    const codec = codecOf<Spec>(kind);
    return new LinkedGenerations(this.#context, directory, encodeName(name), codec, {
      ...this.#known,
      listed,
    });
  }

  #namesIn(directory: string): Promise<string[]> {
    return guarded(
      this.#context,
      `list "${directory}"`,
      async () => documentsIn(await listNames(this.#context, directory)),
    );
  }
}

/** Returns a codec that omits `undefined` fields. */
function codecOf<Spec>(kind: string): SpecCodec<Spec> {
  return {
    ...plainCodec<Spec>(kind),
    encode: (spec) => JSON.parse(JSON.stringify(spec)) as JsonObject,
  };
}
