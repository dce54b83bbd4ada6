import { message, policySetting, type Problem, type ServiceRef } from "../../base/mod.ts";
import { Bundles, byIndex } from "./bundles.ts";
import { folderRequirements } from "../graph/folders.ts";
import { EligibleHosts, type HostDemand } from "./eligibility.ts";
import { AntiAffinityGroup, DistributionGroup, Neighbourhood } from "./groups.ts";
import { HostState } from "./host_state.ts";
import type { ClaimWanted, Instance } from "../instances/instance.ts";
import type { WantedInstance } from "../instances/instantiate.ts";
import type { HostInventory, Resources } from "./inventory.ts";
import { requestsOf } from "../graph/resources.ts";
import { machineRequirements, sourceOfMachine } from "../graph/machines.ts";
import type {
  HostExclusion,
  PlacementPolicies,
  SelectorPolicy,
} from "../policies/placement_policies.ts";
import type { Member, PlacementUnit } from "./types.ts";
import { isExistingUnit, isWorkload } from "../graph/node_kinds.ts";

/** The requirements of each instance of a vertex, mostly from its plugin's reply to the verb `place`. */
export interface PlacementNeeds extends Pick<HostDemand, "packages" | "capabilities"> {
  readonly claims: readonly ClaimWanted[];
  /** The commands that must be installed on the host. */
  readonly commands: readonly string[];
  /** The ids of the host requirements. */
  readonly requirements?: readonly string[];
}

export interface UnitsInput {
  readonly ref: ServiceRef;
  readonly hosts: readonly HostInventory[];
  readonly instances: readonly WantedInstance[];
  readonly policies: PlacementPolicies;
  readonly needs: ReadonlyMap<string, PlacementNeeds>;
  /** The existing instances, by id, excluding tombstones. */
  readonly current: ReadonlyMap<string, Pick<Instance, "host" | "claims">>;
  /** The hosts to which instances are bound by their data, by instance id. */
  readonly dataOn?: ReadonlyMap<string, readonly string[]>;
  /** The hosts that new instances get if they fit there, by instance id. */
  readonly returnsTo?: ReadonlyMap<string, string>;
  /** The hosts that cannot take an instance, by instance id. */
  readonly excluded?: ReadonlyMap<string, HostExclusion["hosts"]>;
}

/** Groups instances into placement units, and attaches the constraints from the policies. */
export function makeUnits(input: UnitsInput): { units: PlacementUnit[]; problems: Problem[] } {
  return new UnitBuilder(input).make();
}

class UnitBuilder {
  readonly #input: UnitsInput;
  readonly #hostStates: readonly HostState[];
  readonly #hostStateOf: ReadonlyMap<string, HostState>;
  readonly #bundles: Bundles;
  readonly #eligible = new Map<string, EligibleHosts>();
  readonly #apart = new Map<string, { group: AntiAffinityGroup; side: (id: string) => string }[]>();
  readonly #shares = new Map<string, DistributionGroup[]>();
  readonly #preferredWith = new Map<string, string[]>();
  readonly #neighbourhood = new Neighbourhood();
  readonly #problems: Problem[] = [];
  readonly #hostsInUse: ReadonlySet<string>;

