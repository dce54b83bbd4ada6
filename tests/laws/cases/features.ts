/** The features of cases, and the pairs of features that a run has covered. */
import {
  editKinds,
  faults,
  type Nodes,
  nodeTypes,
  operationKinds,
  type Packaging,
  relationshipTypes,
  type Step,
} from "./model.ts";
import { policyValues } from "./values.ts";

export const allFeatures: readonly string[] = [
  ...nodeTypes,
  ...relationshipTypes,
  ...Object.keys(policyValues),
  ...["scripts", "relationship-scripts", "substitution", "confinement", "shared-volume"],
  ...[...editKinds, "rollback", "failure", ...faults].map((kind) => `edit:${kind}`),
  ...operationKinds.map((kind) => `operation:${kind}`),
];

export function featuresOfNodes(nodes: Nodes, { isConfined, isSubstituted }: Packaging): string[] {
  return [
    ...isSubstituted ? ["substitution"] : [],
    ...isConfined ? ["confinement"] : [],
    ...Object.values(nodes).flatMap(({ type, scripts, links, policies, properties }) => [
      type,
      ...properties.shared_volume ? ["shared-volume"] : [],
      ...scripts ? ["scripts"] : [],
      ...Object.values(links).flatMap((
        link,
      ) => [link.type, ...link.scripts ? ["relationship-scripts"] : []]),
      ...Object.keys(policies),
    ]),
  ];
}

export function featuresOfStep(step: Step): string[] {
  if ("operation" in step) return [`operation:${step.operation}`];
  const kinds = [
    step.edit,
    ...step.isRolledBack ? ["rollback"] : [],
    ...step.breaks ? [step.fault ?? "failure"] : [],
  ];
  return kinds.map((kind) => `edit:${kind}`);
}

/** A pair is covered if a case that passed has both features. Every pair of features is possible. */
export class PairCoverage {
  readonly #covered = new Set<string>();

  add(features: readonly string[]): void {
    for (const pair of pairsOf(allFeatures.filter((each) => features.includes(each)))) {
      this.#covered.add(pair);
    }
  }

  uncovered(): string[] {
    return pairsOf(allFeatures).filter((pair) => !this.#covered.has(pair));
  }

  get percent(): number {
    return 100 * this.#covered.size / pairsOf(allFeatures).length;
  }
}

function pairsOf(features: readonly string[]): string[] {
  return features.flatMap((one, at) => features.slice(at + 1).map((other) => `${one}+${other}`));
}
