/** Handles the results of outgoing TCP exchanges. */
import { type Problem, problem } from "../base/mod.ts";
import type { Endpoint } from "../ports/mod.ts";
import type { StreamMessage } from "./codec/mod.ts";
import { onEchoAnswered } from "./echo.ts";
import { merge } from "./merge.ts";
import { onStreamAck } from "./probe.ts";
import { onReached, onUnreached } from "./rejoin.ts";
import type { Exchange } from "./state.ts";
import type { Swim } from "./swim.ts";

/** Handles a peer's reply in an outgoing TCP exchange. */
export function onAnswer(swim: Swim, id: number, message: StreamMessage, nowMs: number): void {
  const exchange = swim.exchanges.get(id);
  if (!exchange) return;
  swim.exchanges.delete(id);
  const { purpose, to } = exchange;
  if (purpose.kind === "ping") {
    if (message.type === "ack" && message.seqNo === purpose.seqNo) {
      onStreamAck(swim, purpose.seqNo, nowMs);
    }
    return;
  }
  if (message.type !== "pushPull") {
    const why = message.type === "err" ? message.error : `Unexpected answer "${message.type}"`;
    return onFailure(swim, exchange, refusedBy(to, why), nowMs);
  }
  if (purpose.kind === "echo") onEchoAnswered(swim);
  const refusal = merge(swim, message, nowMs);
  if (refusal) return onFailure(swim, exchange, refusal, nowMs);
  if (purpose.kind === "rejoin") onReached(swim, purpose.key);
}

/**
 * Handles an exchange that ended without a reply. There is a problem if the connection failed or a reply was expected.
 */
export function onEnded(swim: Swim, id: number, failure: Problem | undefined, nowMs: number): void {
  const exchange = swim.exchanges.get(id);
  if (!exchange) return;
  swim.exchanges.delete(id);
  if (failure) onFailure(swim, exchange, failure, nowMs);
}

function onFailure(swim: Swim, { purpose, to }: Exchange, failure: Problem, nowMs: number): void {
  // Ignore a failed TCP ping: the probe's own deadline detects the failure.
  if (purpose.kind === "ping") return;
  if (purpose.kind === "rejoin") onUnreached(swim, purpose.key, to, failure, nowMs);
  else swim.report({ ...failure, severity: "warning" });
}

function refusedBy({ host, port }: Endpoint, why: string): Problem {
  return problem("GOSSIP_MERGE_REFUSED", {
    what: `Cannot sync the member list with ${host}:${port}`,
    where: { host: `${host}:${port}` },
    why: `The peer rejected the request: ${why}`,
    fix: "Compare the label, the gossip keys and the version on both hosts",
  });
}
