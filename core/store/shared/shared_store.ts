import { compareStrings, LruCache, type ServiceRef } from "../../base/mod.ts";
import { graphCodec } from "./graph_codec.ts";
import { readCluster } from "./cluster_file.ts";
import type { StoreContext } from "../files/context.ts";
import { listNames, removeTree } from "../files/directories.ts";
import { DocumentCache } from "../documents/document_cache.ts";
import { plainCodec, type SpecCodec } from "../documents/serialization.ts";
import { finishRemovals, hideAndRemove } from "../files/hidden_removal.ts";
import { guarded } from "../files/file_problems.ts";
import { rescueKept, ServiceRemoval } from "./service_removal.ts";
import { stampsOf } from "../files/change_stamps.ts";
import { listAndSweep } from "../files/temporary_files.ts";
import { HostAuditLog } from "../logs/audit_log.ts";
import { type ClaimLists, LinkedClaims } from "./claims.ts";
import type { Generations, SingleWriterDocument } from "../documents/types.ts";
import type { HostDataSpec, KeptDataSpec } from "../schemas/data.ts";
import type { StateDocument } from "../schemas/documents.ts";
import type { AbsenceSpec, ClusterSpec, HostSpec, HostWantedSpec } from "../schemas/hosts.ts";
import type { JobRequestsSpec, JobsSpec } from "../schemas/jobs.ts";
import type { ObservedSpec, ReportedSpec, RolloutSpec } from "../schemas/observed.ts";
import {
  type GraphSpec,
  isUserRequest,
  type RelocationSpec,
  type ServiceSpec,
} from "../schemas/services.ts";
import type { SealSpec, SecretRef, SecretSpec, TokenSpec, TrustedSpec } from "../schemas/trust.ts";
import { HostEventLog } from "../logs/events.ts";
import {
  documentsIn,
  LinkedGenerations,
  removeDocument,
  type SeenGenerations,
} from "../documents/generations.ts";
import { type HandEdit, handEditsIn } from "../documents/hand_edits.ts";
import { HeartbeatFiles } from "./heartbeat_files.ts";
import { decodeName, encodeName, Layout } from "../files/layout.ts";
import { MirrorFiles } from "./mirror_files.ts";
import { ReplacedDocument } from "../documents/replaced_document.ts";
import { Chunks } from "../packages/chunks.ts";
import { DirectoryPackages } from "../packages/packages.ts";
import { RunFiles } from "./run_files.ts";
import type { AuditLog, Claims, EventLog, Packages, RunStore, Store } from "../store.ts";
import { ImageFiles } from "./image_files.ts";
import { MaintenanceFiles } from "./maintenance_files.ts";

/** Cache limits: the number of documents whose newest generation is remembered, and the number of claim listings. */
const seenMax = 50_000;
const claimListsMax = 4_096;

/** Implements `Store` as files under one directory. */
export class SharedStore implements Store {
  readonly events: EventLog;
  readonly packages: Packages;
  readonly chunks: Chunks;
  readonly audit: AuditLog;
  readonly runs: RunStore;
  readonly maintenance: MaintenanceFiles;
  readonly mirror: MirrorFiles;
  readonly #context: StoreContext;
  readonly #layout: Layout;
  readonly #seen: SeenGenerations = new LruCache({ entriesMax: seenMax });
  readonly #cache = new DocumentCache();
  readonly #claimLists: ClaimLists = new LruCache({ entriesMax: claimListsMax });
  readonly #removal: ServiceRemoval;
  readonly #heartbeats: HeartbeatFiles;

