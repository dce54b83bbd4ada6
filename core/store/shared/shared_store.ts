import type { ServiceRef } from "../../base/mod.ts";
import { graphCodec } from "./graph_codec.ts";
import { readCluster } from "./cluster_file.ts";
import type { StoreContext } from "../files/context.ts";
import { finishRemovals } from "../files/hidden_removal.ts";
import { guarded } from "../files/file_problems.ts";
import { ServiceRemoval } from "./service_removal.ts";
import { listAndSweep } from "../files/temporary_files.ts";
import { HostAuditLog } from "../logs/audit_log.ts";
import type { StateDocument } from "../schemas/documents.ts";
import type { GraphSpec } from "../schemas/services.ts";
import { HostEventLog } from "../logs/events.ts";
import { type HandEdit, handEditsIn } from "../documents/hand_edits.ts";
import { MirrorFiles } from "./mirror_files.ts";
import { Chunks } from "../packages/chunks.ts";
import { DirectoryPackages } from "../packages/packages.ts";
import { ReferenceFiles } from "./reference_files.ts";
import { RunFiles } from "./run_files.ts";
import type { Store } from "../store.ts";
import { MaintenanceFiles } from "./maintenance_files.ts";
import { hostStore } from "./host_store.ts";
import { serviceStore } from "./service_store.ts";
import { SharedDocuments } from "./shared_documents.ts";
import { trustStore } from "./trust_store.ts";
import { TrustedRemoval } from "./trusted_removal.ts";

export interface SharedStore extends Store {
  /** Removes the files that interrupted writes and removals left behind. */
  sweep(): Promise<void>;
}

/** Implements `Store` as files under one directory. */
export function sharedStore(context: StoreContext): SharedStore {
  const documents = new SharedDocuments(context);
  const { layout, seen, cache } = documents;
  const removal = new ServiceRemoval(
    context,
    layout,
    seen,
    (ref) => documents.generations(layout.service(ref), "clout", graphCodec),
  );
  const trustedRemoval = new TrustedRemoval(
    documents,
    async (ref) => await removal.graphs(ref).newest() !== undefined,
  );
  return {
    ...serviceStore(documents, removal),
    ...hostStore(documents),
    ...trustStore(documents, trustedRemoval),
    events: new HostEventLog(context),
    packages: new DirectoryPackages(context),
    chunks: new Chunks(context),
    audit: new HostAuditLog(context),
    runs: new RunFiles(context, layout, { seen, cache }),
    maintenance: new MaintenanceFiles(context, layout, { seen, cache }),
    mirror: new MirrorFiles(context, layout, { seen, cache }),
    references: new ReferenceFiles(documents),
    cluster: () => readCluster(context),

    async removeService(
      ref: ServiceRef,
      decidedOn: StateDocument<GraphSpec> | undefined,
    ): Promise<void> {
      await removal.remove(ref, decidedOn);
      await this.removeTrusted(ref);
    },

    async handEdits(): Promise<HandEdit[]> {
      const directories: string[] = [];
      for (const ref of await this.services()) {
        const path = layout.service(ref);
        directories.push(path, `${path}/observed`);
      }
      for (const host of await this.hosts()) directories.push(layout.host(host));
      const edits: HandEdit[] = [];
      for (const each of directories) {
        edits.push(
          ...await guarded(
            context,
            `read "${each}"`,
            () => handEditsIn(context, each),
          ),
        );
      }
      return edits;
    },

    async sweep(): Promise<void> {
      await listAndSweep(context, layout.root);
      await finishRemovals(context, layout.hosts);
      for (const namespace of await documents.names(layout.trusted)) {
        await trustedRemoval.sweep(namespace);
      }
      for (const namespace of await this.namespaces()) {
        await removal.sweepAll(namespace);
      }
    },
  };
}
