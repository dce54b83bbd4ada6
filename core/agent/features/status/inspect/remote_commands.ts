import {
  fail,
  formatServiceRef,
  message,
  parseEndpoint,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import { followsOf, type Instance } from "../../../../plan/mod.ts";
import type { AttachedProcess, Processes, TerminalOptions } from "../../../../ports/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import {
  type AttachCommand,
  logName,
  type LogOptions,
  type LogPosition,
  type LogPositions,
  type RemoteAttachRequest,
} from "../../../runtime/members/attach.ts";
import type { PeerAddress } from "../../../runtime/members/membership.ts";
import type { Peers } from "../../../runtime/members/peers.ts";
import { scriptPlugin } from "../../../services/items/edge_items.ts";
import { requireService, type ServiceState } from "../../../services/state/service_state.ts";

/**
 * Returns attach commands for remote instances: for the named instance, or else for all instances that run a workload.
 */
export async function findRemoteCommands(
  context: EngineContext,
  ref: ServiceRef,
  instance: string | undefined,
  show: RemoteAttachRequest["show"],
): Promise<AttachCommand[]> {
  const state = await requireService(context.store, ref);
  const wanted = state.instances.filter((each) =>
    instance === undefined
      ? each.want === "running" && isWorkload(state, each)
      : each.want !== "absent" && each.id === instance
  ).filter((each) => !("logs" in show) || !hasOnlyScripts(each));
  const commands: AttachCommand[] = [];
  for (const { id, host } of wanted) {
    if (host === context.host) continue;
    // For a whole service, skip dead hosts: their logs are unreachable, and their instances are rescheduled.
    if (instance === undefined && context.membership.liveness(host) === "dead") continue;
    if (!("logs" in show)) {
      const peer = { host: await addressOf(context, ref, id, host), ref, instance: id };
      commands.push({ instance: id, argv: [], env: {}, elsewhere: { ...peer, show } });
    } else commands.push(await remoteLogCommand(context, ref, { id, host }, show.logs));
  }
  return commands;
}

/** Returns the command that reads a log through the agent of another host. */
export async function remoteLogCommand(
  context: EngineContext,
  ref: ServiceRef,
  { id, host }: Pick<Instance, "id" | "host">,
  { after, ...logs }: LogOptions,
): Promise<AttachCommand> {
  const peer = { host: await addressOf(context, ref, id, host), ref, instance: id };
  const name = logName(id, host);
  const known = after && resumePosition(after, name);
  const positions = after && { ...after, of: new Map(known && [[name, known]]) };
  return {
    instance: id,
    argv: [],
    env: {},
    elsewhere: { ...peer, show: { logs: { ...logs, ...(positions && { after: positions }) } } },
    lines: "placed",
    log: { name, ...(known && { after: known }) },
  };
}

/** Whether an instance of the service runs a workload on this host. */
export async function hasLocalWorkload(
  { store, host }: EngineContext,
  ref: ServiceRef,
): Promise<boolean> {
  const state = await requireService(store, ref);
  return state.instances.some((each) => each.host === host && isWorkload(state, each));
}

/** Starts a command on the local or a remote host, and connects its standard streams to this process. */
export function attachAnywhere(
  { processes, peers }: { readonly processes: Processes; readonly peers: Peers },
  command: AttachCommand,
  terminal?: TerminalOptions,
): AttachedProcess {
  const { elsewhere, argv, env, cwd } = command;
  if (elsewhere === undefined) return processes.attach({ argv, env, cwd, terminal });
  const peer = peers.of(elsewhere.host);
  if (peer.attach) return peer.attach(elsewhere, terminal);
  fail("AGENT_PEER_UNREACHABLE", {
    what: `Cannot contact the agent of host "${elsewhere.host.id}"`,
    where: { host: elsewhere.host.id, subject: elsewhere.instance },
    why: "This agent cannot connect to other agents",
  });
}

function isWorkload({ graph }: ServiceState, { vertex }: Instance): boolean {
  const found = graph?.spec.clout.vertexes.get(vertex);
  return found !== undefined && followsOf(found) === undefined;
}

/** Whether an instance has no program, so that its only log is the log of its scripts. */
export function hasOnlyScripts({ plugin }: Instance): boolean {
  return plugin === scriptPlugin;
}

async function addressOf(
  { store, membership }: EngineContext,
  ref: ServiceRef,
  instance: string,
  host: string,
): Promise<PeerAddress> {
  const spec = await store.host(host).read();
  const api = parseEndpoint(spec?.api ?? "");
  if (api !== undefined && membership.liveness(host) !== "dead") return { id: host, api };
  fail("AGENT_PEER_UNREACHABLE", {
    what: `Cannot reach "${instance}" of service "${formatServiceRef(ref)}"`,
    where: { host, subject: instance },
    why: api === undefined
      ? `The instance is on host "${host}", whose agent has not published its address`
      : `The instance is on host "${host}", which is down`,
    fix: message("See: ", suggest(`why ${formatServiceRef(ref)}/${instance}`)),
  });
}

/** Allowance for clock skew: a new log is read from this long before the newest line that the client has seen. */
const clockSkewUs = 2_000_000;

/**
 * Returns the position at which to resume a log. Position 0 means that the log was empty at the previous read. A log
 * that the client has not seen resumes at the time of the client's newest line.
 */
export function resumePosition({ newestUs, of, isCut }: LogPositions, name: string): LogPosition {
  const sinceUs = newestUs - (isCut ? 0 : clockSkewUs);
  return of.get(name) ?? { atUs: Math.max(0, sinceUs), lines: 0 };
}
