/**
 * The cluster's image store. A built or pulled image is published by layer in shared storage, and other hosts load it
 * from there, so that replicas are identical and a failover needs no registry. The node trait `image` selects the nodes,
 * and their plugin provides the commands. The built folder of a process with a SourceFolder is stored in the same way.
 *
 * `ImageOffers` passes stored images to the plugin, `BuildElection` lets one host build, and `ImagePublisher` exports
 * and prunes in the background.
 */
import {
  formatServiceRef,
  message,
  type ServiceRef,
  suggest,
  withParts,
} from "../../../base/mod.ts";
import type { Vertex } from "../../../clout/mod.ts";
import type { ImageKey } from "../../../store/mod.ts";
import type { Feature, StatusNotes } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import { imageKindOf, nounOf } from "../../services/images/image_need.ts";
import { isFolderPlatform } from "../../services/images/source_folders.ts";
import type { DoctorFinding } from "../../services/overview/views.ts";
import { readServiceState, type ServiceState } from "../../services/state/service_state.ts";
import { withBuildsAfterPackages } from "./build_order.ts";
import { BuildElection } from "./build_election.ts";
import { divergedInstances } from "./diverged_images.ts";
import { ImageOffers } from "./image_offers.ts";
import { ImagePublisher } from "./image_publisher.ts";
import { folderProblems } from "./folder_problems.ts";

const divergence = "runs its host's own build, which differs from the image in shared storage";
const reloadFix = message(
  "To load the stored image, run ",
  suggest("service stop"),
  " and then service start for the instance",
);
const fix = "Free space in shared storage, or correct the error. The agent retries every 5 minutes";

export function imagesFeature(kernel: Kernel) {
  const election = new BuildElection(kernel);
  const offers = new ImageOffers(kernel, election);
  const publisher = new ImagePublisher(kernel);
  return {
    controllers: [publisher.controller(), election.controller()],
    hooks: {
      onService(state) {
        offers.onService(state);
        publisher.onService(state);
      },
      beforePlan: (items, snapshot) => offers.offer(items, snapshot),
      wrapSteps: (steps, { items }) => Promise.resolve(withBuildsAfterPackages(steps, items)),
      earlySteps: (state, held) => offers.earlyBuilds(state, held),
      beforeEffect: (ref, step) => offers.beforeStep(ref, step),
      afterEffect(ref, step, hasFailed) {
        const built = offers.nodeBuiltBy(step);
        if (hasFailed) offers.onStepFailed(ref, step);
        else if (built !== undefined) publisher.onBuilt(ref, built);
        else if (step.gate === "start") offers.onStarted(ref, step);
      },
    },
    deployHooks: { validate: (draft) => folderProblems(kernel.store, draft) },
    status: {
      why: (state) => describeFailures(kernel, state),
      doctor: async () => [
        ...publisher.failures().map(({ ref, key, why }) => ({
          check: "images",
          status: "warning",
          message: `The ${nounOf(key)} of ${
            formatServiceRef(ref)
          }/${key.node} is not published: ${why}. ${consequenceFor(key)}`,
          fix,
        } as const)),
        ...await examineReplicas(kernel, publisher.services()),
      ],
    },
  } satisfies Feature;
}

function consequenceFor({ architecture }: ImageKey): string {
  const work = isFolderPlatform(architecture) ? "builds the folder" : "pulls or builds the image";
  return `Until it is published, each host ${work} by itself`;
}

async function describeFailures(
  { store }: Kernel,
  state: ServiceState,
): Promise<StatusNotes> {
  const { graph, ref } = state;
  const hasImage = (vertex: Vertex): boolean => imageKindOf(vertex, vertex.artifacts) !== undefined;
  if (!graph?.spec.clout.vertexes.values().some(hasImage)) return { lines: [] };
  const lines: string[] = [];
  const index = await store.images(ref).read();
  for (const { failure, host, ...key } of index.leases) {
    if (failure === undefined) continue;
    const name = (await store.host(host).read())?.name ?? host;
    lines.push(
      `Host "${name}" cannot publish the ${nounOf(key)} of ${key.node}: ${failure}. ${
        consequenceFor(key)
      }`,
    );
  }
  const diverged = divergedInstances(state, index).map((id) => `${id} ${divergence}`);
  if (lines.length > 0) return { lines: [...lines, ...diverged], fix };
  return { lines: diverged, ...(diverged.length > 0 && { fix: reloadFix }) };
}

async function examineReplicas(
  { membership, store }: Kernel,
  services: readonly ServiceRef[],
): Promise<DoctorFinding[]> {
  const findings: DoctorFinding[] = [];
  for (const ref of services) {
    const state = await readServiceState(store, ref, membership);
    for (const id of divergedInstances(state, await store.images(ref).read())) {
      const message = `${formatServiceRef(ref)}/${id} ${divergence}`;
      findings.push(withParts({ check: "images", status: "warning", message, fix: reloadFix }));
    }
  }
  return findings;
}