  constructor(context: StoreContext) {
    this.#context = context;
    this.#layout = new Layout(context.root);
    this.#heartbeats = new HeartbeatFiles(context, this.#layout);
    this.events = new HostEventLog(context);
    this.packages = new DirectoryPackages(context);
    this.chunks = new Chunks(context);
    this.#removal = new ServiceRemoval(
      context,
      this.#layout,
      this.#seen,
      (ref) => this.#generations(this.#layout.service(ref), "clout", graphCodec),
    );
    this.audit = new HostAuditLog(context);
    const known = { seen: this.#seen, cache: this.#cache };
    this.runs = new RunFiles(context, this.#layout, known);
    this.maintenance = new MaintenanceFiles(context, this.#layout, known);
    this.mirror = new MirrorFiles(context, this.#layout, known);
  }

  cluster(): Promise<ClusterSpec> {
    return readCluster(this.#context);
  }

  namespaces(): Promise<string[]> {
    return this.#names(this.#layout.namespaces);
  }

  async services(namespace?: string): Promise<ServiceRef[]> {
    const namespaces = namespace === undefined ? await this.namespaces() : [namespace];
    const found: ServiceRef[] = [];
    for (const each of namespaces) {
      const above = this.#layout.services(each);
      for (const name of await this.#fileNames(above, { withHidden: true })) {
        // Any reader completes an interrupted removal.
        if (this.#removal.isLeftover(name)) {
          await this.#removal.sweep(above, name).catch(() => {});
        } else if (!name.startsWith(".")) {
          found.push({ namespace: each, service: decodeName(name) });
        }
      }
    }
    return found.sort((a, b) =>
      compareStrings(a.namespace, b.namespace) || compareStrings(a.service, b.service)
    );
  }

  stamps(refs: readonly ServiceRef[]): Promise<(string | undefined)[]> {
    // Every write of a service's documents creates or replaces an entry in one of these directories.
    const directories = refs.map((ref) => {
      const path = this.#layout.service(ref);
      return [path, `${path}/observed`];
    });
    return guarded(
      this.#context,
      "check for changed services",
      () => stampsOf(this.#context, directories),
    );
  }

  asked(ref: ServiceRef): Generations<ServiceSpec> {
    const codec = plainCodec<ServiceSpec>("service");
    return this.#generations(this.#layout.service(ref), "service", codec, isUserRequest);
  }

  graph(ref: ServiceRef): Generations<GraphSpec> {
    return this.#removal.graphs(ref);
  }

  relocation(ref: ServiceRef): Generations<RelocationSpec> {
    return this.#generations(this.#layout.service(ref), "relocation", plainCodec("relocation"));
  }

  observed(ref: ServiceRef, host: string): SingleWriterDocument<ObservedSpec> {
    return this.#status(ref, "observed", host, this.#cache);
  }

  reported(ref: ServiceRef, host: string): SingleWriterDocument<ReportedSpec> {
    return this.#status(ref, "reported", host, this.#cache);
  }

  jobs(ref: ServiceRef, host: string): SingleWriterDocument<JobsSpec> {
    return this.#status(ref, "jobs", host, this.#cache);
  }

  rollout(ref: ServiceRef): SingleWriterDocument<RolloutSpec> {
    return this.#status(ref, "rollout", "summary");
  }

  #status<Spec>(
    ref: ServiceRef,
    kind: string,
    name: string,
    cache?: DocumentCache,
  ): SingleWriterDocument<Spec> {
    const path = `${this.#layout.service(ref)}/${kind}/${encodeName(name)}.yaml`;
    const options = { parents: "make-last", cache } as const;
    return new ReplacedDocument(this.#context, path, plainCodec<Spec>(kind), options);
  }

  jobHosts(ref: ServiceRef): Promise<string[]> {
    return this.#writersIn(`${this.#layout.service(ref)}/jobs`);
  }

  jobRequests(ref: ServiceRef): Generations<JobRequestsSpec> {
    return this.#generations(this.#layout.service(ref), "job", plainCodec("job"));
  }

  observers(ref: ServiceRef): Promise<string[]> {
    return this.#writersIn(`${this.#layout.service(ref)}/observed`);
  }

  /** Returns the hosts that have a `<host>.yaml` document in a directory. */
  async #writersIn(directory: string): Promise<string[]> {
    return (await this.#fileNames(directory)).filter((name) => name.endsWith(".yaml"))
      .map((name) => decodeName(name.slice(0, -".yaml".length)));
  }

  async removeService(
    ref: ServiceRef,
    decidedOn: StateDocument<GraphSpec> | undefined,
  ): Promise<void> {
    await this.#removal.remove(ref, decidedOn);
    await this.removeTrusted(ref);
  }

  images(ref: ServiceRef): ImageFiles {
    return new ImageFiles(this.#context, this.#layout, ref);
  }

  kept(ref: ServiceRef): string {
    return `${this.#layout.service(ref)}/kept`;
  }

  removeKept(ref: ServiceRef, name: string): Promise<void> {
    const path = `${this.kept(ref)}/${name}`;
    return guarded(this.#context, `delete "${path}"`, async () => {
      await rescueKept(this.#context, this.#layout, this.kept(ref), [name]);
      await removeTree(this.#context, path);
    });
  }

  async rescued(): Promise<string[]> {
    const { rescued } = this.#layout;
    const names = await this.#fileNames(rescued);
    return names.map((name) => `${rescued}/${name}`);
  }

  hosts(): Promise<string[]> {
    return this.#names(this.#layout.hosts);
  }

  host(host: string): SingleWriterDocument<HostSpec> {
    const path = `${this.#layout.host(host)}/host.yaml`;
    return new ReplacedDocument(this.#context, path, plainCodec<HostSpec>("host"));
  }

  removeHost(host: string): Promise<void> {
    return guarded(this.#context, `remove host "${host}"`, async () => {
      const path = this.#layout.host(host);
      for (const name of ["wanted", "absence", "mirror/sequence"]) {
        this.#seen.delete(`${path}/${name}`);
      }
      await hideAndRemove(this.#context, path);
    });
  }

  wanted(host: string): Generations<HostWantedSpec> {
    return this.#generations(this.#layout.host(host), "wanted", plainCodec("wanted"));
  }

  absence(host: string): Generations<AbsenceSpec> {
    return this.#generations(this.#layout.host(host), "absence", plainCodec("absence"));
  }

  beat(host: string, sequence: number, words?: string): Promise<void> {
    return this.#heartbeats.write(host, sequence, words);
  }

  heartbeat(host: string): Promise<string | undefined> {
    return this.#heartbeats.read(host);
  }

  claims(host: string): Claims {
    return new LinkedClaims(this.#context, this.#layout.claims(host), this.#claimLists);
  }

  listeners(
    host: string,
  ): SingleWriterDocument<
    { readonly listeners: readonly { key: string; holder: string; unit?: string }[] }
  > {
    const path = `${this.#layout.host(host)}/listeners.yaml`;
    return new ReplacedDocument(this.#context, path, plainCodec("listeners"));
  }

  data(host: string): SingleWriterDocument<HostDataSpec> {
    const path = `${this.#layout.host(host)}/data.yaml`;
    return new ReplacedDocument(this.#context, path, plainCodec<HostDataSpec>("data"), {
      cache: this.#cache,
    });
  }

  async handEdits(): Promise<HandEdit[]> {
    const directories: string[] = [];
    for (const ref of await this.services()) {
      const path = this.#layout.service(ref);
      directories.push(path, `${path}/observed`);
    }
    for (const host of await this.hosts()) directories.push(this.#layout.host(host));
    const edits: HandEdit[] = [];
    for (const each of directories) {
      edits.push(
        ...await guarded(
          this.#context,
          `read "${each}"`,
          () => handEditsIn(this.#context, each),
        ),
      );
    }
    return edits;
  }

  tokens(): Promise<string[]> {
    return this.#documents(this.#layout.tokens);
  }

  token(id: string): Generations<TokenSpec> {
    return this.#generations(this.#layout.tokens, encodeName(id), plainCodec("token"));
  }

  removeToken(id: string): Promise<void> {
    return this.#removeDocument(`join token "${id}"`, this.#layout.tokens, encodeName(id));
  }

  async secrets(namespace?: string): Promise<SecretRef[]> {
    const namespaces = namespace === undefined
      ? await this.#names(this.#layout.secrets)
      : [namespace];
    const found: SecretRef[] = [];
    for (const each of namespaces) {
      const names = await this.#documents(this.#layout.secretsOf(each));
      found.push(...names.map((name) => ({ namespace: each, name })));
    }
    return found;
  }

  async trustedServices(): Promise<ServiceRef[]> {
    const found: ServiceRef[] = [];
    for (const namespace of await this.#names(this.#layout.trusted)) {
      const names = await this.#names(this.#layout.trustedOf(namespace));
      found.push(...names.map((service) => ({ namespace, service })));
    }
    return found;
  }

  trusted(ref: ServiceRef): Generations<TrustedSpec> {
    return this.#generations(this.#trustedAt(ref), "nodes", plainCodec("trusted"));
  }

  removeTrusted(ref: ServiceRef): Promise<void> {
    return guarded(
      this.#context,
      `remove the certificate authorities of service "${ref.service}"`,
      async () => {
        const path = this.#trustedAt(ref);
        this.#seen.delete(`${path}/nodes`);
        await hideAndRemove(this.#context, path);
      },
    );
  }

  /** Each service has its own directory, because every read would otherwise list the files of all services. */
  #trustedAt({ namespace, service }: ServiceRef): string {
    return `${this.#layout.trustedOf(namespace)}/${encodeName(service)}`;
  }

  secret({ namespace, name }: SecretRef): Generations<SecretSpec> {
    const directory = this.#layout.secretsOf(namespace);
    return this.#generations(directory, encodeName(name), plainCodec("secret"));
  }

  removeSecret({ namespace, name }: SecretRef): Promise<void> {
    const directory = this.#layout.secretsOf(namespace);
    return this.#removeDocument(`secret "${name}"`, directory, encodeName(name));
  }

  #removeDocument(what: string, directory: string, own: string): Promise<void> {
    return guarded(this.#context, `remove ${what}`, async () => {
      this.#seen.delete(`${directory}/${own}`);
      await removeDocument(this.#context, directory, own);
    });
  }

  keptData(host: string): SingleWriterDocument<KeptDataSpec> {
    const path = `${this.#layout.host(host)}/kept-data.yaml`;
    return new ReplacedDocument(this.#context, path, plainCodec<KeptDataSpec>("kept-data"));
  }

  sealOf(host: string): SingleWriterDocument<SealSpec> {
    const path = `${this.#layout.host(host)}/seal.yaml`;
    return new ReplacedDocument(this.#context, path, plainCodec<SealSpec>("seal"));
  }

  /** Lists the versioned documents in a directory. */
  async #documents(directory: string): Promise<string[]> {
    return documentsIn(await this.#fileNames(directory));
  }

  /** Removes the files that interrupted writes and removals left behind. */
  async sweep(): Promise<void> {
    await listAndSweep(this.#context, this.#layout.root);
    await finishRemovals(this.#context, this.#layout.hosts);
    for (const namespace of await this.#names(this.#layout.trusted)) {
      await finishRemovals(this.#context, this.#layout.trustedOf(namespace));
    }
    for (const namespace of await this.namespaces()) {
      await this.#removal.sweepAll(this.#layout.services(namespace));
    }
  }

  #generations<Spec>(
    directory: string,
    name: string,
    codec: SpecCodec<Spec>,
    isKept?: (spec: Spec) => boolean,
  ): Generations<Spec> {
    return new LinkedGenerations(this.#context, directory, name, codec, {
      seen: this.#seen,
      cache: this.#cache,
      isKept,
    });
  }

  async #names(directory: string): Promise<string[]> {
    return (await this.#fileNames(directory)).map(decodeName);
  }

  #fileNames(
    directory: string,
    options: { readonly withHidden?: boolean } = {},
  ): Promise<string[]> {
    return guarded(
      this.#context,
      `list "${directory}"`,
      () => listNames(this.#context, directory, options),
    );
  }
}
