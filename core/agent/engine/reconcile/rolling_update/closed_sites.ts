/**
 * Finds the updated instances that do not listen on the port of a site that worked before the update. A health check can pass
 * nevertheless, for example inside a container. The evidence is the kernel's socket table on the instance's host, so neither a
 * firewall nor a front can cause a rollback.
 */
import { formatSite, message, type Problem, problem, theTemplate } from "../../../../base/mod.ts";
import { hasType, type Vertex } from "../../../../clout/mod.ts";
import { outermost, sitesIn } from "../../../../plan/mod.ts";
import { hasTrait, isBridged } from "../../../../plugin/mod.ts";
import { reservesType } from "../../../services/state/open_ports.ts";
import { describeFailed } from "../../../services/state/rolled_back.ts";
import { instanceKey, wire } from "../../../services/state/wiring.ts";
import type { PassState } from "../pass_state.ts";

const connectTimeoutMs = 2_000;

/** Begins the check of the local instances that take over a site. Such an instance may have no step that would begin the check. */
export function beginTakeoverChecks(pass: PassState): void {
  const { context, memory, rollingUpdate, subject: { previousStatus, state } } = pass;
  const { clout, takeoverPorts } = state.graph!.spec;
  if (takeoverPorts === undefined || previousStatus?.acted === pass.generation) return;
  for (const { host, id, vertex, want } of state.instances) {
    if (host !== context.host || want !== "running") continue;
    const takesOver = clout.vertexes.get(vertex)?.edges.some((edge) =>
      hasType(edge, reservesType) && takeoverPorts.includes(edge.target)
    );
    if (takesOver) memory.uptimeChecks.begin(id, rollingUpdate.request);
  }
}

/** Returns the problem of an instance with a closed site, but only while its failure would roll the update back. */
export async function findClosedSite(pass: PassState, id: string): Promise<Problem | undefined> {
  const { attributes, context, memory, rollingUpdate, subject: { state } } = pass;
  const { clout, workingPorts } = state.graph!.spec;
  const isGuarded = workingPorts !== undefined && memory.declinedRollback !== pass.generation &&
    memory.uptimeChecks.isPending(id, rollingUpdate.request) && !rollingUpdate.isOnHold(id) &&
    rollingUpdate.ruleOf(id)?.rollback;
  if (!isGuarded) return undefined;
  const instance = state.instances.find((each) =>
    each.id === id && each.host === context.host && each.want === "running"
  )!;
  const vertex = clout.vertexes.get(instance.vertex)!;
  if (outermost(clout, vertex) !== vertex) return undefined;
  const links = wire(clout, state.instances).outgoing.get(instanceKey(instance)) ?? [];
  for (const { edge, target } of links) {
    if (!hasType(edge, reservesType) || !workingPorts.includes(target.vertex)) continue;
    const { address, port } = attributes.get(target.id) ?? {};
    if (typeof address !== "string" || typeof port !== "number") continue;
    const inside = isBridged(vertex) ? Number(edge.properties.get("inside") ?? port) : port;
    if (await listens(pass, vertex, attributes.get(id)?.pid, address, inside) !== false) continue;
    // A rule may redirect the port to another socket.
    if ((await context.probes.tcp(address, port, connectTimeoutMs, pass.signal)).ok) continue;
    const site = sitesIn(clout).find(({ ports }) => ports.includes(target.vertex))!;
    const place = isBridged(vertex) ? " of its container" : "";
    return problem("AGENT_SITE_UNREACHABLE", {
      what: `${describeFailed(state, id)} does not serve the site ${formatSite(site)}`,
      where: { host: context.options.hostName, subject: id },
      why: `no program listens on port ${inside}${place}, except perhaps on 127.0.0.1`,
      fix: message(
        "Correct the site's port in ",
        theTemplate,
        ". If the program starts slowly, give it a health check that uses the port",
      ),
    });
  }
}

/** Returns `undefined` if the instance's sockets cannot be read, as for a virtual machine. */
async function listens(
  { context: { packetPath } }: PassState,
  vertex: Vertex,
  pid: unknown,
  address: string,
  port: number,
): Promise<boolean | undefined> {
  if (isBridged(vertex)) {
    return typeof pid === "number" ? await packetPath?.listensInContainer(pid, port) : undefined;
  }
  if (hasTrait(vertex, "isolated") && vertex.properties.get("host_network") !== true) {
    return undefined;
  }
  return (await packetPath?.listeningPorts(address, [port]))?.has(port);
}
