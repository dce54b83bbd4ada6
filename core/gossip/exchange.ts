/** Handles the results of outgoing TCP exchanges. */
import { type Problem, problem } from "../base/mod.ts";
import type { Endpoint } from "../ports/mod.ts";
import type { StreamMessage } from "./codec/mod.ts";
import { onEchoAnswered } from "./echo.ts";
import { onStreamAck } from "./probe.ts";
import { merge } from "./push_pull.ts";
import { onReached, onUnreached } from "./rejoin.ts";
import { streamBytes } from "./sending.ts";
import type { Swim } from "./swim.ts";

/** The reason for an outgoing TCP exchange. */
export type Purpose =
  | { readonly kind: "ping"; readonly seqNo: number }
  | { readonly kind: "pushPull" }
  /** An extra push/pull after a mass join. */
  | { readonly kind: "echo" }
  /** A push/pull that tries to reach a seed or a lost member. */
  | { readonly kind: "rejoin"; readonly key: string }
  | { readonly kind: "message" };

/**
 * A running outgoing TCP exchange. The caller of `step()` ends each exchange by its timeout, which bounds their number.
 */
export interface Exchange {
  readonly purpose: Purpose;
  readonly to: Endpoint;
}

export interface DialOptions {
  readonly purpose: Purpose;
  readonly to: Endpoint;
  readonly message: StreamMessage;
  readonly wantsAnswer: boolean;
  readonly timeoutMs: number;
}

/** Adds an outgoing TCP exchange to the step's outputs. */
export function dial(swim: Swim, options: DialOptions): void {
  const { purpose, to, message, wantsAnswer, timeoutMs } = options;
  const exchange = swim.nextExchange();
  swim.exchanges.set(exchange, { purpose, to });
  const bytes = streamBytes(swim, message, "dialler");
  swim.outputs.dials.push({ exchange, to, bytes, wantsAnswer, timeoutMs });
}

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
    return fails(swim, exchange, refusedBy(to, why), nowMs);
  }
  if (purpose.kind === "echo") onEchoAnswered(swim);
  const refusal = merge(swim, message, nowMs);
  if (refusal) return fails(swim, exchange, refusal, nowMs);
  if (purpose.kind === "rejoin") onReached(swim, purpose.key);
}

/**
 * Handles an exchange that ended without a reply. There is a problem if the connection failed or a reply was expected.
 */
export function onEnded(swim: Swim, id: number, it: Problem | undefined, nowMs: number): void {
  const exchange = swim.exchanges.get(id);
  if (!exchange) return;
  swim.exchanges.delete(id);
  if (it) fails(swim, exchange, it, nowMs);
}

function fails(swim: Swim, { purpose, to }: Exchange, it: Problem, nowMs: number): void {
  // Ignore a failed TCP ping: the probe's own deadline detects the failure.
  if (purpose.kind === "ping") return;
  if (purpose.kind === "rejoin") onUnreached(swim, purpose.key, to, it, nowMs);
  else swim.report({ ...it, severity: "warning" });
}

function refusedBy({ host, port }: Endpoint, why: string): Problem {
  return problem("GOSSIP_MERGE_REFUSED", {
    what: `Cannot exchange members with ${host}:${port}`,
    where: { host: `${host}:${port}` },
    why: `It refused: ${why}`,
    fix: "Compare the label, the gossip keys and the version on both hosts",
  });
}
