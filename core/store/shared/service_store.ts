/** The documents of each service on shared storage. */
import { compareStrings, type ServiceRef } from "../../base/mod.ts";
import { removeTree } from "../files/directories.ts";
import type { DocumentCache } from "../documents/document_cache.ts";
import { plainCodec } from "../documents/serialization.ts";
import { guarded } from "../files/file_problems.ts";
import { rescueKept, type ServiceRemoval } from "./service_removal.ts";
import { stampsOf } from "../files/change_stamps.ts";
import type { Generations, SingleWriterDocument } from "../documents/types.ts";
import type { JobRequestsSpec, JobsSpec } from "../schemas/jobs.ts";
import type { ObservedSpec, ReportedSpec, RolloutSpec } from "../schemas/observed.ts";
import {
  type GraphSpec,
  isUserRequest,
  type RelocationSpec,
  type ServiceSpec,
} from "../schemas/services.ts";
import { decodeName, encodeName } from "../files/layout.ts";
import { ReplacedDocument } from "../documents/replaced_document.ts";
import type { ServiceStore } from "../store.ts";
import { ImageFiles } from "./image_files.ts";
import type { SharedDocuments } from "./shared_documents.ts";

export function serviceStore(documents: SharedDocuments, removal: ServiceRemoval): ServiceStore {
  const { context, layout } = documents;

  function status<Spec>(
    ref: ServiceRef,
    kind: string,
    name: string,
    cache?: DocumentCache,
  ): SingleWriterDocument<Spec> {
    const path = `${layout.service(ref)}/${kind}/${encodeName(name)}.yaml`;
    const options = { parents: "make-last", cache } as const;
    return new ReplacedDocument(context, path, plainCodec<Spec>(kind), options);
  }

  /** Returns the hosts that have a `<host>.yaml` document in a directory. */
  async function writersIn(directory: string): Promise<string[]> {
    return (await documents.fileNames(directory)).filter((name) => name.endsWith(".yaml"))
      .map((name) => decodeName(name.slice(0, -".yaml".length)));
  }

  return {
    namespaces(): Promise<string[]> {
      return documents.names(layout.namespaces);
    },

    async services(namespace?: string): Promise<ServiceRef[]> {
      const namespaces = namespace === undefined ? await this.namespaces() : [namespace];
      const found: ServiceRef[] = [];
      for (const each of namespaces) {
        const above = layout.services(each);
        for (const name of await documents.fileNames(above, { withHidden: true })) {
          // Any reader completes an interrupted removal.
          if (removal.isLeftover(name)) {
            await removal.sweep(each, name).catch(() => {});
          } else if (!name.startsWith(".")) {
            found.push({ namespace: each, service: decodeName(name) });
          }
        }
      }
      return found.sort((a, b) =>
        compareStrings(a.namespace, b.namespace) || compareStrings(a.service, b.service)
      );
    },

    stamps(refs: readonly ServiceRef[]): Promise<(string | undefined)[]> {
      // Every write of a service's documents creates or replaces an entry in one of these directories.
      const directories = refs.map((ref) => {
        const path = layout.service(ref);
        return [path, `${path}/observed`];
      });
      return guarded(
        context,
        "check for changed services",
        () => stampsOf(context, directories),
      );
    },

    asked(ref: ServiceRef): Generations<ServiceSpec> {
      const codec = plainCodec<ServiceSpec>("service");
      return documents.generations(layout.service(ref), "service", codec, isUserRequest);
    },

    graph(ref: ServiceRef): Generations<GraphSpec> {
      return removal.graphs(ref);
    },

    relocation(ref: ServiceRef): Generations<RelocationSpec> {
      return documents.generations(layout.service(ref), "relocation", plainCodec("relocation"));
    },

    observed(ref: ServiceRef, host: string): SingleWriterDocument<ObservedSpec> {
      return status(ref, "observed", host, documents.cache);
    },

    reported(ref: ServiceRef, host: string): SingleWriterDocument<ReportedSpec> {
      return status(ref, "reported", host, documents.cache);
    },

    jobs(ref: ServiceRef, host: string): SingleWriterDocument<JobsSpec> {
      return status(ref, "jobs", host, documents.cache);
    },

    rollout(ref: ServiceRef): SingleWriterDocument<RolloutSpec> {
      return status(ref, "rollout", "summary");
    },

    jobHosts(ref: ServiceRef): Promise<string[]> {
      return writersIn(`${layout.service(ref)}/jobs`);
    },

    jobRequests(ref: ServiceRef): Generations<JobRequestsSpec> {
      return documents.generations(layout.service(ref), "job", plainCodec("job"));
    },

    async observers(ref: ServiceRef): Promise<string[]> {
      return await writersIn(`${layout.service(ref)}/observed`);
    },

    images(ref: ServiceRef): ImageFiles {
      return new ImageFiles(context, layout, ref);
    },

    kept(ref: ServiceRef): string {
      return `${layout.service(ref)}/kept`;
    },

    removeKept(ref: ServiceRef, name: string): Promise<void> {
      const path = `${this.kept(ref)}/${name}`;
      return guarded(context, `delete "${path}"`, async () => {
        await rescueKept(context, layout, this.kept(ref), [name]);
        await removeTree(context, path);
      });
    },

    async rescued(): Promise<string[]> {
      const { rescued } = layout;
      const names = await documents.fileNames(rescued);
      return names.map((name) => `${rescued}/${name}`);
    },
  };
}
