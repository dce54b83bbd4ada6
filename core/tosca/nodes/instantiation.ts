import type { YamlNode } from "../../yaml/mod.ts";
import { conform } from "../functions/conform.ts";
import type { Datum } from "../functions/datum.ts";
import { evaluate } from "../functions/evaluate.ts";
import type { Scope } from "../functions/scope.ts";
import { parseExpression } from "../read/expression.ts";
import type { Model, Parameter, ToscaFile } from "../resolve/model.ts";
import type { RelationshipTemplate, ServiceParts, Template } from "../resolve/templates.ts";
import type { InstantiationOptions, NodeContext } from "./context.ts";
import type { Assignment, Demand } from "./demand.ts";
import { type GraphEdge, type GraphNode, sortByAssignment } from "./graph.ts";
import { CountCycleError, GraphReader, PendingError } from "./graph_access.ts";
import { checkInputs } from "./inputs.ts";
import type { LazyValue } from "./lazy_value.ts";
import { withoutOmittedInputs } from "./omitted_inputs.ts";
import { makeNodes, reportCountCycle } from "./make_nodes.ts";
import { mappedRequirements, type OuterTargets } from "./mapped_requirements.ts";
import { NodeIndex } from "./node_index.ts";
import { selectNodes } from "./select_nodes.ts";

/**
 * The state of building a representation graph from a service template: nodes, then relationships, then values (TOSCA
 * 2.0, section 4.2).
 */
export class Instantiation implements NodeContext {
  readonly inputs = new Map<string, LazyValue | undefined>();
  readonly omittedInputs = new Set<string>();
  outerTargets: OuterTargets | undefined;
  usesInitialAttributes = false;
  allowsPartialGraph = false;
  openDemands = 0;
  /** Whether the demands of all created nodes have been collected. */
  areDemandsCollected = false;
  /** Explicit targets whose node filters must be re-evaluated after all requirements are fulfilled. */
  readonly rechecks: { demand: Demand; node: GraphNode }[] = [];
  nodeCount = 0;
  readonly #nodes = new Map<string, readonly GraphNode[] | "unmade" | "busy" | "unselected">();
  #index: NodeIndex | undefined;

  constructor(readonly parts: ServiceParts, readonly options: InstantiationOptions) {}

  get model(): Model {
    return this.parts.model;
  }

  get templates(): ReadonlyMap<string, Template> {
    return this.parts.templates;
  }

  get relationshipTemplates(): ReadonlyMap<string, RelationshipTemplate> {
    return this.parts.relationshipTemplates;
  }

  get parameters(): ReadonlyMap<string, Parameter> {
    return this.parts.parameters;
  }

  get isLenient(): boolean {
    return this.options.isLenient;
  }

  /**
   * Creates the nodes of all templates except selectable templates, then distributes the substituted node's targets.
   */
  makeAllNodes(): void {
    checkInputs(this);
    for (const { name, type, directives } of this.templates.values()) {
      if (type) this.#nodes.set(name, directives[0] === "select" ? "unselected" : "unmade");
    }
    for (const name of this.#nodes.keys()) this.#make(name);
    const { substitutedNode } = this.options;
    this.outerTargets = substitutedNode && mappedRequirements(
      this.parts,
      substitutedNode,
      (name) => this.isUnselected(name) ? 1 : this.existingNodesOf(name).length,
    );
  }

  // --- nodes

  /** Creates a template's nodes on first use, because a count may refer to a node template that is defined later. */
  #make(name: string): void {
    const state = this.#nodes.get(name);
    if (state === "busy") {
      reportCountCycle(this, name);
      throw new CountCycleError(name);
    }
    if (state !== "unmade") return;
    this.#nodes.set(name, "busy");
    try {
      this.#nodes.set(name, makeNodes(this, this.templates.get(name)!));
    } catch (error) {
      if (!(error instanceof CountCycleError)) throw error;
      this.#nodes.set(name, []);
      if (error.template !== name) throw error;
    }
  }

  /**
   * Resolves a template with the `select` directive to nodes. Throws `PendingError` if its filter cannot be evaluated
   * yet.
   */
  select(template: Template): void {
    this.#nodes.set(template.name, selectNodes(this, template));
    this.#index = undefined;
  }

