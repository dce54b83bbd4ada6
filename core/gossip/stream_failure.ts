/** Converts connection failures (invalid data, network errors and timeouts) to problems. */
import { type Problem, problem } from "../base/mod.ts";
import type { Endpoint } from "../ports/mod.ts";
import { streamProblem } from "./codec/mod.ts";

/** The peer closed the connection before its message was complete. */
export class ConnectionClosed extends Error {
  override readonly name = "ConnectionClosed";
}

/** Returns the problem of a stream that could not be read. */
export function brokenStream(error: unknown): Problem {
  if (error instanceof ConnectionClosed || !(error instanceof Error)) {
    return problem("GOSSIP_MALFORMED", {
      what: "Cannot read a gossip stream",
      why: error instanceof Error ? error.message : String(error),
    });
  }
  try {
    return streamProblem(error);
  } catch {
    const why = error.message;
    return problem("GOSSIP_UNREACHABLE", { what: "Cannot read a gossip stream", why });
  }
}

/** Returns the problem for a failed outgoing TCP exchange. */
export function unreachableProblem({ host, port }: Endpoint, error: unknown): Problem {
  const cause = brokenStream(error);
  return problem("GOSSIP_UNREACHABLE", {
    what: `Cannot sync the member list with ${host}:${port}`,
    where: { host: `${host}:${port}` },
    why: cause.why,
    fix: "Check that an agent is listening at this address, and that no firewall blocks TCP to it",
    cause,
  });
}
