/** Draws single random parts of a service: nodes, requirements, policies and properties. */
import type { SeededRandom } from "../../../core/sim/mod.ts";
import type { Case, Link, Node, NodeType, Policy, Properties, RelationshipType } from "./model.ts";
import { isRefusedProperty, refusedTypes } from "./confinement.ts";
import { carriesRequests } from "./queries.ts";
import {
  artifactTypes,
  composeProperties,
  nodeScripts,
  nodeValues,
  policyValues,
  relationshipScripts,
  relationshipValues,
  requiredProperties,
  type Values,
  valuesOf,
} from "./values.ts";

/** Properties that are valid only together. */
const companions: Readonly<Record<string, readonly string[]>> = {
  source: ["filesystem", "options"],
  across_hosts: ["subnet"],
  mount_options: ["files"],
  site_features: ["serves_sites"],
  retries: ["schedule"],
  retry_delay: ["schedule"],
  time_limit: ["schedule"],
  host_local: ["each_host"],
  tool: ["password"],
};

/** The probability of the properties that make most laws apply. */
const frequencies: Readonly<Record<string, number>> = {
  ...{ sites: 0.4, open_to: 0.3, elastic: 0.4, secret_values: 0.25, mode: 0.5 },
  ...{ install: 0.7, build: 0.7 },
  ...{
    site_features: 0.01,
    serves_sites: 0.02,
    retries: 0.02,
    retry_delay: 0.02,
    time_limit: 0.02,
  },
};

export class Draws {
  constructor(
    readonly random: SeededRandom,
    readonly format: Case["format"],
    readonly isConfined = false,
  ) {}

  /** Whether the format has a node type or a policy type. */
  has(type: string): boolean {
    if (this.isConfined && refusedTypes.includes(type)) return false;
    return this.format === "tosca" || type in composeProperties;
  }

  node(type: NodeType, id: string): Node {
    const { random } = this;
    const isScripted = !this.isConfined && (type === "Software" || type === "Process");
    const isProgram = type === "Process" || type === "Container";
    const adopted: Properties = random.chance(0.6)
      ? { unit: `law-own-${id}.service` }
      : { container: `law-own-${id}` };
    const properties = type === "Certificate" && random.chance(0.15)
      ? { for_sites: true }
      : this.#properties(
        type,
        nodeValues[type],
        id,
        isProgram ? 0.04 : type === "SourceFolder" ? 0.3 : 0.12,
        type === "Certificate" ? ["names"] : [],
      );
    return {
      type,
      properties: {
        ...properties,
        ...type === "Unit" && adopted,
        ...this.isConfined && this.#confinedProperties(type),
      },
      links: {},
      policies: {},
      ...(type === "Software" || isScripted && random.chance(0.4)) &&
        { scripts: random.pick(Object.keys(nodeScripts)) },
      ...isScripted && random.chance(0.3) && { hasWorkflow: true },
      ...isProgram && this.format === "tosca" && random.chance(0.25) &&
        { artifact: random.pick(artifactTypes) },
      ...isProgram && random.chance(0.5) && { isSlow: true },
      ...isProgram && random.chance(0.2) && { secretArgument: random.pick(["token-a", "token-b"]) },
      ...type === "Container" && random.chance(0.15) && { isBuilt: true },
      ...type === "Directory" &&
        (this.isConfined || this.format === "compose" || random.chance(0.5)) &&
        { isInOwnFolder: true },
    };
  }

  /** `isContained` means that the source is a container or a pod, and the target a port or a directory. */
  link(type: RelationshipType, to: string, isContained: boolean): Link {
    const { random } = this;
    const isCompose = this.format === "compose";
    const values = isContained && relationshipValues[type] || {};
    const properties = Object.fromEntries(
      Object.keys(values).filter((name) =>
        random.chance(name !== "inside" ? 0.1 : isCompose ? 1 : 0.7)
      )
        .map((name) => [name, random.pick(valuesOf(values, name, to))]),
    );
    const link: Link = { type, properties };
    const lookup = isCompose ? "name" : random.pick([undefined, "file", "name", "name"] as const);
    const mayScript = !isCompose && !this.isConfined &&
      /^(Dependency|Connections?|Trusted|TrustedConnections)$/.test(type);
    return {
      ...link,
      ...carriesRequests(link) && lookup && { lookup },
      ...mayScript && random.chance(0.3) &&
        { scripts: random.pick(Object.keys(relationshipScripts)) },
    };
  }

  policy(type: string, id: string, others: readonly string[]): Policy {
    const { random } = this;
    const frequency = type === "Replication" || type === "Update" ? 0.5 : 0.25;
    const hasPartner = type === "Colocation" || type === "Separation" && random.chance(0.7);
    return {
      properties: this.#properties(
        type,
        policyValues[type],
        id,
        frequency,
        requiredProperties[type] ?? [],
      ),
      ...hasPartner && { partner: random.pick(others) },
    };
  }

  /** Returns a value for a property, and for the properties that it needs. */
  property(values: Values, name: string, id: string): Properties {
    const chosen = [name, ...companions[name] ?? []].map((
      each,
    ) => [each, this.random.pick(valuesOf(values, each, id))]);
    return { ...Object.fromEntries(chosen), ...name === "source" && { content: "scratch" } };
  }

  propertyNames(type: string, values: Values): readonly string[] {
    const names = this.format === "compose" ? composeProperties[type] : Object.keys(values);
    return names.filter((name) => !this.isConfined || !isRefusedProperty(type, name));
  }

  /** A compose project gets its user namespaces from the conversion. */
  #confinedProperties(type: NodeType): Properties {
    const { random } = this;
    if (type === "Directory" && random.chance(0.6)) return { shared_volume: true };
    if (type !== "Container" || this.format === "compose") return {};
    return { [random.chance(0.6) ? "user_namespace" : "service_user"]: true };
  }

  #properties(
    type: string,
    values: Values,
    id: string,
    frequency: number,
    required: readonly string[],
  ): Properties {
    const names = this.propertyNames(type, values)
      .filter((name) =>
        required.includes(name) || this.random.chance(frequencies[name] ?? frequency)
      );
    return Object.assign({}, ...names.map((name) => this.property(values, name, id)));
  }
}
