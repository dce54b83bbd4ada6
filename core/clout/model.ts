import type { SourcePosition } from "../base/mod.ts";
import type { Value, ValueMap } from "./value.ts";

/**
 * The graph that a TOSCA service template compiles to.
 *
 * Each node is one vertex (a template with `count: 3` produces three), with the values that are known at compile time.
 * Placement on hosts is not part of the Clout; `plan/` decides placement.
 */
export interface Clout {
  readonly service: ServiceInfo;
  /** The vertexes by id, ordered by node template and then by index. */
  readonly vertexes: ReadonlyMap<string, Vertex>;
}

/** The service-level parts of a Clout: everything except the vertexes. */
export interface ServiceInfo {
  readonly description?: string;
  readonly metadata: ValueMap;
  readonly inputs: ValueMap;
  /** Outputs may contain calls, which are re-evaluated when attributes change. */
  readonly outputs: ValueMap;
  readonly groups: readonly Group[];
  readonly policies: readonly Policy[];
  readonly workflows?: readonly Workflow[];
}

/** A TOSCA node. */
export interface Vertex {
  /** A stable id: the template name if `count` is 1 (`web`), otherwise the name with the index (`web[2]`). */
  readonly id: string;
  /** The node template's name. */
  readonly name: string;
  readonly index: number;
  /** The number of nodes created from the same node template. */
  readonly count: number;
  /** The node's type and its ancestors, nearest first, as `profile::Name` (`org.khutulun:1.0::Process`). */
  readonly types: readonly string[];
  /**
   * The merged metadata of the node's ancestor types, its type and its template. Later entries override earlier
   * entries.
   */
  readonly metadata: ValueMap;
  readonly properties: ValueMap;
  /**
   * Initial attribute values, either declared or mirrored from properties. Observed values are kept in shared storage.
   */
  readonly attributes: ValueMap;
  readonly own?: OwnValues;
  readonly capabilities: ReadonlyMap<string, Capability>;
  readonly artifacts: ReadonlyMap<string, Artifact>;
  readonly interfaces: ReadonlyMap<string, Interface>;
  /** Outgoing edges, ordered by the type's requirement definitions and then by the template's assignments. */
  readonly edges: readonly Edge[];
  readonly substitution?: Substitution;
  readonly source?: SourcePosition;
}

/**
 * User-defined values whose names collide with names that the profile added later. For example, a user's type may have
 * defined `cpu_limit` before the profile did. Storing such values separately prevents the orchestrator from giving them
 * the profile's meaning.
 */
export interface OwnValues {
  readonly properties: ValueMap;
  readonly attributes: ValueMap;
}

/** The substitution of a node: the node is implemented by the nodes of an inner service. */
export interface Substitution {
  /** The file of the substituting service template. */
  readonly template: string;
  /**
   * The inner service. Its vertex ids start with the substituted node's id and a dot (`machine.disk`), so ids are
   * unique in the whole graph. Its edges may target outer vertexes. Absent after `flatten` has inlined the service.
   */
  readonly service?: Clout;
  /** Maps each capability name of the substituted node to an inner capability. */
  readonly capabilities: ReadonlyMap<
    string,
    { readonly vertex: string; readonly capability: string }
  >;
  /** Maps operations of the substituted node, such as `admin.backup`, to workflows of the inner service. */
  readonly operations?: ReadonlyMap<string, string>;
  /** The inputs of the inner service, if it has workflows, triggers, rendered files or sockets, which read the inputs at run time. */
  readonly inputs?: ValueMap;
}

/** A TOSCA relationship from the vertex that contains the edge to the vertex `target`. */
export interface Edge {
  /** The requirement's name. */
  readonly name: string;
  /** The position of the edge among the relationships of the same requirement. */
  readonly index: number;
  /** The relationship type and its ancestors, in the same format as `Vertex.types`. */
  readonly types: readonly string[];
  readonly metadata: ValueMap;
  /** The id of the target vertex. */
  readonly target: string;
  /**
   * Set if the requirement selects one node by index, although its relationship type normally covers all nodes of the
   * target template.
   */
  readonly isExact?: true;
  /** The name of the target's capability. */
  readonly capability: string;
  readonly properties: ValueMap;
  readonly attributes: ValueMap;
  readonly own?: OwnValues;
  readonly interfaces: ReadonlyMap<string, Interface>;
  /** The amount of each capability property that the relationship allocates (TOSCA 2.0, section 8.5.5). */
  readonly allocation: ValueMap;
  /**
   * The node filter that selected the target, if the filter depends on runtime values. This boolean expression is
   * re-evaluated when attributes change.
   */
  readonly filter?: Value;
  readonly source?: SourcePosition;
}

