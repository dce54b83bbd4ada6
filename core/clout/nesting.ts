import { innerPrefixOf } from "./flatten.ts";
import type { Activity, Clout, Vertex, Workflow } from "./model.ts";
import type { ValueMap } from "./value.ts";

/**
 * Recovers the levels of a flattened graph from its names, so that workflows and triggers see the nodes as their own template
 * does. A level is identified by its prefix, such as `store.`. The prefix of the outermost template is empty.
 */
export class Nesting {
  /** The substituted nodes, by the prefix of their inner names. */
  readonly #substituted: ReadonlyMap<string, Vertex>;

  constructor(readonly clout: Clout) {
    const nodes = [...clout.vertexes.values()].filter(({ substitution }) => substitution);
    this.#substituted = new Map(nodes.map((each) => [innerPrefixOf(each), each]));
  }

  /** Returns the prefix of the template that defines a node, a policy or a workflow. Names may contain dots of their own. */
  prefixOf(name: string): string {
    for (let at = name.lastIndexOf("."); at > 0; at = name.lastIndexOf(".", at - 1)) {
      if (this.#substituted.has(name.slice(0, at + 1))) return name.slice(0, at + 1);
    }
    return "";
  }

  /** Returns the inputs of a template. Graphs of older versions have only the inputs of the outermost template. */
  inputsOf(prefix: string): ValueMap {
    return this.#substituted.get(prefix)?.substitution?.inputs ?? this.clout.service.inputs;
  }

  /** Returns the nodes that a template names as targets. `flatten` has replaced some substituted targets by their inner nodes. */
  targets(names: readonly string[], prefix: string): Vertex[] {
    const groups = this.clout.service.groups.filter(({ name }) => names.includes(name));
    const all = new Set([...names, ...groups.flatMap(({ members }) => members)]);
    const named = [...this.clout.vertexes.values()].filter(({ name }) => all.has(name));
    return [...new Set(named.map((each) => this.#enclosing(each, prefix)))];
  }

  /**
   * Returns the name by which the template with `prefix` knows a node: the node's own name, or the name of the substituted node that
   * contains it. Returns `undefined` for a node of an enclosing template.
   */
  localName(name: string, prefix: string): string | undefined {
    const own = this.prefixOf(name);
    if (own === prefix) return name.slice(prefix.length);
    return own.startsWith(prefix)
      ? this.localName(this.#substituted.get(own)!.name, prefix)
      : undefined;
  }

  #enclosing(vertex: Vertex, prefix: string): Vertex {
    const own = this.prefixOf(vertex.name);
    return own.length > prefix.length
      ? this.#enclosing(this.#substituted.get(own)!, prefix)
      : vertex;
  }

  /** Returns the nodes of the template that substitutes for a node. */
  children(vertex: Vertex): Vertex[] {
    const prefix = innerPrefixOf(vertex);
    return [...this.clout.vertexes.values()].filter(({ name }) => this.prefixOf(name) === prefix);
  }

  /** Returns the nodes that implement a node: the node itself, or the inner nodes at any depth. */
  implementation(vertex: Vertex): Vertex[] {
    return vertex.substitution
      ? this.children(vertex).flatMap((each) => this.implementation(each))
      : [vertex];
  }

  workflow(name: string): Workflow | undefined {
    return this.clout.service.workflows?.find((each) => each.name === name);
  }

  /** Returns the workflow of a node's substituting template that an activity runs: by its name, or by an interface mapping. */
  innerWorkflow(
    vertex: Vertex,
    { kind, name }: Pick<Activity, "kind" | "name">,
  ): Workflow | undefined {
    if (vertex.substitution === undefined) return undefined;
    const inner = kind === "call_operation"
      ? vertex.substitution.operations?.get(name)
      : kind === "delegate"
      ? name
      : undefined;
    return inner === undefined ? undefined : this.workflow(innerPrefixOf(vertex) + inner);
  }

  /** Returns the workflow that a `delegate` runs for targets without an inner workflow. */
  delegatedWorkflow(name: string, prefix: string): Workflow | undefined {
    return this.workflow(prefix + name) ?? this.workflow(name);
  }
}
