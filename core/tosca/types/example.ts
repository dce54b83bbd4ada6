import { hasErrors } from "../../base/mod.ts";
import { type Writable, writeYaml } from "../../yaml/mod.ts";
import { validate } from "../compile/run.ts";
import type { AnyType, DataType, NodeType, Property, Requirement } from "../resolve/model.ts";
import { memoryFiles } from "../resolve/source_files.ts";
import { allowsType } from "../resolve/valid_types.ts";
import { sampleProperties, sampleValue } from "./samples.ts";
import type { CatalogedType, TypeSources } from "./sources.ts";

/** The maximum depth to which an example adds target nodes for mandatory requirements. */
const depthMax = 8;

type Part = Record<string, Writable>;

/** Generates a minimal template that uses a type. Returns `undefined` if the generated template does not validate. */
export async function exampleOf(
  wanted: CatalogedType,
  all: readonly CatalogedType[],
  { profiles, cache }: TypeSources,
): Promise<string | undefined> {
  const template = new ExampleTemplate(all).write(wanted);
  const path = "example.yaml";
  const files = memoryFiles(new Map([[path, template]]));
  const { problems } = await validate({ files, entry: path, profiles, cache });
  return hasErrors(problems) ? undefined : template;
}

/** Builds an example template for a type, including the nodes that the type requires. */
class ExampleTemplate {
  readonly #all: readonly CatalogedType[];
  readonly #profiles = new Set<string>();
  readonly #nodes: Record<string, Part> = {};

  constructor(all: readonly CatalogedType[]) {
    this.#all = all;
  }

  write(wanted: CatalogedType): string {
    this.#profiles.add(wanted.profile);
    const { definitions = {}, service = {} } = this.#use(wanted);
    const nodes = Object.keys(this.#nodes).length > 0 ? { node_templates: this.#nodes } : {};
    const parts = { ...nodes, ...service };
    return writeYaml({
      tosca_definitions_version: "tosca_2_0",
      imports: [...this.#profiles].map((profile) => ({ profile })),
      ...definitions,
      ...(Object.keys(parts).length > 0 && { service_template: parts }),
    });
  }

  /** Returns the file-level and service-level sections that use the type. Node templates are collected in `#nodes`. */
  #use({ kind, type }: CatalogedType): { readonly definitions?: Part; readonly service?: Part } {
    const { name } = type;
    const define = (keyname: string, value: Writable) => ({
      definitions: { node_types: { Example: { [keyname]: value } } },
    });
    switch (kind) {
      case "node":
        this.#add(type as NodeType, 0);
        return {};
      case "policy":
      case "group": {
        const admitted = type.section === "policy_types" ? type.targets : undefined;
        const members = "members" in type ? type.members : admitted;
        const target = this.#all.find((each): each is CatalogedType & { readonly type: NodeType } =>
          each.type.section === "node_types" && allowsType(members, each.type)
        );
        const given = {
          type: name,
          [kind === "policy" ? "targets" : "members"]: target ? [this.#add(target.type, 0)] : [],
          ...assigned("properties" in type ? type : undefined),
        };
        return {
          service: kind === "policy"
            ? { policies: [{ [nameFor(name)]: given }] }
            : { groups: { [nameFor(name)]: given } },
        };
      }
      case "data": {
        const value = sampleValue((type as DataType).schema);
        return define("properties", { example: { type: name, default: value } });
      }
      case "capability":
        return define("capabilities", { example: { type: name } });
      case "relationship":
        return define("requirements", [{
          example: { capability: this.#capabilityFor(type), relationship: name },
        }]);
      case "interface":
        return define("interfaces", { example: { type: name } });
      case "artifact":
        return define("artifacts", { example: { type: name, file: "example" } });
    }
  }

  /** Adds a node template and the targets of its mandatory requirements. Returns the template's name. */
  #add(type: NodeType, depth: number): string {
    const base = nameFor(type.name);
    let name = base;
    for (let number = 2; name in this.#nodes; number++) name = `${base}-${number}`;
    const part: Part = this.#nodes[name] = { type: type.name };
    const profile = this.#all.find((each) => each.type === type)?.profile;
    if (profile !== undefined) this.#profiles.add(profile);
    const capabilities = [...type.capabilities.values()].flatMap((each) => {
      const given = assigned(each);
      return Object.keys(given).length > 0 ? [[each.name, given] as const] : [];
    });
    const requirements = [...type.requirements.values()].flatMap((each) =>
      Array.from({ length: Math.min(each.count.min, depthMax) }, () => {
        const target = depth < depthMax ? this.#targetOf(each) : undefined;
        return target ? [{ [each.name]: this.#add(target, depth + 1) }] : [];
      }).flat()
    );
    Object.assign(part, assigned(type), {
      ...(capabilities.length > 0 && { capabilities: Object.fromEntries(capabilities) }),
      ...(requirements.length > 0 && { requirements }),
    });
    return name;
  }

  /**
   * Returns a target type for a requirement: the required node type if it matches, or else the first type with the
   * required capability.
   */
  #targetOf({ node, capability }: Requirement): NodeType | undefined {
    const offers = (type: NodeType) =>
      capability === undefined ||
      [...type.capabilities.values()].some((each) => each.type?.derivesFrom(capability));
    const isFitting = (type: AnyType): type is NodeType =>
      type.section === "node_types" && (node === undefined || type.derivesFrom(node)) &&
      offers(type);
    if (node && isFitting(node)) return node;
    return this.#all.map(({ type }) => type).find(isFitting);
  }

  /** Returns the name of a capability type that is valid for a relationship type. */
  #capabilityFor(relationship: AnyType): string {
    const list = "validCapabilities" in relationship ? relationship.validCapabilities : undefined;
    const found = this.#all.find((each) =>
      each.type.section === "capability_types" && allowsType(list, each.type)
    );
    if (found) this.#profiles.add(found.profile);
    return found?.type.name ?? "Example";
  }
}

/** Returns a `properties` section with sample values for the required properties. */
function assigned(
  holder: { readonly properties: ReadonlyMap<string, Property> } | undefined,
): Part {
  const properties = holder ? sampleProperties(holder.properties.values()) : {};
  return Object.keys(properties).length > 0 ? { properties } : {};
}

/** Converts a type name to kebab case: `HealthCheck` becomes `health-check`. */
function nameFor(type: string): string {
  return type.replaceAll(/([a-z0-9])([A-Z])/g, "$1-$2").toLowerCase();
}