export interface Capability {
  readonly types: readonly string[];
  readonly properties: ValueMap;
  readonly attributes: ValueMap;
  /** Set if nodes of other services may connect to the capability. */
  readonly isExternal?: true;
}

/** A TOSCA artifact: a file that is shipped with the template or referenced by URL. */
export interface Artifact {
  readonly types: readonly string[];
  /** Path inside the package, or a URL. */
  readonly file: string;
  readonly properties: ValueMap;
  readonly checksum?: { readonly algorithm: string; readonly value: string };
}

export interface Interface {
  readonly types: readonly string[];
  readonly operations: ReadonlyMap<string, Operation>;
}

export interface Operation {
  /** The primary artifact to run and its dependencies, each as an artifact name or a path in the package. */
  readonly implementation?: { readonly primary?: string; readonly dependencies: readonly string[] };
  readonly inputs: ValueMap;
  /** The names of the operation outputs that the template maps to attributes. */
  readonly mapped?: readonly string[];
  /** The mapped outputs that set an attribute of the operation's own node, keyed by output name. */
  readonly sets?: ReadonlyMap<string, OutputTarget>;
}

/** The attribute that stores an output of an operation. */
export interface OutputTarget {
  /** The attribute name, followed by the keys of the nested field, if any. */
  readonly path: readonly string[];
  /** The TOSCA type of the attribute, such as `integer`. */
  readonly type: string;
}

export interface Group {
  readonly name: string;
  readonly types: readonly string[];
  readonly properties: ValueMap;
  /** The names of the member node templates. */
  readonly members: readonly string[];
}

export interface Policy {
  readonly name: string;
  readonly types: readonly string[];
  readonly properties: ValueMap;
  readonly own?: OwnValues;
  /** The names of the target node templates or groups. */
  readonly targets: readonly string[];
  readonly triggers?: readonly Trigger[];
  readonly source?: SourcePosition;
}

/**
 * A workflow (TOSCA 2.0, section 13). Its function calls are stored unevaluated. They are evaluated when the workflow
 * runs, with the step's target as `SELF`.
 */
export interface Workflow {
  readonly name: string;
  readonly description?: string;
  /** The default value of each workflow input, or null if the input has no default. */
  readonly inputs: ValueMap;
  readonly precondition?: Value;
  readonly steps: readonly WorkflowStep[];
  /** The artifact name or package path of a workflow that is implemented by an artifact instead of steps. */
  readonly implementation?: string;
  /** The declared type name of each workflow input. */
  readonly inputTypes?: ReadonlyMap<string, string>;
  /** The names of the workflow's outputs. */
  readonly outputs?: readonly string[];
  readonly source?: SourcePosition;
}

export interface WorkflowStep {
  readonly name: string;
  /** The name of the node template or group that the step applies to. */
  readonly target: string;
  /** If set, the step applies to the relationships of this requirement of the target. */
  readonly requirement?: string;
  readonly filter?: Value;
  readonly activities: readonly Activity[];
  readonly onSuccess: readonly string[];
  readonly onFailure: readonly string[];
  readonly source?: SourcePosition;
}

/** One activity of a workflow step. Depending on `kind`, `name` is a workflow, a state or `interface.operation`. */
export interface Activity {
  readonly kind: "delegate" | "inline" | "set_state" | "call_operation";
  readonly name: string;
  readonly inputs: ValueMap;
}

/** A policy trigger: the activities to run when an event occurs. */
export interface Trigger {
  readonly name: string;
  readonly event: string;
  readonly condition?: Value;
  readonly action: readonly Activity[];
  /**
   * Absent in Clouts compiled by versions that did not run triggers. Such a trigger stays inactive until the next
   * deploy.
   */
  readonly source?: SourcePosition;
}