  /** Marks a selectable template as having no nodes, after the failure was reported. */
  abandonSelection(template: Template): void {
    this.#nodes.set(template.name, []);
  }

  /** Whether a template has the `select` directive and its node is not selected yet. */
  isUnselected(template: string): boolean {
    return this.#nodes.get(template) === "unselected";
  }

  nodesOf(template: string): readonly GraphNode[] | undefined {
    if (!this.#nodes.has(template)) return undefined;
    this.#make(template);
    if (this.isUnselected(template)) throw new PendingError(`the node that "${template}" selects`);
    return this.existingNodesOf(template);
  }

  /** Returns the nodes of a template that already exist, without creating any. */
  existingNodesOf(template: string): readonly GraphNode[] {
    const nodes = this.#nodes.get(template);
    return typeof nodes === "object" ? nodes : [];
  }

  *allNodes(): Iterable<GraphNode> {
    for (const name of this.#nodes.keys()) {
      const template = this.templates.get(name);
      for (const node of this.existingNodesOf(name)) if (node.template === template) yield node;
    }
  }

  /** Returns the nodes whose types match an assignment, ordered by template and then by index. */
  candidatesFor({ targetType, capabilityType }: Assignment): readonly GraphNode[] {
    const key = targetType ?? capabilityType;
    if (!key) return [...this.allNodes()];
    this.#index ??= new NodeIndex(this.allNodes());
    return this.#index.of(key);
  }

  // --- values

  scopeOf(
    self: GraphNode | GraphEdge | undefined,
    toscaFile: ToscaFile = this.parts.toscaFile,
    indexes: { node?: number; relationship?: number } = {},
  ): Scope {
    const { model, functions } = this.parts;
    return { model, toscaFile, functions, graph: new GraphReader(this, self, indexes) };
  }

  evaluating<T>(run: () => T, usesFirst = true): T {
    const before = this.usesInitialAttributes;
    this.usesInitialAttributes = usesFirst;
    try {
      return run();
    } finally {
      this.usesInitialAttributes = before;
    }
  }

  /** Evaluates part of a requirement assignment, such as its count or target index, in the scope of the source node. */
  evaluateAt(node: YamlNode, source: GraphNode, requirement: string): Datum | undefined {
    const expression = parseExpression(node, this.model.report);
    if (!expression) return undefined;
    const relationship = source.edges.get(requirement)?.length ?? 0;
    return evaluate(expression, this.scopeOf(source, source.template.toscaFile, { relationship }));
  }

  /** Evaluates a service-level value, such as an output. */
  evaluateService(node: YamlNode, parameter: Parameter, label: string): Datum | undefined {
    const written = parseExpression(node, this.model.report);
    const expression = written && withoutOmittedInputs(written, this.omittedInputs);
    if (!expression) return undefined;
    const scope = this.scopeOf(undefined, this.parts.toscaFile);
    const value = evaluate(expression, scope, parameter.schema);
    return value && parameter.schema ? conform(value, parameter.schema, scope, label) : value;
  }

  // --- demands

  isPending(node: GraphNode, requirement: string): boolean {
    return !this.areDemandsCollected || (node.pending?.has(requirement) ?? false);
  }

  /** Marks a demand as settled: no more relationships will be created for it. */
  settle({ source, assignment }: Demand): void {
    this.openDemands--;
    const { pending } = source;
    const { name } = assignment.requirement;
    const left = (pending?.get(name) ?? 0) - 1;
    if (left > 0) return void pending!.set(name, left);
    sortByAssignment(source.edges.get(name));
    pending?.delete(name);
    if (pending?.size === 0) source.pending = undefined;
  }

  /** Whether a demand may stay unfulfilled here, because an outer or substituting service fulfils it. */
  isFulfilledExternally({ source, assignment }: Demand): boolean {
    return this.options.externallyFulfilled.has(
      `${source.template.name}/${assignment.requirement.name}`,
    ) ||
      this.isLenient && assignment.written === undefined &&
        source.template.directives.includes("substitute");
  }

  /** Schedules the node filter of an explicit target for re-evaluation after all relationships exist. */
  recheck(demand: Demand, node: GraphNode): void {
    this.rechecks.push({ demand, node });
  }
}
