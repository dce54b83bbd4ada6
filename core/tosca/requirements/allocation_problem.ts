import type { GraphCapability, GraphNode } from "../nodes/graph.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import { fitsInto, type FitVariable, type OptionList } from "../search/first_fit.ts";
import type { SearchOption, SearchProblem, SearchVariable } from "../search/problem.ts";
import { type Allocation, allocationsOf, remainingCapacity } from "./candidates.ts";
import { allocatesByNumber, isSameForAllTargets } from "./dependencies.ts";
import type { DemandMatches } from "./target_matcher.ts";
import { makeEdge } from "./relationships.ts";

/**
 * Encodes competing demands and target capacities as a numeric search problem.
 *
 * The number of options can reach nodes × targets. Equivalent demands therefore share one option list, which is
 * materialised only if a search needs it. The constructor throws `PendingError`, before changing the graph, if a
 * capacity is not known yet.
 */
export class AllocationProblem {
  readonly variables: readonly RelationshipVariable[];
  readonly #resources = new Resources();
  readonly #targets = new Map<readonly GraphCapability[], Targets>();
  readonly #lists = new Map<readonly GraphCapability[], Map<string, TargetList>>();

  constructor(readonly service: Instantiation, group: readonly DemandMatches[]) {
    this.variables = group.flatMap((ready, index) => this.#variablesOf(ready, index));
  }

  /** The remaining capacity of each resource. */
  get capacities(): readonly number[] {
    return this.#resources.capacities;
  }

  /** The problem in the format of `search`. */
  get problem(): SearchProblem {
    const { capacities, kinds } = this.#resources;
    return { variables: this.variables, capacities, kinds };
  }

  /** The number of options that a search would have to materialise. */
  get optionCount(): number {
    const lists = new Set(
      this.variables.map((each) => each.avoids === undefined ? each.list : each),
    );
    let count = 0;
    for (const { length } of lists) count += length;
    return count;
  }

  #variablesOf(ready: DemandMatches, group: number): RelationshipVariable[] {
    const { demand: { assignment, count }, sourceIndex } = ready;
    const make = (number: number) => {
      const list = this.#listFor(ready, number);
      return new RelationshipVariable(list, group, sourceIndex);
    };
    if (allocatesByNumber(this.service, assignment)) {
      return Array.from({ length: count }, (_, number) => make(number));
    }
    return Array(count).fill(make(0));
  }

  #listFor({ demand: { assignment, source }, fitting }: DemandMatches, number: number): TargetList {
    let targets = this.#targets.get(fitting);
    if (!targets) this.#targets.set(fitting, targets = new Targets(fitting, this.#resources));
    const index = (assignment.offset ?? 0) + number;
    const takingsAt = (capability: GraphCapability) =>
      allocationsOf(makeEdge(this.service, assignment, source, capability, index)) ?? [];
    if (!isSameForAllTargets(this.service, assignment)) {
      return new TargetList(targets, fitting.map(takingsAt));
    }
    const takings = targets.examples.map(takingsAt);
    const key = JSON.stringify(takings);
    let lists = this.#lists.get(fitting);
    if (!lists) this.#lists.set(fitting, lists = new Map());
    let list = lists.get(key);
    if (!list) lists.set(key, list = new TargetList(targets, takings, targets.definitions));
    return list;
  }
}

/** Numbers each pair of a capability and a property as a resource, and records its remaining capacity. */
class Resources {
  readonly capacities: number[] = [];
  /** For each resource, the number that identifies its property name. */
  readonly kinds: number[] = [];
  readonly #known = new Map<string, Map<GraphCapability, number>>();
  readonly #places = new Map<GraphNode, number>();

  placeOf(node: GraphNode): number {
    let place = this.#places.get(node);
    if (place === undefined) this.#places.set(node, place = this.#places.size);
    return place;
  }

