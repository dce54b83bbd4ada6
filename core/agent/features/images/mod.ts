/**
 * The cluster's image store. A built or pulled image is published by layer in shared storage, and other hosts load it
 * from there, so that replicas are identical and a failover needs no registry. The node trait `image` selects the nodes,
 * and their plugin provides the commands.
 *
 * `ImageOffers` passes stored images to the plugin, `BuildElection` lets one host build, and `ImagePublisher` exports
 * and prunes in the background.
 */
import { formatServiceRef } from "../../../base/mod.ts";
import { imageTraitOf } from "../../../plugin/mod.ts";
import type { Feature, StatusNotes } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { BuildElection } from "./build_election.ts";
import { ImageOffers } from "./image_offers.ts";
import { ImagePublisher } from "./image_publisher.ts";

const consequence = "Until it is published, each host pulls or builds the image by itself";
const fix = "Free space in shared storage, or correct the error. The agent retries every 5 minutes";

export function imagesFeature(kernel: Kernel) {
  const election = new BuildElection(kernel);
  const offers = new ImageOffers(kernel, election);
  const publisher = new ImagePublisher(kernel);
  return {
    controllers: [publisher.controller(), election.controller()],
    hooks: {
      onService: (state) => publisher.onService(state),
      beforePlan: (items, snapshot) => offers.offer(items, snapshot),
      earlySteps: (state, held) => offers.earlyBuilds(state, held),
      beforeEffect: (ref, step) => offers.beforeStep(ref, step),
      afterEffect(ref, step, hasFailed) {
        if (hasFailed) offers.onStepFailed(ref, step);
        else if (offers.isBuildStep(step)) publisher.request(ref);
      },
    },
    status: {
      why: (state) => describeFailures(kernel, state),
      doctor: () =>
        Promise.resolve(
          publisher.failures().map(({ ref, node, why }) => ({
            check: "images",
            status: "warning",
            message: `The image of ${
              formatServiceRef(ref)
            }/${node} is not published: ${why}. ${consequence}`,
            fix,
          } as const)),
        ),
    },
  } satisfies Feature;
}

async function describeFailures(
  { store }: Kernel,
  { graph, ref }: ServiceState,
): Promise<StatusNotes> {
  if (!graph?.spec.clout.vertexes.values().some(imageTraitOf)) return { lines: [] };
  const lines: string[] = [];
  for (const { failure, host, node } of (await store.images(ref).read()).leases) {
    if (failure === undefined) continue;
    const name = (await store.host(host).read())?.name ?? host;
    lines.push(`Host "${name}" cannot publish the image of ${node}: ${failure}. ${consequence}`);
  }
  return { lines, ...(lines.length > 0 && { fix }) };
}
