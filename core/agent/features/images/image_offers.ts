import {
  formatServiceRef,
  type JsonObject,
  LruCache,
  ProblemError,
  type ServiceRef,
} from "../../../base/mod.ts";
import { type Instance, partsOfInstanceId, type Step } from "../../../plan/mod.ts";
import type { ImageIndexSpec } from "../../../store/mod.ts";
import type { Kernel } from "../../engine/mod.ts";
import { type ImageNeed, imageNeedOf } from "../../services/images/image_need.ts";
import { isFolderPlatform } from "../../services/images/source_folders.ts";
import type { BuiltItem, ServiceSnapshot } from "../../services/items/built_item.ts";
import { observedHere, type ServiceState } from "../../services/state/service_state.ts";
import type { BuildElection } from "./build_election.ts";
import { factsOf, hasPeers } from "./cluster.ts";
import { findImage, isExact } from "./image_index.ts";

const stepsMax = 2_000;

/**
 * Offers stored images to plugins in the property `image_store`, which also has the keys for the plugin's build step and
 * load step. If a load fails, the image is withheld until the instance is ready, or until the pull or build that
 * replaces the load has failed too. The next start then retries the load.
 */
export class ImageOffers {
  /** The needs behind the step keys of recent plans. */
  readonly #steps = new LruCache<{ readonly need: ImageNeed; readonly directory?: string }>({
    entriesMax: stepsMax,
  });
  /** The directory that each node has failed to load, by `nodeId`. */
  readonly #failedLoads = new LruCache<string>({ entriesMax: stepsMax });
  /** The instance that has started while its node's image was withheld, by `nodeId`. */
  readonly #startedWithout = new LruCache<string>({ entriesMax: stepsMax });

  constructor(private readonly kernel: Kernel, private readonly election: BuildElection) {}

  async offer(
    items: readonly BuiltItem[],
    snapshot: ServiceSnapshot,
  ): Promise<readonly BuiltItem[]> {
    const { logger, planner, store } = this.kernel;
    const { ref } = snapshot;
    const asked = snapshot.state?.asked;
    const needs = new Map(
      this.#needsOf(planner.items(snapshot)).map((each) => [each.item.id, each]),
    );
    if (needs.size === 0) return items;
    const replicas = Map.groupBy(
      snapshot.instances.filter(({ want }) => want !== "absent"),
      ({ id }) => partsOfInstanceId(id).node,
    );
    const builds = new Map(items.flatMap(({ item: { id, name } }) => {
      const need = needs.get(id);
      return need?.isBuilt ? [[need.key.node, { name, source: need.key.source }] as const] : [];
    }));
    try {
      const index = await store.images(ref).read();
      return await Promise.all(items.map(async (built) => {
        const need = needs.get(built.item.id);
        if (need === undefined) return built;
        const others = replicas.get(need.key.node)!.filter(({ id }) => id !== need.item.id);
        const local = others.filter(({ id, host }) =>
          host === this.kernel.host && snapshot.owned.get(id)?.length
        );
        const isNew = !need.isBuilt && built.item.attributes.image_id === undefined;
        const offer = {
          ...await this.#offerFor(ref, index, need, isNew ? others : []),
          ...(need.isBuilt && asked && asked.spec.rebuilt === asked.generation &&
            { isRebuild: true }),
          ...sameBuildOffer(need, builds),
          ...predecessorOffer(snapshot, need.item.id, local),
          ...(isNew && local.length > 0 &&
            {
              replica: {
                index: local[0].index,
                ...(local[0].slot && { slot: local[0].slot }),
                revision: local[0].imageRevision ?? local[0].revision,
              },
            }),
        };
        const properties = { ...built.item.properties, image_store: offer };
        return { ...built, item: { ...built.item, properties } };
      }));
    } catch (error) {
      if (!(error instanceof ProblemError)) throw error;
      const { what, why } = error.problem;
      logger.log("warning", `Planning without the stored images: ${what}`, { ...ref, why });
      return items;
    }
  }

  /** Returns the keys of the build steps that must not wait for their items' turn, because other hosts wait for them. */
  async earlyBuilds(state: ServiceState, held: readonly BuiltItem[]): Promise<string[]> {
    const builds = this.#needsOf(held).filter(({ isBuilt }) => isBuilt);
    if (builds.length === 0) return [];
    const index = await this.kernel.store.images(state.ref).read();
    const keys: string[] = [];
    for (const need of builds) {
      if (await this.election.isBuilder(state, index, need.key)) {
        keys.push(buildStepOf(state.ref, need));
      }
    }
    return keys;
  }

  async beforeStep(ref: ServiceRef, { key, item }: Step): Promise<void> {
    const step = this.#steps.get(key);
    if (step === undefined || step.directory !== undefined) return;
    if (this.#failedLoads.get(nodeId(ref, item)) !== undefined) return;
    await this.election.admit(ref, step.need.key, item);
  }

  onStepFailed(ref: ServiceRef, { key, item }: Step): void {
    const directory = this.#steps.get(key)?.directory;
    if (directory === undefined) this.#failedLoads.delete(nodeId(ref, item));
    else this.#failedLoads.set(nodeId(ref, item), directory);
  }

  onStarted(ref: ServiceRef, { item }: Step): void {
    const node = nodeId(ref, item);
    if (this.#failedLoads.get(node) !== undefined) this.#startedWithout.set(node, item);
  }

  /** Offers a withheld image again once its instance is ready. A plugin would retry the load for an instance that is still starting. */
  onService({ observed, ref }: ServiceState): void {
    for (const { busy, id, outdated, phase } of observed.get(this.kernel.host)?.items ?? []) {
      const node = nodeId(ref, id);
      if (phase !== "ready" || busy || outdated || this.#startedWithout.get(node) !== id) continue;
      this.#startedWithout.delete(node);
      this.#failedLoads.delete(node);
    }
  }

  /** Returns the node whose image a step builds, or `undefined` for any other step. */
  nodeBuiltBy({ key }: Step): string | undefined {
    const step = this.#steps.get(key);
    return step?.directory === undefined ? step?.need.key.node : undefined;
  }

  /** @param replicas The replicas whose image the instance must get, if it has no image of its own. */
  async #offerFor(
    ref: ServiceRef,
    index: ImageIndexSpec,
    need: ImageNeed,
    replicas: readonly Instance[],
  ): Promise<JsonObject> {
    const files = this.kernel.store.images(ref);
    const image = findImage(index, need);
    const node = nodeId(ref, need.item.id);
    if (this.#failedLoads.get(node) !== image?.directory) this.#failedLoads.delete(node);
    if (image && this.#failedLoads.get(node) === undefined && await files.has(image.directory)) {
      const { directory, format, id } = image;
      const loadStep = `load ${directory}${
        image.node === need.key.node || isFolderPlatform(image.architecture)
          ? ""
          : ` for ${need.key.node}`
      }`;
      this.#steps.set(loadStep, { need, directory });
      const isOfReplica = replicas.some((each) =>
        image.instances?.[each.id] === (each.imageRevision ?? each.revision)
      );
      return {
        loadStep,
        image: {
          id,
          format,
          path: files.path(directory),
          isExact: isExact(image, need),
          isOfReplica,
        },
      };
    }
    if (!need.isBuilt) return {};
    const buildStep = buildStepOf(ref, need);
    this.#steps.set(buildStep, { need });
    return {
      buildStep,
      hasPeers: hasPeers(this.kernel),
      // The build of a folder reuses the dependencies of stored releases.
      ...(isFolderPlatform(need.key.architecture) && { path: files.root }),
    };
  }

  #needsOf(items: readonly BuiltItem[]): ImageNeed[] {
    return items.flatMap(({ item }) => imageNeedOf(item, factsOf(this.kernel)) ?? []);
  }
}

/** Names an item of each other local node that has the same build inputs. `builds` is keyed by node. */
function sameBuildOffer(
  { key }: ImageNeed,
  builds: ReadonlyMap<string, Record<"name" | "source", string>>,
): JsonObject {
  const same = [...builds].filter(([node, { source }]) =>
    node !== key.node && source === key.source
  );
  return same.length > 0 ? { sameBuild: same.map(([, { name }]) => name) } : {};
}

/** Describes the local replica that a surge replica replaces, so that the plugin treats its images as in a restart in place. */
function predecessorOffer(
  { attributes, instances, owned, state }: ServiceSnapshot,
  id: string,
  local: readonly Instance[],
): JsonObject {
  const surge = instances.find((each) => each.id === id && each.want === "running");
  const old = local.find((each) => each.id === surge?.replaces);
  if (old === undefined) return {};
  const running = (state && observedHere(state, old)?.revision) ?? old.revision;
  const isRestart = running < (old.imageRevision ?? old.revision);
  const image = attributes.get(old.id)?.podman_image ?? "";
  return { replaces: { image, owned: [...owned.get(old.id)!], isRestart } };
}

/** Each node has its own name for an image, but the nodes with the same folder share its path, and therefore one step. */
export function buildStepOf(ref: ServiceRef, { key }: ImageNeed): string {
  const owner = isFolderPlatform(key.architecture) ? "(folder)" : key.node;
  return `build ${formatServiceRef(ref)} ${owner} ${key.source}`;
}

/** Identifies an item's node. The replicas on one host share their image steps. */
function nodeId(ref: ServiceRef, item: string): string {
  return `${formatServiceRef(ref)} ${item.replace(/-\d+$/, "")}`;
}
