/** Plays one case of several services on a world. The next case removes the services. */
import type { CaseResult } from "../checks/play_case.ts";
import { Session, Violation } from "../checks/session.ts";
import type { World } from "../world.ts";
import { Cluster } from "./cluster.ts";
import type { ClusterCase } from "./model.ts";
import { playStep } from "./play_step.ts";

export async function playClusterCase(world: World, generated: ClusterCase): Promise<CaseResult> {
  const session = new Session(world, undefined);
  const { transcript } = session;
  const cluster = new Cluster(session, generated);
  const features: string[] = [];
  try {
    await cluster.start();
    for (const step of generated.steps) {
      const harms = await playStep(cluster, step);
      const outcome = harms === undefined ? ["skipped"] : harms.length > 0 ? harms : ["harmless"];
      features.push(...[...new Set(outcome)].map((each) => `${step.action.verb}: ${each}`));
    }
    return { outcome: "passed", features, transcript };
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    const { law, kind, message: detail } = error;
    const isClusterIntact = /^(unannounced|false alarm)/.test(kind);
    const failure = { law, kind, detail };
    return { outcome: "failed", features: [], isClusterIntact, failure, transcript };
  }
}
