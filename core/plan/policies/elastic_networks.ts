/**
 * Elastic networks: container networks that start on one host and extend to other hosts when their members need them.
 *
 * An instance of the network can join an overlay only if it has a subnet claim. Without the claim, the instance is a
 * plain podman network, and all members share its host.
 */
import { formatServiceRef, message, type Problem, problem, theTemplate } from "../../base/mod.ts";
import type { Clout, Vertex } from "../../clout/mod.ts";
import type { Claim, Instance } from "../instances/instance.ts";
import type { HostFollower } from "../instances/instantiate.ts";
import { whyNotSelected } from "../placement/eligibility.ts";
import { overlayObstacles } from "../placement/inventory.ts";
import { chooseSubnet, divisibleLengthMax, isDivisible, overlaps } from "../placement/subnets.ts";
import type { CurrentService } from "../service/current_service.ts";
import type { ServicePlanInput } from "../service/service_plan.ts";
import type { PlacementPolicies, Tie } from "./placement_policies.ts";

/** The kind and name of the claim with which an instance of an elastic network reserves the network's subnet. */
export const subnetClaim = "subnet";

/** Whether a node is an elastic network. `across_hosts` takes precedence. */
export function isElastic(vertex: Vertex): boolean {
  return vertex.metadata.get("khutulun.hosts") === "one" &&
    vertex.properties.get("elastic") === true && vertex.properties.get("across_hosts") !== true;
}

/** Decides which elastic networks of a service may span hosts, and assigns their subnets. */
export class ElasticNetworks {
  readonly #clout: Clout;
  readonly #input: ServicePlanInput;
  readonly #current: CurrentService;
  /** The subnet of each network that can have an overlay, by vertex id. */
  readonly #subnets = new Map<string, string>();
  /** The reason why a network cannot have an overlay on any host, by vertex id. */
  readonly #obstacles = new Map<string, Tie>();

  constructor(clout: Clout, input: ServicePlanInput, current: CurrentService) {
    this.#clout = clout;
    this.#input = input;
    this.#current = current;
    for (const vertex of [...clout.vertexes.values()].filter(isElastic)) {
      const found = this.#findSubnet(vertex);
      if (typeof found === "string") this.#subnets.set(vertex.id, found);
      else this.#obstacles.set(vertex.id, found);
    }
  }

