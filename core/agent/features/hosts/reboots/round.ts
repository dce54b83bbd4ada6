/**
 * Rolling reboots. A round (`RebootSpec`) in shared storage has one turn per host. `RebootHandler` starts the round,
 * and each host's `RebootController` runs its `LocalTurn`.
 */

import {
  formatServiceRef,
  type Message,
  message,
  suggest,
  withParts,
} from "../../../../base/mod.ts";
import type { RebootSpec, RebootTurnSpec } from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { CauseView } from "../../../services/overview/views.ts";
import type { RebootView } from "./views.ts";

/** The key under which a stopped round is recorded among the maintenance failures. */
export const failureKey = "reboot";

/** Returns the current or next turn. */
export function currentTurn({ hosts }: RebootSpec): RebootTurnSpec | undefined {
  return hosts.find(({ stage }) => stage !== "done");
}

/** Returns the host of the current turn, and the two hosts on each side that watch the turn's timeout. */
export function hostsNearTurn(round: RebootSpec): string[] {
  const at = round.hosts.findIndex(({ stage }) => stage !== "done");
  return at < 0 ? [] : round.hosts.slice(Math.max(0, at - 2), at + 3).map(({ host }) => host);
}

/** Returns the unhealthy hosts and services, such as `host beta` and `service shop`. */
export async function findUnhealthy(
  { membership, store, summaries }: EngineContext,
  healthyPhases: readonly string[] = [],
): Promise<string[]> {
  const services = (await summaries.all())
    .filter(({ own: { phase } }) => !["ready", "stopped", ...healthyPhases].includes(phase));
  const hosts = (await store.hosts()).filter((id) => membership.liveness(id) !== "alive");
  return [
    ...hosts.map((id) => `host ${id}`),
    ...services.map(({ view: { ref } }) => `service ${formatServiceRef(ref)}`),
  ];
}

/** Suppresses the "host is down" cause for the rebooting host. The round itself reports a host that does not return. */
export async function withoutRebooting(
  { store }: EngineContext,
  causes: readonly CauseView[],
): Promise<readonly CauseView[]> {
  if (!causes.some(({ kind }) => kind === "host")) return causes;
  const round = (await store.maintenance.reboot().newest())?.spec;
  const turn = round?.state === "running" ? currentTurn(round) : undefined;
  if (turn?.boot === undefined) return causes;
  const name = (await store.host(turn.host).read())?.name;
  return causes.filter(({ kind, host }) => kind !== "host" || host !== name);
}

export function fixOf(round: RebootSpec): Message {
  const turn = currentTurn(round);
  const left = round.hosts.filter(({ stage }) => stage !== "done").map(({ host }) => host);
  return message(
    `${turn?.before ? `Host "${turn.host}" may still be drained. ` : ""}Fix the cause, then `,
    "continue: ",
    suggest(
      `host reboot ${left.join(" ")}${round.ifNeeded ? " --needed" : ""}` +
        `${round.withData ? " --with-data" : ""}${round.run ? " --run …" : ""}`,
    ),
    "; or undo the drain: ",
    suggest("host reboot --cancel"),
  );
}

export function viewOf(round: RebootSpec): RebootView {
  return {
    ...round,
    hosts: round.hosts.map(({ host, stage, note }) => ({ host, stage, ...(note && { note }) })),
    ...(round.state === "stopped" && withParts({ fix: fixOf(round) })),
  };
}