  constructor(input: UnitsInput) {
    this.#input = input;
    this.#hostStates = input.hosts.map((host, index) => new HostState(host, index, input.ref));
    this.#hostStateOf = new Map(
      this.#hostStates.map((hostState) => [hostState.host.id, hostState]),
    );
    this.#bundles = new Bundles(input.instances, input.policies.colocation);
    this.#hostsInUse = new Set([...input.current.values()].map(({ host }) => host));
  }

  make(): { units: PlacementUnit[]; problems: Problem[] } {
    for (const policy of this.#input.policies.colocation) {
      if (policy.strictness === "strict") continue;
      for (const together of byIndex(policy, this.#input.instances)) this.#preferTogether(together);
    }
    this.#readGroups();
    const units = [...this.#bundles.all].map((bundle) => this.#unit(bundle));
    return { units, problems: this.#problems };
  }

  #preferTogether(together: readonly WantedInstance[]): void {
    for (const each of together) {
      const friends = this.#preferredWith.get(each.id) ?? [];
      friends.push(...together.filter((other) => other !== each).map(({ id }) => id));
      this.#preferredWith.set(each.id, friends);
    }
  }

  #readGroups(): void {
    const { separation, scattering, distribution } = this.#input.policies;
    const byTemplate = Map.groupBy(this.#input.instances, (each) => each.vertex.name);
    for (const [template, instances] of byTemplate) {
      if (instances.length < 2 || instances.some((each) => each.follows)) continue;
      this.#keepApart(
        [template],
        new AntiAffinityGroup("preferred", 1, "it should not share a host with"),
      );
    }
    for (const { name, templates, strictness } of separation) {
      const why = message(policySetting(name), " keeps it apart from");
      this.#keepApart(templates, new AntiAffinityGroup(strictness, 100, why, name));
    }
    for (const { name, templates, strictness } of scattering) {
      for (const template of templates) {
        const why = message(policySetting(name), " keeps it apart from");
        this.#keepApart([template], new AntiAffinityGroup(strictness, 100, why, name));
      }
    }
    for (const policy of distribution) {
      const total = policy.templates
        .reduce((sum, each) => sum + (byTemplate.get(each)?.length ?? 0), 0);
      const group = new DistributionGroup(policy, total, this.#hostStates);
      for (const template of policy.templates) push(this.#shares, template, group);
    }
  }

  /** With a single template, each instance is its own side. With several templates, each template is one side. */
  #keepApart(templates: readonly string[], group: AntiAffinityGroup): void {
    for (const template of templates) {
      const side = templates.length === 1 ? (id: string) => id : () => template;
      push(this.#apart, template, { group, side });
    }
  }

  #unit(bundle: readonly WantedInstance[]): PlacementUnit {
    const replaces = bundle.some(({ vertex }) =>
      isWorkload(vertex) && vertex.properties.has("replaces") || isExistingUnit(vertex)
    );
    const members = bundle.map((each) => this.#member(each, replaces));
    const templates = [...new Set(bundle.map((each) => each.vertex.name))];
    const home = bundle.find((each) => each.home !== undefined)?.home;
    const current = home === undefined
      ? this.#currentOf(bundle) ?? this.#formerHost(bundle)
      : this.#hostStateOf.get(home);
    const isThere = bundle.some(({ id }) => this.#input.current.has(id));
    const tie = this.#bundles.tieOf(bundle);
    return {
      key: bundle[0].id,
      // An existing `each_host` replica is not interchangeable with a new replica on another host.
      kind: home !== undefined && isThere ? `${kindOf(bundle)}\n${home}` : kindOf(bundle),
      members,
      cpus: sum(bundle, "cpus"),
      memoryBytes: sum(bundle, "memoryBytes"),
      eligible: this.#eligibleFor(bundle, templates, home === undefined ? undefined : current),
      apart: bundle.flatMap(({ id, vertex }) =>
        (this.#apart.get(vertex.name) ?? []).map(({ group, side }) => ({ group, side: side(id) }))
      ),
      shares: bundle.flatMap(({ vertex }) => this.#shares.get(vertex.name) ?? []),
      preferredWith: bundle.flatMap(({ id }) => this.#preferredWith.get(id) ?? [])
        .map((id) => this.#bundles.of(id)[0].id),
      ...(home === undefined && this.#overlayOf(templates) !== undefined &&
        { neighbourhood: this.#neighbourhood }),
      ...(tie && { tie }),
      ...(current && { current }),
      isWhole: bundle.every(({ id }) =>
        current !== undefined && this.#input.current.get(id)?.host === current.host.id
      ),
      isEachHost: home !== undefined,
      ...sourceOfMachine(bundle.map(({ vertex }) => vertex)),
      isBound: bundle.some(({ id }) => this.#input.dataOn?.has(id)),
      isOptional: bundle.every((each) => each.isOptional),
    };
  }

  /** Returns the name of an elastic network that may span hosts and has one of the templates as a member. */
  #overlayOf(templates: readonly string[]): string | undefined {
    return this.#input.policies.overlays
      ?.find((each) => each.templates.some((name) => templates.includes(name)))?.name;
  }

  #member({ id, vertex }: WantedInstance, replaces: boolean): Member {
    return {
      id,
      claims: this.#input.needs.get(vertex.id)?.claims ?? [],
      held: this.#input.current.get(id)?.claims ?? [],
      replaces,
    };
  }

  /** Returns the host that currently has most members of the bundle. */
  #currentOf(bundle: readonly WantedInstance[]): HostState | undefined {
    const hosts = bundle.flatMap(({ id }) => this.#input.current.get(id)?.host ?? []);
    const counts = Map.groupBy(hosts, (host) => host);
    const [most] = [...counts].sort((a, b) => b[1].length - a[1].length);
    return most && this.#hostStateOf.get(most[0]);
  }

  /** Returns the host to which new instances return, for example to their data after scaling down and up again. */
  #formerHost(bundle: readonly WantedInstance[]): HostState | undefined {
    const { dataOn, returnsTo } = this.#input;
    const [host] = [dataOn, returnsTo].flatMap((hosts) =>
      bundle.flatMap(({ id }) => hosts?.get(id) ?? [])
    );
    return host === undefined ? undefined : this.#hostStateOf.get(host);
  }

  /** If `home` is set, it is the only candidate host. */
  #eligibleFor(
    bundle: readonly WantedInstance[],
    templates: readonly string[],
    home: HostState | undefined,
  ): EligibleHosts {
    const { policies, needs, dataOn } = this.#input;
    const bound = [...new Set(bundle.flatMap(({ id }) => dataOn?.get(id) ?? []))].sort();
    const excluded = bundle.filter(({ id }) => this.#input.excluded?.has(id)).map(({ id }) => id);
    const kind = [kindOf(bundle), ...bound, ...excluded].join("\n");
    const known = home === undefined ? this.#eligible.get(kind) : undefined;
    if (known) return known;
    const machines = bundle.flatMap(({ vertex }) => machineRequirements(vertex) ?? []);
    const folders = bundle.flatMap(({ vertex }) => folderRequirements(vertex));
    const packages = bundle.flatMap(({ vertex }) => needs.get(vertex.id)?.packages ?? []);
    const capabilities = bundle.flatMap(({ vertex }) => needs.get(vertex.id)?.capabilities ?? []);
    const overlay = this.#overlayOf(templates);
    const exclusions = [
      ...(policies.exclusions ?? []).filter((network) =>
        network.templates.some((each) => templates.includes(each))
      ),
      ...excluded.map((id) => ({ hosts: this.#input.excluded!.get(id)! })),
    ];
    const demand: HostDemand = {
      selectors: policies.placement.filter((selector) =>
        selector.templates.some((each) => templates.includes(each))
      ),
      commands: [...new Set(bundle.flatMap(({ vertex }) => needs.get(vertex.id)?.commands ?? []))],
      requirements: [
        ...new Set(bundle.flatMap(({ vertex }) => needs.get(vertex.id)?.requirements ?? [])),
      ],
      ...(machines.length > 0 && { machines }),
      ...(folders.length > 0 && { folders }),
      ...(packages.length > 0 && { packages }),
      ...(capabilities.length > 0 && { capabilities }),
      ...(overlay !== undefined && { overlay }),
      ...(exclusions.length > 0 && { exclusions }),
      ...(bound.length > 0 && { dataOn: bound }),
    };
    if (home !== undefined) {
      const isThere = bundle.some(({ id }) => this.#input.current.has(id));
      const outlastsDrain = home.host.usedLocally?.some((node) => templates.includes(node));
      const inUse = isThere ? this.#hostsInUse : new Set<string>();
      return new EligibleHosts({ ...demand, outlastsDrain }, [home], inUse);
    }
    const same = [...this.#eligible.values()].find((each) => isSameDemand(each.demand, demand));
    const eligible = same ??
      new EligibleHosts(
        demand,
        this.#hostStates,
        this.#hostsInUse,
        (each) => this.#weightsFor(each),
      );
    this.#eligible.set(kind, eligible);
    return eligible;
  }

  /** Weighs the hosts of a policy's own instances. A host counts most if data or a requested move binds an instance to it. */
  #weightsFor({ templates }: SelectorPolicy): ReadonlyMap<string, number> {
    const { current, dataOn, instances } = this.#input;
    const weights = new Map<string, number>();
    for (const { id } of instances.filter(({ vertex }) => templates.includes(vertex.name))) {
      const bound = dataOn?.get(id);
      const host = bound?.[0] ?? current.get(id)?.host;
      if (host !== undefined) weights.set(host, Math.max(weights.get(host) ?? 0, bound ? 2 : 1));
    }
    return weights;
  }
}

function kindOf(bundle: readonly WantedInstance[]): string {
  if (bundle.length === 1) return bundle[0].vertex.id;
  return [...new Set(bundle.map(({ vertex }) => vertex.id))].join("\n");
}

function sum(bundle: readonly WantedInstance[], resource: keyof Resources): number {
  return bundle.reduce((all, { vertex }) => all + requestsOf(vertex)[resource], 0);
}

function isSameDemand(a: HostDemand, b: HostDemand): boolean {
  return a.dataOn?.join("\n") === b.dataOn?.join("\n") &&
    a.commands.join("\n") === b.commands.join("\n") &&
    a.requirements?.join("\n") === b.requirements?.join("\n") &&
    a.overlay === b.overlay && a.machines === undefined && b.machines === undefined &&
    JSON.stringify(a.folders) === JSON.stringify(b.folders) &&
    JSON.stringify(a.packages) === JSON.stringify(b.packages) &&
    a.capabilities?.join("\n") === b.capabilities?.join("\n") &&
    a.exclusions === undefined && b.exclusions === undefined &&
    a.selectors.length === b.selectors.length &&
    a.selectors.every((each, index) => each === b.selectors[index]);
}

function push<T>(map: Map<string, T[]>, key: string, item: T): void {
  const items = map.get(key);
  if (items) items.push(item);
  else map.set(key, [item]);
}