  of(capability: GraphCapability, property: string): number {
    let known = this.#known.get(property);
    if (!known) this.#known.set(property, known = new Map());
    let resource = known.get(capability);
    if (resource === undefined) {
      known.set(capability, resource = this.capacities.length);
      this.capacities.push(remainingCapacity(capability, property));
      this.kinds.push([...this.#known.keys()].indexOf(property));
    }
    return resource;
  }
}

/** The numeric encoding of one list of candidate targets. */
class Targets {
  readonly places: readonly number[];
  /** For each target, the number that identifies its capability definition. */
  readonly definitions: readonly number[];
  /**
   * One representative target per capability definition, because the definition determines how allocation values are
   * parsed.
   */
  readonly examples: readonly GraphCapability[];
  readonly #resources: Resources;
  readonly #byProperty = new Map<string, readonly number[]>();

  constructor(readonly capabilities: readonly GraphCapability[], resources: Resources) {
    this.#resources = resources;
    this.places = capabilities.map(({ node }) => resources.placeOf(node));
    const examples: GraphCapability[] = [];
    const known = new Map<unknown, number>();
    this.definitions = capabilities.map((each) => {
      const definition = each.node.type.capabilities.get(each.name) ?? each;
      let number = known.get(definition);
      if (number === undefined) {
        known.set(definition, number = examples.length);
        examples.push(each);
      }
      return number;
    });
    this.examples = examples;
  }

  /** Returns, for each target, the resource number of a capability property. */
  resourcesOf(property: string): readonly number[] {
    let resources = this.#byProperty.get(property);
    if (!resources) {
      resources = this.capabilities.map((each) => this.#resources.of(each, property));
      this.#byProperty.set(property, resources);
    }
    return resources;
  }
}

/** A list of candidate targets with the amounts that a relationship would allocate from each. */
class TargetList implements OptionList {
  readonly #takings: readonly (readonly { resources: readonly number[]; amount: number }[])[];
  #written: readonly SearchOption[] | undefined;

  constructor(
    readonly targets: Targets,
    /** The allocations per target, or per capability definition if `definitions` is given. */
    takings: readonly (readonly Allocation[])[],
    readonly definitions?: readonly number[],
  ) {
    this.#takings = takings.map((each) =>
      each.map(({ property, amount }) => ({ resources: targets.resourcesOf(property), amount }))
    );
  }

  get length(): number {
    return this.targets.places.length;
  }

  placeAt(at: number): number {
    return this.targets.places[at];
  }

  fitsAt(at: number, left: readonly number[]): boolean {
    for (const { resources, amount } of this.#takingsAt(at)) {
      if (!fitsInto(amount, left[resources[at]])) return false;
    }
    return true;
  }

  takeAt(at: number, left: number[]): void {
    for (const { resources, amount } of this.#takingsAt(at)) left[resources[at]] -= amount;
  }

  /** All options, materialised on first access. */
  get written(): readonly SearchOption[] {
    return this.#written ??= this.targets.places.map((place, at) => ({
      place,
      takes: this.#takingsAt(at).map(({ resources, amount }) => ({
        resource: resources[at],
        amount,
      })),
    }));
  }

  #takingsAt(at: number) {
    return this.#takings[this.definitions ? this.definitions[at] : at];
  }
}

/** A search variable that represents one requested relationship. */
class RelationshipVariable implements FitVariable, SearchVariable {
  /** The place number of the source node, which cannot be its own target. */
  readonly avoids: number | undefined;
  #options: readonly SearchOption[] | undefined;

  constructor(readonly list: TargetList, readonly group: number, readonly sourceIndex: number) {
    this.avoids = sourceIndex < 0 ? undefined : list.placeAt(sourceIndex);
  }

  get length(): number {
    return this.list.length;
  }

  /** The variable's options, excluding the source node. */
  get options(): readonly SearchOption[] {
    const { list, sourceIndex } = this;
    return this.#options ??= sourceIndex < 0
      ? list.written
      : list.written.toSpliced(sourceIndex, 1);
  }

  /** Converts an option index to an index in the target list, which may include the source node. */
  targetOf(option: number): number {
    return this.sourceIndex >= 0 && option >= this.sourceIndex ? option + 1 : option;
  }
}
