/** API operations that move the shared state. The host that receives the request coordinates the move. */
import { bindMethods, operationFactory } from "../../runtime/api/operation.ts";
import type { MoveCoordinator } from "./move_coordinator.ts";
import { stateMoveRequest, stateMoveView } from "./views.ts";

export function stateMoveHandlers(
  coordinator: MoveCoordinator,
): { stateMove: Pick<MoveCoordinator, "begin" | "get"> } {
  return { stateMove: bindMethods(coordinator, "begin", "get") };
}

const operation = operationFactory<ReturnType<typeof stateMoveHandlers>>();

export const stateMoveOperations = {
  stateMove: operation({
    access: { role: "admin" },
    response: stateMoveView,
    handle: ({ stateMove }) => stateMove.get(),
  }),
  beginStateMove: operation({
    access: { role: "admin" },
    body: stateMoveRequest,
    response: stateMoveView,
    handle: ({ stateMove }, { body }) => stateMove.begin(body.to),
  }),
};
