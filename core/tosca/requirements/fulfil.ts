import type { Demand } from "../nodes/demand.ts";
import type { GraphCapability } from "../nodes/graph.ts";
import { PendingError } from "../nodes/graph_access.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import type { Template } from "../resolve/templates.ts";
import { checkAllocations } from "./check_allocations.ts";
import { connectInOrder, reportBudget, solveBySearch } from "./competition.ts";
import { readsAllocations } from "./dependencies.ts";
import { type DemandMatches, TargetMatcher, withoutSource } from "./target_matcher.ts";
import { fulfilFixed, reportFixed } from "./fixed_targets.ts";
import { fulfilSequentially } from "./sequential.ts";
import { makeDemands } from "./make_demands.ts";
import { connect } from "./relationships.ts";
import { warnOfUncertain } from "./uncertain_targets.ts";
import { type Postponed, reportCycle, reportUnfulfilled } from "./unfulfilled.ts";

/**
 * Fulfils all demands (TOSCA 2.0, sections 4.2.2 and 8.5) and reports the unfulfilled ones. The order is:
 *
 * 1. Demands that name a single node.
 * 2. Other mandatory demands, using search if they compete for capacity.
 * 3. Optional demands.
 *
 * Selectable node templates are resolved as soon as their node filters can be evaluated.
 */
export function fulfil(
  service: Instantiation,
  demands: readonly Demand[],
  selecting: readonly Template[],
): void {
  new Fulfilment(service, demands, selecting).run();
  checkAllocations(service);
  warnOfUncertain(service);
}

class Fulfilment {
  readonly #service: Instantiation;
  #selecting: readonly Template[];
  #open: Demand[] = [];
  /**
   * Demands whose filters read other demands' allocations. They are fulfilled last, so that they see the true remaining
   * capacity.
   */
  #sequential: Demand[] = [];
  #optional: Demand[] = [];

  constructor(
    service: Instantiation,
    demands: readonly Demand[],
    selecting: readonly Template[],
  ) {
    this.#service = service;
    this.#selecting = selecting;
    this.#add(demands);
  }

  run(): void {
    this.#settle();
    while (this.#optional.length > 0) {
      if (this.#connectOptional()) continue;
      this.#take(this.#optional[0]);
      this.#settle();
    }
  }

  /** Connects the leading run of simple optional demands in one batch. Returns whether any demand was processed. */
  #connectOptional(): boolean {
    const targets = new TargetMatcher(this.#service);
    const ready: DemandMatches[] = [];
    for (const demand of this.#optional) {
      const { assignment, count } = demand;
      if (count !== 1 || assignment.target || readsAllocations(assignment)) break;
      const found = unlessPending(() => targets.of(demand), { demand }, []);
      if (!found) break;
      ready.push(found);
    }
    if (ready.length === 0) return false;
    const isDone = unlessPending(
      () => {
        connectInOrder(this.#service, ready);
        return true;
      },
      {},
      [],
    );
    if (isDone) this.#optional = this.#optional.slice(ready.length);
    return isDone ?? false;
  }

  #add(demands: readonly Demand[]): void {
    for (const each of demands) {
      const { assignment } = each;
      if (assignment.isOptional) this.#optional.push(each);
      else if (readsAllocations(assignment) && !assignment.target) this.#sequential.push(each);
      else this.#open.push(each);
    }
  }

  /** Moves an optional demand to the active queues. */
  #take(demand: Demand): void {
    this.#optional = this.#optional.filter((each) => each !== demand);
    const { assignment } = demand;
    if (readsAllocations(assignment) && !assignment.target) this.#sequential.push(demand);
    else this.#open.push(demand);
  }

