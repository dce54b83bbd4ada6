/**
 * Adds the names that a template has written to a view. Substitution qualifies node names: `web` becomes `app.web`, and a
 * relationship to `app` targets `app.web`. Older versions offered only the qualified names, so these remain available.
 */
import { type Clout, Nesting } from "../clout/mod.ts";
import type { Replica, ReplicasByNode, View } from "./view.ts";

/** Returns the keys under which a value with a qualified name and a local name is listed. */
type KeyChoice = (qualified: string, local: string) => readonly string[];

export class LocalNames {
  readonly #nesting: Nesting;
  readonly #prefix: string;

  /**
   * @param vertex The id of the vertex whose template defines the names.
   * @param keysOf The default lists each value under both names.
   */
  constructor(
    clout: Clout,
    vertex: string,
    private readonly keysOf: KeyChoice = (qualified, local) => [qualified, local],
  ) {
    this.#nesting = new Nesting(clout);
    this.#prefix = this.#nesting.prefixOf(clout.vertexes.get(vertex)?.name ?? "");
  }

  view(view: View): View {
    const self = { ...view.self, ports: this.#ports(view.self.ports) };
    return { ...view, self, to: this.#replicas(view.to), all: this.#replicas(view.all) };
  }

  /** Renames the keys of values by node. `merge` combines the inner nodes of one substituted node. */
  nodes<T>(
    values: Readonly<Record<string, T>>,
    merge: (all: T[]) => T = ([first]) => first,
  ): Record<string, T> {
    return this.#rename(values, (name) => this.#nesting.localName(name, this.#prefix), merge);
  }

  #replicas(byNode: ReplicasByNode): ReplicasByNode {
    const withPorts = (each: Replica): Replica =>
      each.service === undefined ? { ...each, ports: this.#ports(each.ports) } : each;
    const entries = Object.entries(byNode).map(([node, all]) => [node, all.map(withPorts)]);
    return this.nodes<Replica[]>(Object.fromEntries(entries), (all) => all.flat());
  }

  /** A port has the name from its own template, also in the view of another template's node. */
  #ports(ports: Replica["ports"]): Replica["ports"] {
    const localName = (name: string): string => name.slice(this.#nesting.prefixOf(name).length);
    return this.#rename(ports, localName, ([first]) => first);
  }

  /** A local name hides a node of an enclosing template that has the same name. */
  #rename<T>(
    values: Readonly<Record<string, T>>,
    localName: (name: string) => string | undefined,
    merge: (all: T[]) => T,
  ): Record<string, T> {
    const entries = Object.entries(values);
    const renamed = entries.flatMap(([name, value]) => {
      const local = localName(name) ?? name;
      return local === name ? [] : this.keysOf(name, local).map((key) => ({ key, value }));
    });
    return Object.fromEntries([
      ...entries.filter(([name]) => (localName(name) ?? name) === name),
      ...[...Map.groupBy(renamed, ({ key }) => key)]
        .map(([key, all]) => [key, merge(all.map(({ value }) => value))]),
    ]);
  }
}
