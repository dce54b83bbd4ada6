/** The documents of each host on shared storage. */
import { LruCache } from "../../base/mod.ts";
import { plainCodec } from "../documents/serialization.ts";
import { hideAndRemove } from "../files/hidden_removal.ts";
import { guarded } from "../files/file_problems.ts";
import { type ClaimLists, LinkedClaims } from "./claims.ts";
import type { Generations, SingleWriterDocument } from "../documents/types.ts";
import type { DataCounterSpec, HostDataSpec, KeptDataSpec } from "../schemas/data.ts";
import type { AbsenceSpec, HostSpec, HostWantedSpec } from "../schemas/hosts.ts";
import { HeartbeatFiles } from "./heartbeat_files.ts";
import { ReplacedDocument } from "../documents/replaced_document.ts";
import type { Claims, HostStore } from "../store.ts";
import type { SharedDocuments } from "./shared_documents.ts";

/** The number of cached claim listings. */
const claimListsMax = 8_192;

export function hostStore(documents: SharedDocuments): HostStore {
  const { context, layout } = documents;
  const claimLists: ClaimLists = new LruCache({ entriesMax: claimListsMax });
  const heartbeats = new HeartbeatFiles(context, layout);
  return {
    hosts(): Promise<string[]> {
      return documents.names(layout.hosts);
    },

    host(host: string): SingleWriterDocument<HostSpec> {
      const path = `${layout.host(host)}/host.yaml`;
      return new ReplacedDocument(context, path, plainCodec<HostSpec>("host"));
    },

    removeHost(host: string): Promise<void> {
      return guarded(context, `remove host "${host}"`, async () => {
        const path = layout.host(host);
        for (const name of ["wanted", "absence", "machine", "mirror/sequence"]) {
          documents.seen.delete(`${path}/${name}`);
        }
        await hideAndRemove(context, path);
      });
    },

    wanted(host: string): Generations<HostWantedSpec> {
      return documents.generations(layout.host(host), "wanted", plainCodec("wanted"));
    },

    absence(host: string): Generations<AbsenceSpec> {
      return documents.generations(layout.host(host), "absence", plainCodec("absence"));
    },

    machine(host: string): ReturnType<HostStore["machine"]> {
      return documents.generations(layout.host(host), "machine", plainCodec("machine"));
    },

    beat(host: string, sequence: number, words?: string): Promise<void> {
      return heartbeats.write(host, sequence, words);
    },

    heartbeat(host: string): Promise<string | undefined> {
      return heartbeats.read(host);
    },

    claims(host: string): Claims {
      return new LinkedClaims(context, layout.claims(host), claimLists);
    },

    listeners(host: string): ReturnType<HostStore["listeners"]> {
      const path = `${layout.host(host)}/listeners.yaml`;
      return new ReplacedDocument(context, path, plainCodec("listeners"));
    },

    data(host: string): SingleWriterDocument<HostDataSpec> {
      const path = `${layout.host(host)}/data.yaml`;
      return new ReplacedDocument(context, path, plainCodec<HostDataSpec>("data"), {
        cache: documents.cache,
      });
    },

    keptData(host: string): SingleWriterDocument<KeptDataSpec> {
      const path = `${layout.host(host)}/kept-data.yaml`;
      return new ReplacedDocument(context, path, plainCodec<KeptDataSpec>("kept-data"));
    },

    dataCounter(host: string): SingleWriterDocument<DataCounterSpec> {
      const path = `${layout.host(host)}/data-counter.yaml`;
      return new ReplacedDocument(context, path, plainCodec<DataCounterSpec>("data-counter"));
    },
  };
}
