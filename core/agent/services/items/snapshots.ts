import { fetchedPath, formatEndpoint, LruCache } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { type ServiceView, Zone } from "../../../mesh/mod.ts";
import { type Instance, isOpenToServices, resourceName } from "../../../plan/mod.ts";
import { digestOfFile, type PackageRef, skipDamaged, type Store } from "../../../store/mod.ts";
import type { Membership } from "../../runtime/members/membership.ts";
import { folderIndexOf } from "../packages/folder_index.ts";
import type { Language } from "../packages/language.ts";
import { profilesWithFilesIn } from "../packages/profile_files.ts";
import { substitutesIn } from "../packages/substitutes.ts";
import type { PackageFiles } from "../packages/upload.ts";
import { readSecretVersions } from "../state/script_secrets.ts";
import type { ServiceState } from "../state/service_state.ts";
import { needsServiceUser } from "../users/run_as.ts";
import type { UserIds } from "../users/user_ids.ts";
import type { ExternalNodes, RemoteServices, ServiceSnapshot } from "./built_item.ts";
import { findCallers, readConsumerServices } from "./find_callers.ts";
import { findExternalNodes, serviceReplicas, type Sources } from "./external_nodes.ts";

export type ArtifactIndex = ReadonlyMap<string, { readonly path: string; readonly digest: string }>;

export type SnapshotParts =
  & Pick<ServiceSnapshot, "ref" | "clout" | "instances" | "attributes" | "owned" | "resolver">
  & Pick<ServiceSnapshot, "state" | "unstored">
  & { readonly artifacts: ArtifactIndex };

/** Returns the fields that a feature adds to a service's snapshot. */
export type SnapshotExtension = (parts: SnapshotParts) => Promise<Partial<ServiceSnapshot>>;

/** Builds `ServiceSnapshot`s. Caches package indexes and host addresses. */
export class SnapshotBuilder {
  readonly #zone: Zone;
  readonly #sources: Sources;
  #extensions: readonly SnapshotExtension[] | undefined;
  readonly #indexes = new LruCache<ArtifactIndex>({ entriesMax: 256 });

  readonly #addresses = new LruCache<{ address: string; endpoint: string }>({ entriesMax: 4_096 });

  constructor(
    private readonly store: Store,
    private readonly language: Language,
    private readonly membership: Pick<Membership, "api" | "liveness">,
    cluster: string,
    private readonly userIds?: UserIds,
  ) {
    this.#zone = new Zone(cluster);
    this.#sources = { store, presence: membership, addressesOf: (all) => this.addressesOf(all) };
  }

  /** Must be called before the first `make`. */
  install(extensions: readonly SnapshotExtension[]): void {
    this.#extensions = extensions;
  }

  /** @param userId A plan only predicts the id of a new service user, because a plan writes nothing. */
  async make(
    parts: SnapshotParts,
    userId: "predict" | "reserve" = "predict",
  ): Promise<ServiceSnapshot> {
    // Without the features' fields, a confined service would not be checked.
    if (this.#extensions === undefined) throw new Error("The features are not installed yet");
    const { artifacts, ...rest } = parts;
    await this.language.load();
    const { copies, openedBy, ...remote } = await this.elsewhere(parts);
    const onlyHost = parts.state?.onlyHost;
    const related = parts.instances.filter(({ host }) => !onlyHost || host === onlyHost);
    const extended: Partial<ServiceSnapshot> = {};
    for (const extend of this.#extensions) Object.assign(extended, await extend(parts));
    return {
      ...rest,
      ...extended,
      zone: this.#zone,
      serviceUser: needsServiceUser(parts.clout)
        ? await this.userIds?.of(parts.ref, userId)
        : undefined,
      secretVersions: await readSecretVersions(this.store, parts.ref.namespace, parts.clout),
      addresses: await this.addressesOf(related),
      elsewhere: copies,
      remote,
      consumers: this.#consumersOf(parts),
      openedBy,
      callers: await findCallers(parts.ref, parts.clout, this.#sources),
      artifact: (file) => artifacts.get(file) ?? artifacts.get(fetchedPath(file)),
      evaluate: (value, place) => this.language.evaluate(value, place),
      nameOf: (item) => resourceName(parts.ref, item),
    };
  }

  #consumersOf({ ref, clout }: SnapshotParts): ServiceSnapshot["consumers"] {
    if (![...clout.vertexes.values()].some(isOpenToServices)) return undefined;
    // A damaged service must not block the updates of this one.
    const sources = { ...this.#sources, onError: skipDamaged };
    let consumers: Promise<readonly ServiceState[]> | undefined;
    return () => consumers ??= readConsumerServices(ref, clout, sources);
  }

  elsewhere(
    { ref, clout }: Pick<SnapshotParts, "ref" | "clout">,
  ): Promise<ExternalNodes & RemoteServices> {
    return findExternalNodes(ref, clout, this.#sources);
  }

  /** Returns the replicas of a service's nodes, independent of any client. */
  replicasOf(state: ServiceState): Promise<Pick<ServiceView, "to" | "all">> {
    return serviceReplicas(state, this.#sources.addressesOf);
  }

  async artifactsOf(ref: PackageRef): Promise<ArtifactIndex> {
    const known = this.#indexes.get(ref.digest);
    if (known) return known;
    const index = this.indexOf(ref, await this.store.packages.files(ref));
    this.#indexes.set(ref.digest, index);
    return index;
  }

  /** Adds the files of the profiles and substituting templates that a graph uses. */
  async withSubstitutes(own: ArtifactIndex, clout: Clout): Promise<ArtifactIndex> {
    const others = [...substitutesIn(clout), ...profilesWithFilesIn(clout)];
    if (others.length === 0) return own;
    const all = new Map(own);
    for (const { prefix, ref } of others) {
      for (const [path, file] of await this.artifactsOf(ref)) all.set(prefix + path, file);
    }
    return all;
  }

  indexOf(ref: PackageRef, files: PackageFiles): ArtifactIndex {
    const index = new Map(
      [...files].map(([path, file]) => [path, {
        path: this.store.packages.path(ref, path),
        digest: digestOfFile(file),
      }]),
    );
    // A folder has no path in shared storage.
    for (const [key, digest] of Object.entries(folderIndexOf(files).folders)) {
      index.set(key, { path: "", digest });
    }
    return index;
  }

  async addressesOf(instances: readonly Instance[]): Promise<Map<string, string>> {
    const addresses = new Map<string, string>();
    for (const host of new Set(instances.map((each) => each.host))) {
      const address = await this.#addressOf(host);
      if (address !== undefined) addresses.set(host, address);
    }
    return addresses;
  }

  /** Returns a host's address. It is cached until gossip reports another API endpoint for the host. */
  async #addressOf(host: string): Promise<string | undefined> {
    const api = this.membership.api(host);
    const endpoint = api ? formatEndpoint(api) : "";
    const known = this.#addresses.get(host);
    if (known?.endpoint === endpoint) return known.address;
    const spec = await this.store.host(host).read();
    if (spec) this.#addresses.set(host, { address: spec.address, endpoint });
    return spec?.address ?? known?.address;
  }
}
