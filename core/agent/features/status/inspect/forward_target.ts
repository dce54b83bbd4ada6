/** Finds the endpoint for a forwarded connection. The agent connects as root, so the endpoint must belong to the instance. */
import { fail, ProblemError, type ServiceRef } from "../../../../base/mod.ts";
import { hasTrait } from "../../../../plugin/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { AttachCommand } from "../../../runtime/members/attach.ts";
import { currentSnapshot } from "../../../services/items/current_snapshot.ts";
import { requireService } from "../../../services/state/service_state.ts";
import { chooseReplica, failUnknownInstance } from "./attach_commands.ts";
import { findRemoteCommands } from "./remote_commands.ts";

export interface ForwardRequest {
  /** An instance or a node. */
  readonly instance: string;
  /** The port as the program sees it. */
  readonly port: number;
  readonly here?: boolean;
}

export async function findForward(
  context: EngineContext,
  ref: ServiceRef,
  { instance: name, port, here }: ForwardRequest,
): Promise<AttachCommand> {
  const { host, membership, planner, store } = context;
  const state = await requireService(store, ref, membership);
  const instance = chooseReplica(state, name);
  const [remote] = here ? [] : await findRemoteCommands(context, ref, instance, { port });
  if (remote) return remote;
  const snapshot = await currentSnapshot(context, state);
  const built =
    planner.items(snapshot).find(({ item }) => item.kind === "instance" && item.id === instance) ??
      failUnknownInstance(state, instance, host);
  const what = `Cannot forward to port ${port} of "${instance}"`;
  if (built.confinement?.violation) {
    fail("AGENT_CONFINEMENT", { what, why: built.confinement.violation });
  }
  const command = { instance, argv: [], env: {} };
  if (hasTrait(built.item, "mountsFiles")) {
    const { problems, responses } = await planner.ask("interact", snapshot.resolver, [built], {
      argv: [],
      port,
    });
    if (problems.has(instance)) throw new ProblemError({ ...problems.get(instance)!, what });
    const { address } = (responses.get(instance)?.data ?? {}) as { readonly address?: string };
    if (address) return { ...command, endpoints: [{ host: address, port }] };
  }
  const reserved = built.item.relations.filter(({ other, side, types }) =>
    side === "source" && types.includes("org.khutulun:1.0::Reserves") &&
    other.properties.protocol !== "udp"
  ).map(({ other, properties }) => ({
    outside: Number(other.attributes.port),
    inside: Number(properties.inside ?? other.attributes.port),
  }));
  const found = reserved.find(({ inside, outside }) => inside === port || outside === port) ??
    fail("AGENT_NOT_SUPPORTED", {
      what,
      why: "The instance has no address of its own, and has not reserved that port",
      fix: reserved.length > 0
        ? `Use one of its ports: ${reserved.map(({ inside }) => inside).join(", ")}`
        : "Give the node a Port",
    });
  const addresses = new Set(["127.0.0.1", snapshot.addresses.get(host) ?? "127.0.0.1"]);
  return {
    ...command,
    endpoints: [...addresses].map((each) => ({ host: each, port: found.outside })),
  };
}
