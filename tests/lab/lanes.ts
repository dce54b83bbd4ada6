/** The order in which scenarios are played, and which scenarios run concurrently. */
import type { Scenario } from "./scenarios.ts";

/**
 * Plays one scenario per lane at a time, the longest first, so that the lanes finish together. Scenarios that declare
 * `alone: yes` follow one by one. If there are enough lanes, no lane is used twice: `--keep` relies on that.
 */
export async function playInLanes<Lane>(
  scenarios: readonly Scenario[],
  lanes: readonly Lane[],
  play: (scenario: Scenario, lane: Lane) => Promise<void>,
): Promise<void> {
  const queue = scenarios.filter(({ transcript }) => !transcript.isAlone)
    .sort((a, b) => b.transcript.takesMs - a.transcript.takesMs);
  let nextLane = queue.length;
  await Promise.all(lanes.map(async (lane) => {
    while (queue.length > 0) await play(queue.shift()!, lane);
  }));
  for (const scenario of scenarios.filter(({ transcript }) => transcript.isAlone)) {
    await play(scenario, lanes[nextLane++ % lanes.length]);
  }
}
