import { fail, joinPath, parentOf } from "../../base/mod.ts";
import type { YamlMap } from "../../yaml/mod.ts";
import { importProject, mapOf, normalizeModel, type Pair } from "../compose/mod.ts";
import { Draft, type DraftResult, type ImportFiles, type ImportOptions } from "../draft/mod.ts";
import { unitSectionPairs } from "./unit_sections.ts";
import { list, sectionPairs, text } from "./quadlet.ts";
import { quadletKeys } from "./quadlet_keys.ts";
import { imageOf } from "./quadlet_image.ts";
import { QuadletNetworks } from "./quadlet_networks.ts";
import { QuadletVolumes } from "./quadlet_volumes.ts";
import { type UnitFile, UnitReader } from "./unit_file.ts";

/**
 * Converts quadlet containers, with their pods, networks and volumes, to a template draft. The quadlets are first
 * translated to a compose project, so that both formats share one converter.
 */
export async function importQuadlets(
  files: ImportFiles,
  paths: readonly string[],
  options: ImportOptions,
): Promise<DraftResult> {
  const draft = new Draft();
  const reader = new UnitReader(files, draft);
  const containers = await containersOf(reader, paths);
  if (containers.length === 0) {
    fail("IMPORT_FORM", {
      what: `Cannot import "${paths[0]}"`,
      why: "It has no container",
      fix: "Name a .container file, or a .pod file with .container files in the same folder",
    });
  }
  const set = new QuadletSet(reader, options.inPlace);
  const folder = files.absolute(parentOf(paths[0]) || ".");
  const root = normalizeModel(
    await set.root(containers),
    folder,
    ({ key, at, what, fix }) => draft.addNote("lost", { key, at, what, fix }),
  );
  const written = { root, folder, texts: reader.texts };
  const project = options.project ?? set.pods.keys().next().value ?? containers[0].name;
  return await importProject(files, draft, written, { ...options, project }, quadletKeys);
}

/** Returns the named `.container` files, and the containers that belong to the named `.pod` files. */
async function containersOf(
  reader: UnitReader,
  paths: readonly string[],
): Promise<readonly UnitFile[]> {
  const found = new Map<string, UnitFile>();
  for (const path of paths) {
    const unit = await reader.read(path);
    if (/\.container$/i.test(path)) found.set(path, unit);
    if (!/\.pod$/i.test(path)) continue;
    for (const name of await reader.files.list(parentOf(path) || ".")) {
      const other = joinPath(parentOf(path), name);
      if (!name.endsWith(".container") || found.has(other)) continue;
      const container = await reader.read(other);
      const pod = container.last("Container", "Pod")?.value;
      if (pod === `${unit.name}.pod`) found.set(other, container);
    }
  }
  return [...found.values()].filter(({ settings }) => settings.length > 0);
}

/** [Pod] keys that have no equivalent in a template and are ignored. */
const ignoredPodKeys = new Set(["PodName", "ServiceName", "ExitPolicy"]);

/** A set of quadlets that are imported together. */
class QuadletSet {
  /** Pods by name. The value is `undefined` if the pod has no file. */
  readonly pods = new Map<string, UnitFile | undefined>();
  readonly #networks: QuadletNetworks;
  readonly #volumes: QuadletVolumes;

  constructor(readonly reader: UnitReader, inPlace: boolean) {
    this.#networks = new QuadletNetworks(reader);
    this.#volumes = new QuadletVolumes(reader, inPlace);
  }

  /** Translates the containers to the top-level map of a compose file. */
  async root(containers: readonly UnitFile[]): Promise<YamlMap> {
    const services: Pair[] = [];
    for (const unit of containers) {
      const [{ at }] = unit.settings;
      services.push({ name: unit.name, at, value: mapOf(merged(await this.#service(unit)), at) });
    }
    const [{ at }] = services;
    return mapOf([
      { name: "services", at, value: mapOf(services, at) },
      { name: "networks", at, value: mapOf([...this.#networks.found.values()], at) },
      { name: "volumes", at, value: mapOf([...this.#volumes.found.values()], at) },
    ], at);
  }

  async #service(unit: UnitFile): Promise<readonly Pair[]> {
    const volumes = unit.all("Container", "Volume");
    const own = [
      ...sectionPairs(unit, "Container"),
      ...await imageOf(this.reader, unit),
      ...unitSectionPairs(this.reader, unit),
    ];
    const pod = unit.last("Container", "Pod");
    if (!pod) {
      const networks = await this.#networks.of(unit, "Container");
      return [...networks, ...own, ...await this.#volumes.of(unit, volumes)];
    }
    const name = pod.value.replace(/\.pod$/, "");
    const isFirst = !this.pods.has(name);
    if (isFirst) this.pods.set(name, await this.reader.beside(unit.path, `${name}.pod`));
    const podUnit = this.pods.get(name);
    return [
      { name: "Pod", at: pod.at, value: text(name, pod.at) },
      ...podUnit && isFirst ? await this.#ofPod(podUnit) : [],
      ...own,
      ...await this.#volumes.of(unit, [...podUnit?.all("Pod", "Volume") ?? [], ...volumes]),
    ];
  }

  /** Returns a pod's settings as keys for its first container, whose converters apply them to the pod. */
  async #ofPod(pod: UnitFile): Promise<readonly Pair[]> {
    const own = sectionPairs(pod, "Pod").filter(({ name }) => !ignoredPodKeys.has(name));
    return [
      ...await this.#networks.of(pod, "Pod"),
      ...own.map((pair) => pair.name === "PodmanArgs" ? { ...pair, name: "OfPod" } : pair),
    ];
  }
}

/** Merges duplicate keys from a pod and its container. Lists are concatenated; otherwise the later value wins. */
function merged(pairs: readonly Pair[]): readonly Pair[] {
  const found = new Map<string, Pair>();
  for (const pair of pairs) {
    const { name, at, value } = pair;
    const before = found.get(name)?.value;
    const isJoined = before?.kind === "list" && value?.kind === "list";
    found.set(
      name,
      isJoined ? { name, at, value: list([...before.items, ...value.items], at) } : pair,
    );
  }
  return [...found.values()];
}
