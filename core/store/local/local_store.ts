import { compareStrings, fail, message, type ServiceRef, suggest } from "../../base/mod.ts";
import type { Clock, Files, Locks, Random } from "../../ports/mod.ts";
import { lockWaitMsDefault, type StoreContext } from "../files/context.ts";
import { listNames, removeIfThere } from "../files/directories.ts";
import { DocumentCache } from "../documents/document_cache.ts";
import { plainCodec, type SpecCodec } from "../documents/serialization.ts";
import { guarded } from "../files/file_problems.ts";
import { ObservedAge } from "../files/observed_age.ts";
import { servicesIn } from "./service_files.ts";
import { isTemporary } from "../files/temporary_files.ts";
import { SetAsideRecordFiles } from "./set_aside_records.ts";
import type { SingleWriterDocument } from "../documents/types.ts";
import type { DataDirectorySpec } from "../schemas/data.ts";
import { decodeName, encodeName } from "../files/layout.ts";
import { JournalLedger } from "./ledger.ts";
import { LocalMirror } from "./local_mirror.ts";
import { ReplacedDocument } from "../documents/replaced_document.ts";
import type { AgentSpec, Ledger, LocalStore, PlacementsSpec, SetAside } from "../store.ts";
import { SlotLedger } from "./slot_ledger.ts";

export interface LocalStoreOptions {
  readonly clock: Clock;
  readonly random: Random;
  /** File access for the host's local disk. */
  readonly files: Files;
  readonly locks: Locks;
  /** The directory that contains `agent.yaml`: `/etc/khutulun`. */
  readonly configDirectory: string;
  /** The directory for all other files: `/var/lib/khutulun`. */
  readonly directory: string;
  readonly writer: { readonly host: string; readonly boot: string };
}

/** Opens the host's local store. Only the host's agent may use it. */
export function openLocalStore(options: LocalStoreOptions): LocalStore {
  return new HostLocalStore(options);
}

const agentFix = message(
  "Restore a copy; or move the file away, and let the agent write a new one from its ",
  "certificate: ",
  suggest("seed --state DIR"),
  ", with the directory of the cluster's state",
);

const agentCodec: SpecCodec<AgentSpec> = {
  ...plainCodec<AgentSpec>("agent"),
  decode(json) {
    const { host, cluster, state, address } = json;
    const isWhole = [host, cluster, state, address].every((each) =>
      typeof each === "string" && each !== ""
    );
    if (isWhole) return json as unknown as AgentSpec;
    fail("STATE_DAMAGED", {
      what: "The host, its cluster, its state directory or its address is missing",
    });
  },
};

/**
 * Enough for a few hundred services or one large service. A larger cache would only increase an idle agent's memory.
 */
const cachedBytesMax = 1024 * 1024;

class HostLocalStore implements LocalStore {
  readonly agent: SingleWriterDocument<AgentSpec>;
  readonly machine: LocalStore["machine"];
  readonly duplicate: LocalStore["duplicate"];
  readonly ledger: Ledger;
  readonly aside: SetAside;
  readonly mirror: LocalMirror;
  readonly disks: LocalStore["disks"];
  readonly keptData: LocalStore["keptData"];
  readonly dataCounter: LocalStore["dataCounter"];
  readonly staleFolders: LocalStore["staleFolders"];
  readonly #context: StoreContext;
  readonly #placements: string;
  /** Each reconcile pass reads the documents of the previous pass, so only services that are changing need caching. */
  readonly #cache = new DocumentCache(cachedBytesMax);

