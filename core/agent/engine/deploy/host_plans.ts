/** Asks hosts for the steps that a deploy or a deletion would run. */
import { type JsonObject, mapConcurrently } from "../../../base/mod.ts";
import { type Clout, cloutToJson } from "../../../clout/mod.ts";
import type { HostPlan, Instance } from "../../../plan/mod.ts";
import { requestHostPlan } from "../../runtime/members/peer_requests.ts";
import type { HostPlanRequest } from "../../runtime/members/peers.ts";
import type { ArtifactIndex } from "../../services/items/snapshots.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";
import { inlineUploadedFiles, withoutEntry } from "./find_template.ts";
import { planLocalHost } from "./local_plan.ts";
import type { PlacementRequest } from "./placement.ts";
import type { PackageFiles } from "../../services/packages/upload.ts";
import type { PackageRef } from "../../../store/mod.ts";

/** Limits concurrent plan requests, because hundreds of TLS handshakes at once would exceed the connect timeout. */
const askedHostsMax = 16;

interface PlacedGraph {
  readonly parts: { readonly template: PackageRef; readonly upload?: PackageFiles };
  readonly graph: PlacementRequest;
  readonly instances: readonly Instance[];
  /** The hosts plan as if they had no resources of the service yet. */
  readonly isFresh?: boolean;
}

/** Returns the steps of the given hosts, or of all hosts that have an instance. */
export async function hostPlans(
  context: EngineContext,
  { parts, graph, instances, isFresh = false }: PlacedGraph,
  hosts?: readonly string[],
): Promise<HostPlan[]> {
  const { template, upload } = parts;
  const { state, resolver, clout, artifacts } = graph;
  const request = {
    ref: state.ref,
    instances,
    plugins: resolver.pins,
    template: withoutEntry(template),
    artifacts: digestsOf(artifacts),
    ...(upload && inlineUploadedFiles(clout, upload)),
    isFresh,
  };
  return await ask(context, clout, request, hosts);
}

/** Asks the hosts for the steps that remove a service, using the plugins that it was deployed with. */
export async function removalPlans(
  context: EngineContext,
  state: ServiceState,
  instances: readonly Instance[],
): Promise<HostPlan[]> {
  const { plugins, template } = state.asked!.spec;
  const request = { ref: state.ref, instances, plugins, template: withoutEntry(template) };
  const artifacts = digestsOf(await context.snapshots.artifactsOf(template));
  return await ask(context, state.graph!.spec.clout, { ...request, artifacts });
}

async function ask(
  context: EngineContext,
  clout: Clout,
  request: Omit<HostPlanRequest, "clout">,
  hosts: readonly string[] = [...new Set(request.instances.map(({ host }) => host))],
): Promise<HostPlan[]> {
  let json: JsonObject | undefined;
  // These fields affect no step, and older agents reject unknown fields.
  const instances = request.instances.map(({ stopped: _, placedByUser: _placed, ...each }) => each);
  return await mapConcurrently(hosts, askedHostsMax, (host) => {
    if (host === context.host) return planLocalHost(context, request, clout);
    json ??= cloutToJson(clout);
    return requestHostPlan(context, host, { ...request, instances, clout: json });
  });
}

function digestsOf(artifacts: ArtifactIndex): Record<string, string> {
  return Object.fromEntries([...artifacts].map(([file, { digest }]) => [file, digest]));
}
