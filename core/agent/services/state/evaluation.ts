import type { JsonObject } from "../../../base/mod.ts";
import type { Clout, Value } from "../../../clout/mod.ts";
import type { ExternalReplicas } from "../../../mesh/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import type { TrustedPlace } from "./trusted_ends.ts";
import type { Evaluation } from "./values.ts";
import type { Wiring } from "./wiring.ts";

/** Evaluates a value as it stands in an instance's node, or in one of its relationships. */
export type Evaluate = (value: Value, place: EvaluationPlace) => Evaluation;

/** Where a value stands, and what can be seen from there. */
export interface EvaluationPlace {
  readonly clout: Clout;
  readonly wiring: Wiring;
  readonly instances: readonly Instance[];
  /** The instance whose node or relationship it stands in; nothing for what belongs to the service as a whole. */
  readonly instance?: Instance;
  /** What is known of an instance or of a relationship, by its item's id. */
  readonly attributes: ReadonlyMap<string, JsonObject>;
  /** The copies of other services' nodes, by the vertexes that stand for these. */
  readonly elsewhere?: ReadonlyMap<string, ExternalReplicas>;
  /** Where an artifact of an instance's node is on its host. */
  readonly artifactPath: (instance: Instance, name: string) => string | undefined;
  /** Where an instance has the files of its trusted connections; nothing for who asks from outside of the service's hosts. */
  readonly trustedPlace?: (instance: Instance) => TrustedPlace;
  /** Returns the name that certificates of a node have; of another service, where that is named. */
  readonly certifiedName?: (node: string, service?: string) => string;
}

/** Returns the id of an edge's item: that of the link, with the side where it is the target's. */
export function edgeItemId(link: string, side: "source" | "target"): string {
  return side === "source" ? link : `${link}.target`;
}