  constructor(options: LocalStoreOptions) {
    const { directory, configDirectory, ...rest } = options;
    this.#context = {
      ...rest,
      root: directory,
      lockWaitMs: lockWaitMsDefault,
      syncedDirectories: new Set(),
      fileTime: {},
      isOnNfs: () => false,
      observedAge: new ObservedAge(rest.clock),
    };
    this.#placements = `${directory}/placements`;
    this.agent = new ReplacedDocument(
      this.#context,
      `${configDirectory}/agent.yaml`,
      agentCodec,
      { isBare: true, damagedFix: agentFix },
    );
    this.machine = new ReplacedDocument(
      this.#context,
      `${directory}/machine.yaml`,
      plainCodec("machine"),
    );
    this.duplicate = new ReplacedDocument(
      this.#context,
      `${directory}/duplicate.yaml`,
      plainCodec("duplicate"),
    );
    this.ledger = new SlotLedger(new JournalLedger(this.#context));
    this.aside = new SetAsideRecordFiles(this.#context);
    this.mirror = new LocalMirror(this.#context);
    this.disks = new ReplacedDocument(
      this.#context,
      `${directory}/disks.yaml`,
      plainCodec("disks"),
    );
    this.keptData = new ReplacedDocument(
      this.#context,
      `${directory}/kept-data.yaml`,
      plainCodec("kept-data"),
    );
    this.dataCounter = new ReplacedDocument(
      this.#context,
      `${directory}/data-counter.yaml`,
      plainCodec("data-counter"),
    );
    this.staleFolders = new ReplacedDocument(
      this.#context,
      `${directory}/stale-folders.yaml`,
      plainCodec("stale-folders"),
    );
  }

  placements(ref: ServiceRef): SingleWriterDocument<PlacementsSpec> {
    return this.#ofService(this.#placements, ref, plainCodec("placements"));
  }

  marks(ref: ServiceRef): SingleWriterDocument<{ readonly marks: readonly DataDirectorySpec[] }> {
    return this.#ofService(`${this.#context.root}/marks`, ref, plainCodec("marks"));
  }

  marked(): Promise<ServiceRef[]> {
    return servicesIn(this.#context, `${this.#context.root}/marks`, ".yaml");
  }

  #ofService<Spec>(
    directory: string,
    { namespace, service }: ServiceRef,
    codec: SpecCodec<Spec>,
  ): SingleWriterDocument<Spec> {
    const path = `${directory}/${encodeName(namespace)}/${encodeName(service)}.yaml`;
    return new ReplacedDocument(this.#context, path, codec, { mode: 0o600, cache: this.#cache });
  }

  syncDirectories(): Promise<void> {
    const { files, root } = this.#context;
    return guarded(this.#context, `sync "${root}"`, async () => {
      const names = await listNames(this.#context, root, { withHidden: true });
      for (const name of names.filter((each) => isTemporary(each) && each.includes(".yaml."))) {
        await removeIfThere(this.#context, `${root}/${name}`);
      }
      for (
        const name of ["aside", "ledger", "marks", "placements"].filter((each) =>
          names.includes(each)
        )
      ) {
        const namespaces = name === "aside"
          ? []
          : await listNames(this.#context, `${root}/${name}`);
        for (const each of namespaces) await files.syncDirectory(`${root}/${name}/${each}`);
        await files.syncDirectory(`${root}/${name}`);
      }
      if (names.length > 0) await files.syncDirectory(root);
    });
  }

  tidyPlacements(): Promise<ServiceRef[]> {
    return guarded(this.#context, `list "${this.#placements}"`, async () => {
      const found: ServiceRef[] = [];
      for (const namespace of await listNames(this.#context, this.#placements)) {
        const directory = `${this.#placements}/${namespace}`;
        for (const name of await this.#context.files.list(directory)) {
          // The agent is the only writer here, so any temporary file was left by a crash.
          if (isTemporary(name)) await removeIfThere(this.#context, `${directory}/${name}`);
          if (!name.endsWith(".yaml")) continue;
          const service = decodeName(name.slice(0, -".yaml".length));
          found.push({ namespace: decodeName(namespace), service });
        }
      }
      return found.sort((a, b) =>
        compareStrings(a.namespace, b.namespace) || compareStrings(a.service, b.service)
      );
    });
  }
}