  /** Returns the claims of a host follower's instance on a host. */
  claimsOn(vertex: Vertex, host: string): Claim[] {
    const key = this.#subnets.get(vertex.id);
    if (key === undefined || this.#current.hosts.get(host)?.noOverlay) return [];
    if (this.#plainInstances(vertex).some((each) => each.host === host)) return [];
    return [{ kind: subnetClaim, key, name: subnetClaim }];
  }

  /** Returns the reason why an elastic network must stay on one host, or `undefined` if the network may span hosts. */
  whyOneHost({ vertex, users }: HostFollower, policies: PlacementPolicies): Tie | undefined {
    const members = users.map((id) => this.#clout.vertexes.get(id)!);
    return this.#obstacles.get(vertex.id) ?? this.#hostObstacle(members, policies) ??
      (this.#plainInstances(vertex).length > 0
        ? {
          why: "it was created as a single-host network, and podman cannot change a network",
          fix: message(
            `rename node "${vertex.name}" in `,
            theTemplate,
            ", so that a new network replaces it",
          ),
        }
        : this.#memberObstacle(members));
  }

  /** Returns the hosts that do not have a network yet and already use addresses of its subnet, each with the reason. */
  conflictingHosts({ id, name }: Vertex): ReadonlyMap<string, Tie> {
    const conflicts = new Map<string, Tie>();
    const subnet = this.#subnets.get(id);
    if (subnet === undefined) return conflicts;
    const { hosts, ref } = this.#input;
    const instances = [...this.#current.instances.values()].filter(({ vertex }) => vertex === id);
    const fix = `give network "${name}" another subnet, or free ${subnet}`;
    for (const { id: host, claims, routes = [] } of hosts) {
      if (instances.some((each) => each.host === host)) continue;
      const claim = claims.find(({ kind, key, namespace, service }) =>
        kind === subnetClaim && (namespace !== ref.namespace || service !== ref.service) &&
        overlaps(key, subnet)
      );
      // A host's routes may be outdated, so a route to the subnet itself may belong to this network's former bridge.
      // A route that all hosts have, such as a VPN's route, is no reason to prefer a host.
      const route = routes.find((each) =>
        each !== subnet && overlaps(each, subnet) &&
        hosts.some((other) => other.routes?.includes(each) === false)
      );
      const other = claim
        ? `subnet ${claim.key} of service "${formatServiceRef(claim)}"`
        : route && `the host's route to ${route}`;
      if (other === undefined) continue;
      conflicts.set(host, { why: `subnet ${subnet} of network "${name}" overlaps ${other}`, fix });
    }
    return conflicts;
  }

  /** Warns about each network that the plan extends from one host to several hosts. */
  warnings(planned: readonly Instance[]): Problem[] {
    const countIn = (instances: Iterable<Instance>, id: string) =>
      [...instances].filter(({ vertex }) => vertex === id).length;
    return [...this.#subnets.keys()]
      .filter((id) => countIn(planned, id) > 1 && countIn(this.#current.instances.values(), id) < 2)
      .map((id) =>
        problem("PLAN_NETWORK_SPANS", {
          severity: "warning",
          what: `Network "${id}" extends to ${countIn(planned, id)} hosts`,
          where: { subject: id },
          why: "Its traffic between hosts uses UDP port 4789, and is not encrypted",
          fix: "Allow that port between the cluster's hosts, and block it for all other machines",
        })
      );
  }

  /** Returns the template's subnet, or else the subnet that the network already has, or else an unused subnet. */
  #findSubnet(vertex: Vertex): string | Tie {
    const { before, hosts, isConfined, ref } = this.#input;
    const claimed = before?.instances.filter((each) => each.vertex === vertex.id)
      .flatMap(({ claims }) => claims).find(({ kind }) => kind === subnetClaim)?.key;
    if (isConfined && claimed === undefined) {
      return {
        why: "its namespace is confined",
        fix: "deploy the service in a namespace that is not confined",
      };
    }
    const given = vertex.properties.get("subnet");
    const fixed = [...this.#clout.vertexes.values()].find((each) =>
      each.edges.some(({ target }) => target === vertex.id) && hasArgument(each, /^--ip(=|$)/)
    );
    // A fixed address could collide with the addresses that are claimed for the other members.
    if (fixed !== undefined && (claimed === undefined || claimed !== (given ?? claimed))) {
      return {
        why: `"${fixed.name}" has a fixed IP address`,
        fix: `remove the address of "${fixed.name}", and let its clients use its name`,
      };
    }
    if (given !== undefined) {
      return typeof given === "string" && isDivisible(given) ? given : {
        why: `its subnet is not an IPv4 subnet from /8 to /${divisibleLengthMax}`,
        fix: `remove the subnet of "${vertex.name}", or choose a larger subnet`,
      };
    }
    return claimed ?? chooseSubnet(`${formatServiceRef(ref)}/${vertex.id}`, [
      ...this.#subnets.values(),
      ...[...this.#clout.vertexes.values()].map(({ properties }) => properties.get("subnet"))
        .filter((each) => typeof each === "string"),
      ...hosts.flatMap(({ claims, routes = [] }) => [
        ...routes,
        ...claims.filter(({ kind }) => kind === subnetClaim).map(({ key }) => key),
      ]),
    ]) ?? {
      why: "all subnets for elastic networks are in use",
      fix: `give "${vertex.name}" an unused subnet from /8 to /${divisibleLengthMax}`,
    };
  }

  /**
   * Returns the existing instances that stay plain podman networks. Replacing them would restart containers although
   * the template is unchanged, or would need a second podman network with the same subnet.
   */
  #plainInstances(vertex: Vertex): Instance[] {
    const earlier = this.#input.before?.clout.vertexes.get(vertex.id);
    const subnet = vertex.properties.get("subnet");
    if (earlier === undefined || earlier.properties.get("subnet") !== subnet) return [];
    if (!isElastic(earlier) && subnet === undefined) return [];
    return [...this.#current.instances.values()].filter((each) =>
      each.vertex === vertex.id && each.claims.length === 0
    );
  }

  /** Finds a member that runs on a host without overlay support, or that can run only on such hosts. */
  #hostObstacle(members: readonly Vertex[], { placement }: PlacementPolicies): Tie | undefined {
    const instances = [...this.#current.instances.values()];
    for (const { id, name } of members) {
      const selectors = placement.filter(({ templates }) => templates.includes(name));
      const allowed = this.#input.hosts.filter((host) =>
        selectors.every((each) => whyNotSelected(host, each) === undefined)
      );
      const used = new Set(instances.filter(({ vertex }) => vertex === id).map(({ host }) => host));
      const isForced = allowed.every(({ noOverlay }) => noOverlay);
      const host = allowed.find((each) => each.noOverlay && (isForced || used.has(each.id)));
      if (host === undefined) continue;
      const { why, fix } = overlayObstacles[host.noOverlay!];
      const hostName = this.#current.nameOf(host.id);
      return { why: `the agent of host "${hostName}" ${why}`, fix: message(fix, " on each host") };
    }
    return undefined;
  }

  /**
   * Finds a member that is also on a plain network. Its DNS queries may come from its address on that network, which
   * podman assigns, so they would not be answered with the members on other hosts.
   */
  #memberObstacle(members: readonly Vertex[]): Tie | undefined {
    for (const member of members) {
      const { edges, name } = member;
      if (hasArgument(member, /^--net(work)?(=|$)/)) {
        return {
          why: `"${name}" is also on a network that the service does not manage`,
          fix: `remove that network from "${name}"`,
        };
      }
      const plain = edges.flatMap(({ target }) => this.#clout.vertexes.get(target) ?? []).find((
        node,
      ) =>
        node.metadata.get("khutulun.hosts") === "one" &&
        node.properties.get("across_hosts") !== true &&
        (!this.#subnets.has(node.id) || this.#plainInstances(node).length > 0)
      );
      if (plain === undefined) continue;
      return {
        why: `"${name}" is also on the single-host network "${plain.name}"`,
        fix: this.#obstacles.get(plain.id)?.fix ??
          `replace "${plain.name}" with a network that has "elastic: true"`,
      };
    }
    return undefined;
  }
}

export function hasArgument({ properties }: Vertex, pattern: RegExp): boolean {
  const words = properties.get("podman_arguments");
  return Array.isArray(words) &&
    words.some((each) => typeof each === "string" && pattern.test(each));
}
