/**
 * The Clout is the compiled graph of a service: a `Vertex` for each node, an `Edge` for each relationship, and their
 * `Value`s.
 *
 * This module defines the model and the operations that need only the graph: serialisation, diffing, flattening and
 * queries (`CloutIndex`). It has no knowledge of hosts and performs no I/O.
 */
export type {
  Activity,
  Artifact,
  Capability,
  Clout,
  Edge,
  Group,
  Interface,
  Operation,
  OutputTarget,
  OwnValues,
  Policy,
  ServiceInfo,
  Substitution,
  Trigger,
  Vertex,
  Workflow,
  WorkflowStep,
} from "./model.ts";
export { flatten } from "./flatten.ts";
export { Nesting } from "./nesting.ts";
export { imageSourceOf } from "./image_source.ts";
export {
  apply,
  type Change,
  type CloutDifference,
  difference,
  type VertexDifference,
} from "./difference.ts";
export { CloutIndex, edgeKey, hasType, type IncomingEdge, usersOf } from "./query.ts";
export {
  addedAfterSecondRelease,
  firstReleaseNames,
  ownNames,
  separateFirstReleaseValues,
  separateOwnValues,
  withAllValues,
} from "./own.ts";
export { jsonToClout, jsonToValue, jsonToVertex, readClout } from "./read.ts";
export {
  cloutFormat,
  cloutToJson,
  type CloutWriteOptions,
  valueMapToJson,
  valueToJson,
  vertexToJson,
  writeClout,
} from "./write.ts";
export {
  type GraphCall,
  graphCall,
  type GraphFunction,
  type GraphPath,
  readGraphCall,
} from "./path.ts";
export {
  inactiveRequirements,
  inactiveRequirementsKey,
  isInactiveTarget,
} from "./inactive_requirements.ts";
export { secretInputNames, secretInputsKey, secretInputValues } from "./secret_inputs.ts";
export {
  Call,
  isDeferred,
  Scalar,
  someCall,
  type Value,
  type ValueList,
  type ValueMap,
} from "./value.ts";