  /** Processes the queues until they are empty, retrying postponed demands after each round. */
  #settle(): void {
    while (this.#open.length + this.#sequential.length + this.#selecting.length > 0) {
      const waiting: Postponed[] = [];
      const before = this.#open.length + this.#selecting.length;
      this.#select(waiting);
      const chosen: Demand[] = [];
      for (const demand of this.#open) {
        if (!this.#fulfilNamed(demand, waiting)) chosen.push(demand);
      }
      this.#choose(chosen, waiting);
      this.#open = waiting.flatMap(({ demand }) => demand ?? []);
      this.#selecting = waiting.flatMap(({ template }) => template ?? []);
      if (this.#open.length + this.#selecting.length < before) continue;
      if (this.#sequential.length > 0) {
        solveSequentially(this.#service, this.#sequential);
        this.#sequential = [];
      } else if (!this.#takeAwaited(waiting)) this.#giveUp(waiting);
    }
  }

  #select(waiting: Postponed[]): void {
    for (const template of this.#selecting) {
      const demands = unlessPending(
        () => {
          this.#service.select(template);
          return makeDemands(this.#service, template);
        },
        { template },
        waiting,
      );
      if (demands) this.#add(demands);
    }
  }

  /** Connects a demand that names a single node. Returns `true` if the demand was handled or postponed. */
  #fulfilNamed(demand: Demand, waiting: Postponed[]): boolean {
    if (!demand.assignment.target) return false;
    return unlessPending(() => fulfilFixed(this.#service, demand), { demand }, waiting) ?? true;
  }

  /** Chooses targets for the demands that can be evaluated, and postpones the rest. */
  #choose(demands: readonly Demand[], waiting: Postponed[]): void {
    const targets = new TargetMatcher(this.#service);
    const ready: DemandMatches[] = [];
    for (const demand of demands) {
      const found = unlessPending(() => targets.of(demand), { demand }, waiting);
      if (found) ready.push(found);
    }
    for (const each of components(ready)) solve(this.#service, each, waiting);
  }

  /** Activates the optional demands that postponed demands depend on. Other optional demands are fulfilled last. */
  #takeAwaited(waiting: readonly Postponed[]): boolean {
    const awaited = this.#optional.filter(({ source, assignment }) =>
      waiting.some(({ pending }) =>
        pending.node === source && pending.requirement === assignment.requirement.name
      )
    );
    for (const each of awaited) this.#take(each);
    return awaited.length > 0;
  }

  #giveUp(waiting: readonly Postponed[]): void {
    reportCycle(this.#service, waiting);
    for (const { demand, template } of waiting) {
      if (demand) this.#service.settle(demand);
      else this.#service.abandonSelection(template!);
    }
    this.#open = [];
    this.#selecting = [];
  }
}

/** Returns the result of `run`. If `run` throws `PendingError`, adds the item to `waiting` and returns `undefined`. */
function unlessPending<T>(
  run: () => T,
  what: Omit<Postponed, "pending">,
  waiting: Postponed[],
): T | undefined {
  try {
    return run();
  } catch (error) {
    if (!(error instanceof PendingError)) throw error;
    waiting.push({ ...what, pending: error });
  }
}

/**
 * Partitions demands into independent groups (union-find over shared targets), so that each group is solved separately.
 */
function components(ready: readonly DemandMatches[]): DemandMatches[][] {
  const parent = ready.map((_, index) => index);
  const find = (index: number): number => {
    while (parent[index] !== index) index = parent[index] = parent[parent[index]];
    return index;
  };
  const owners = new Map<GraphCapability, number>();
  const lists = new Map<readonly GraphCapability[], number>();
  for (const [index, { demand, fitting }] of ready.entries()) {
    if (!demand.assignment.written?.allocation) continue;
    const alike = lists.get(fitting);
    if (alike !== undefined) {
      parent[find(index)] = find(alike);
      continue;
    }
    lists.set(fitting, index);
    for (const capability of fitting) {
      const known = owners.get(capability);
      if (known === undefined) owners.set(capability, index);
      else parent[find(index)] = find(known);
    }
  }
  const groups = new Map<number, DemandMatches[]>();
  for (const [index, each] of ready.entries()) {
    const root = find(index);
    const known = groups.get(root);
    if (known) known.push(each);
    else groups.set(root, [each]);
  }
  return [...groups.values()];
}

/** Connects a group of competing demands. Postpones the group if a capacity is not known yet. */
function solve(
  service: Instantiation,
  group: readonly DemandMatches[],
  waiting: Postponed[],
): void {
  const rest: DemandMatches[] = [];
  for (const each of group) {
    const { demand, fitting, sourceIndex } = each;
    if (fitting.length - (sourceIndex < 0 ? 0 : 1) >= demand.count) {
      rest.push(each);
      continue;
    }
    connectFirstMatches(service, each);
    const { target, isOptional } = demand.assignment;
    const lacking = withoutSource(each);
    if (!target) reportUnfulfilled(service, lacking);
    else if (!isOptional) reportFixed(service, demand, lacking.rejections, lacking.fitting.length);
  }
  if (rest.length === 0) return;
  if (rest.length === 1 && !rest[0].demand.assignment.written?.allocation) {
    return connectFirstMatches(service, rest[0]);
  }
  try {
    solveBySearch(service, rest);
  } catch (error) {
    if (!(error instanceof PendingError)) throw error;
    for (const { demand } of rest) waiting.push({ demand, pending: error });
  }
}

function solveSequentially(service: Instantiation, demands: readonly Demand[]): void {
  const result = fulfilSequentially(service, demands);
  for (const demand of demands) service.settle(demand);
  if (result.isSolved) return;
  const { demand, rejections } = result;
  if (result.isSpent) return reportBudget(service, demands);
  reportUnfulfilled(service, { demand, fitting: [], sourceIndex: -1, rejections });
}

function connectFirstMatches(service: Instantiation, ready: DemandMatches): void {
  const { assignment, source, count } = ready.demand;
  for (const each of withoutSource(ready).fitting.slice(0, count)) {
    connect(service, assignment, source, each);
  }
  service.settle(ready.demand);
}
