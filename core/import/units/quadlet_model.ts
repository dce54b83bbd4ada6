import type { YamlMap, YamlNode } from "../../yaml/mod.ts";
import { scalarAt, scalarText } from "../compose/mod.ts";
import { Definitions, type Fields, listNode, mapNode } from "./model_nodes.ts";
import { containerFields } from "./quadlet_container.ts";
import { imageFields } from "./quadlet_image.ts";
import { translateNetworks, translatePorts } from "./quadlet_networks.ts";
import { podmanArguments } from "./quadlet_options.ts";
import { openSection, type QuadletSection } from "./quadlet_section.ts";
import { QuadletMounts } from "./quadlet_volumes.ts";
import type { ServiceEnvironment } from "./service_environment.ts";
import type { UnitFile } from "./unit_file.ts";
import type { UnitReader } from "./unit_reader.ts";

/** Translates quadlets to a resolved Compose model. Keys that start with a capital letter belong to `quadletKeys`. */
export class QuadletModel {
  /** The imported containers: the named ones, and the containers whose networks they join. */
  readonly containers: Set<UnitFile>;
  /** The names of the pods, in the order of their first containers. */
  readonly pods = new Set<string>();
  readonly networks = new Definitions();
  readonly volumes = new Definitions();
  /** The variables of all quadlets that were translated. */
  readonly environments: ServiceEnvironment[] = [];

  constructor(
    readonly reader: UnitReader,
    containers: readonly UnitFile[],
    readonly inPlace: boolean,
  ) {
    this.containers = new Set(containers.map((unit) => reader.use(unit)));
  }

  /** Returns the top-level map of the model. */
  async translate(): Promise<YamlMap> {
    const owners = await this.#addNetworkOwners();
    const services = new Map<string, YamlNode>();
    for (const unit of this.containers) {
      const fields = await this.#service(await openSection(this.reader, unit));
      // As in Compose, only a service without a network mode can share its network namespace.
      const mode = fields.network_mode;
      const isShared = owners.has(unit) && mode?.kind === "scalar" && scalarText(mode) === "bridge";
      const shared = isShared && { network_mode: undefined };
      services.set(unit.name, mapNode({ ...fields, ...shared }, unit.start));
    }
    for (const unit of this.reader.used) {
      const { environment } = await openSection(this.reader, unit);
      environment.reportUnreferenced();
      this.environments.push(environment);
    }
    const [{ start }] = this.containers;
    return mapNode({
      services: mapNode(services, start),
      networks: mapNode(this.networks.nodes, start),
      volumes: mapNode(this.volumes.nodes, start),
    }, start);
  }

  /** Adds and returns the containers that `Network=NAME.container` refers to. */
  async #addNetworkOwners(): Promise<ReadonlySet<UnitFile>> {
    const owners = new Set<UnitFile>();
    for (const unit of this.containers) {
      const name = unit.peek("Container", "Network");
      const owner = name?.endsWith(".container") && await this.reader.useQuadlet(unit, name);
      if (!owner) continue;
      owners.add(owner);
      this.containers.add(owner);
    }
    return owners;
  }

  async #service(container: QuadletSection): Promise<Fields> {
    const [setting] = container.read("Pod", "single");
    const podName = setting?.value.replace(/\.pod$/, "");
    const pod = setting && await container.open(setting, `${podName}.pod`);
    // The first container of a pod carries the pod's settings, and its converters apply them to the `Pod` node.
    const owner = !setting ? container : this.pods.has(podName) ? undefined : pod;
    if (setting) {
      this.pods.add(podName);
      // Other containers reach a pod's container under the name of the pod.
      container.unit.ignore("Container", "ContainerName");
    }
    const networks = owner && await translateNetworks(owner, this.networks);
    const ports = owner && translatePorts(owner);
    const ofOwner = [...networks?.podmanArguments ?? [], ...ports?.podmanArguments ?? []];
    const mounts = new QuadletMounts(this.volumes, this.inPlace);
    if (pod) await mounts.add(pod);
    await mounts.add(container);
    const image = await imageFields(container);
    return {
      Pod: setting && scalarAt(podName, setting.at),
      Image: image.Image,
      ...networks?.fields,
      ...containerFields(container),
      ...image,
      ...ports?.fields,
      volumes: listNode(mounts.volumes),
      PodArgs: pod && owner ? listNode([...ofOwner, ...podmanArguments(pod)]) : undefined,
      PodmanArgs: listNode([
        ...setting ? [] : ofOwner,
        ...mounts.podmanArguments,
        ...podmanArguments(container),
      ]),
    };
  }
}
