import type { JsonObject } from "../../../base/mod.ts";
import type { Clout, Value } from "../../../clout/mod.ts";
import type { ExternalReplicas } from "../../../mesh/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import type { TrustedPlace } from "./trusted_ends.ts";
import type { Evaluation } from "./values.ts";
import type { Wiring } from "./wiring.ts";

/** Evaluates a value of a node or relationship in the context of an instance. */
export type Evaluate = (value: Value, place: EvaluationPlace) => Evaluation;

/** The context in which a value is evaluated. */
export interface EvaluationPlace {
  readonly clout: Clout;
  readonly wiring: Wiring;
  readonly instances: readonly Instance[];
  /** The instance that the value belongs to; absent for values of the whole service. */
  readonly instance?: Instance;
  /** The known attributes of instances and relationships, by item id. */
  readonly attributes: ReadonlyMap<string, JsonObject>;
  /** The replicas of nodes in other services, by placeholder vertex. */
  readonly elsewhere?: ReadonlyMap<string, ExternalReplicas>;
  /** Returns the path of an artifact on an instance's host. */
  readonly artifactPath: (instance: Instance, name: string) => string | undefined;
  /** Returns an instance's certificate directory. Absent if the caller is not on one of the service's hosts. */
  readonly trustedPlace?: (instance: Instance) => TrustedPlace;
  /** Returns the DNS name in a node's certificates. `service` defaults to the current service. */
  readonly certifiedName?: (node: string, service?: string) => string;
}

/** Returns the item id for one side of a relationship. */
export function edgeItemId(link: string, side: "source" | "target"): string {
  return side === "source" ? link : `${link}.target`;
}
