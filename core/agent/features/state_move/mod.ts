/** Moves the shared state to another directory while the services run. `docs/design/state.md` describes the protocol. */
import { StateMove, type StoreOptions, type WriteGate } from "../../../store/mod.ts";
import type { Feature } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import type { AgentPorts } from "../../runtime/context/agent_ports.ts";
import { MoveCoordinator } from "./move_coordinator.ts";
import { MoveParticipant } from "./move_participant.ts";
import { stateMoveHandlers } from "./operations.ts";

interface Parts extends Pick<StoreOptions, "writer"> {
  readonly gate: WriteGate;
  /** The ports without the write gate. */
  readonly ports: AgentPorts;
}

export function stateMoveFeature(kernel: Kernel, { gate, ports, writer }: Parts) {
  const { clock, random, stateFiles: files, stateLocks: locks } = ports;
  const options = { clock, random, files, locks, writer, root: kernel.options.state };
  const context = { ...kernel, moves: new StateMove(options, kernel.cluster.id), ungated: ports };
  const participant = new MoveParticipant(context, gate);
  const answer = participant.answer.bind(participant);
  return {
    hasMoved: (): boolean => participant.hasMoved,
    controllers: [participant.controller()],
    handlers: stateMoveHandlers(new MoveCoordinator(context, participant)),
    peerRequests: { "move-target": answer, "move-pause": answer, "move-status": answer },
  } satisfies Feature & { hasMoved(): boolean };
}
