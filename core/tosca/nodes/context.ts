import type { Value } from "../../clout/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import type { Scope } from "../functions/scope.ts";
import type { Model, Parameter, ToscaFile } from "../resolve/model.ts";
import type { ServiceParts, Template } from "../resolve/templates.ts";
import type { GraphEdge, GraphNode } from "./graph.ts";
import type { LazyValue } from "./lazy_value.ts";
import type { OuterTargets } from "./mapped_requirements.ts";

export interface InstantiationOptions {
  /** The input values. A `LazyValue` belongs to the outer service and is evaluated in that service's scope. */
  readonly inputs: ReadonlyMap<string, Value | LazyValue>;
  /** The YAML nodes of the input values, if they come from a file. */
  readonly inputNodes?: ReadonlyMap<string, YamlNode>;
  /**
   * Whether inputs, external nodes and substituting templates may be missing, as during validation. Checks that depend
   * on them are skipped.
   */
  readonly isLenient: boolean;
  /** The requirements that the outer service fulfils, as `template/requirement`. */
  readonly externallyFulfilled: ReadonlySet<string>;
  /** For a substituting service, the substituted node. `prefix` is that node's id and a dot. */
  readonly substitutedNode?: GraphNode;
  readonly prefix?: string;
}

/** The part of an `Instantiation` that node creation and value evaluation use. The dependency goes both ways, because evaluating a value can create nodes. */
export interface NodeContext {
  readonly inputs: Map<string, LazyValue | undefined>;
  /** Optional inputs that were not given and have no default. */
  readonly omittedInputs: Set<string>;
  /** For a substituting service, the targets supplied by the substituted node. Set after the nodes are created. */
  outerTargets: OuterTargets | undefined;
  /**
   * Whether attributes evaluate to their initial values. This mode is used for node filters, which run before
   * deployment.
   */
  usesInitialAttributes: boolean;
  /** Whether paths may read a capability's incoming relationships while requirements are still being fulfilled. */
  allowsPartialGraph: boolean;
  /** The number of unsettled demands. */
  openDemands: number;
  /** The total number of nodes created so far. */
  nodeCount: number;
  readonly parts: ServiceParts;
  readonly options: InstantiationOptions;
  readonly model: Model;
  readonly templates: ReadonlyMap<string, Template>;
  readonly parameters: ReadonlyMap<string, Parameter>;
  readonly isLenient: boolean;
  /**
   * Returns a template's nodes, or `undefined` for an unknown template. Throws `PendingError` if selection is still
   * pending.
   */
  nodesOf(template: string): readonly GraphNode[] | undefined;
  /** Yields all nodes by template and then by index. A selected node is yielded only under its own template. */
  allNodes(): Iterable<GraphNode>;
  /** Returns the evaluation scope for a node, a relationship, or the service if `self` is `undefined`. */
  scopeOf(
    self: GraphNode | GraphEdge | undefined,
    toscaFile?: ToscaFile,
    indexes?: { node?: number; relationship?: number },
  ): Scope;
  /** Runs `run` with attributes evaluating to their initial values, or to deferred calls if `usesFirst` is false. */
  evaluating<T>(run: () => T, usesFirst?: boolean): T;
  /** Whether a node's requirement still has unsettled demands. */
  isPending(node: GraphNode, requirement: string): boolean;
}
