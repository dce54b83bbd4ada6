import { compareStrings, fail, mapConcurrently, message, suggest } from "../../../../base/mod.ts";
import { changeDocument, type RebootSpec, type RebootTurnSpec } from "../../../../store/mod.ts";
import { askedNow } from "../../../engine/deploy/write_draft.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { HostControl } from "../../../runtime/context/host_control.ts";
import type { RequestedBy } from "../../../runtime/context/progress.ts";
import {
  notifyMaintenanceChange,
  requestMaintenance,
} from "../../../runtime/members/peer_requests.ts";
import { recordMaintenanceFailure } from "../../../services/overview/failures.ts";
import { findHost, listHosts } from "../admin/list_hosts.ts";
import type { RebootController } from "./reboot_controller.ts";
import { currentTurn, failureKey, findUnhealthy, hostsNearTurn, viewOf } from "./round.ts";
import type { RebootRequest, RebootView } from "./views.ts";

const defaultStageTimeoutMs = 20 * 60_000;
const probeConcurrency = 16;

/** Handles the requests that start, show and cancel a rolling reboot. */
export class RebootHandler {
  constructor(
    private readonly context: EngineContext,
    private readonly controller: RebootController,
    private readonly control: HostControl,
  ) {}

  async begin(request: RebootRequest & RequestedBy): Promise<RebootView> {
    const { run, ifNeeded, withData, waitMs = defaultStageTimeoutMs, dryRun, by } = request;
    const document = this.context.store.maintenance.reboot();
    refuseRunning((await document.newest())?.spec);
    const hosts = await this.#planTurns(request);
    const round: RebootSpec = {
      id: this.context.random.bytes(4).toHex(),
      ...askedNow(this.context, by),
      ...(run !== undefined && { run }),
      ...(ifNeeded && { ifNeeded }),
      ...(withData && { withData }),
      waitMs,
      // The round waits for a held update, because a drain would give the old replicas the new version.
      unwell: await findUnhealthy(this.context, ["held"]),
      hosts,
      state: "running",
    };
    if (dryRun) {
      const { needed: stateHosts } = this.context.stateLocation;
      return {
        ...viewOf(completeIfNoTurnRemains(round)),
        ...(stateHosts.length > 0 && { stateHosts }),
      };
    }
    const written = await changeDocument(document, (before) => {
      refuseRunning(before);
      return completeIfNoTurnRemains(before ? carryOverDrain(round, before) : round);
    });
    return await this.#announce(written!.spec);
  }

  async get(): Promise<RebootView> {
    const { membership, store } = this.context;
    const round = (await store.maintenance.reboot().newest())?.spec ?? refuseNone();
    const turn = round.state === "running" ? currentTurn(round) : undefined;
    // A host that is down cannot record the cause of the wait itself.
    if (!turn || turn.stage === "rebooting" || membership.liveness(turn.host) === "alive") {
      return viewOf(round);
    }
    const unresponsive = { ...turn, note: "waits for its agent, which does not respond" };
    return viewOf({
      ...round,
      hosts: round.hosts.map((each) => each === turn ? unresponsive : each),
    });
  }

  async cancel({ by }: RequestedBy): Promise<RebootView> {
    const written = await changeDocument(this.context.store.maintenance.reboot(), (before) => {
      const isOpen = before?.state === "running" || before?.state === "stopped";
      return isOpen ? { ...before, state: "canceled" as const } : refuseNone();
    });
    await this.context.recorder.record({ type: "reboots-ended", by, data: { state: "canceled" } });
    return await this.#announce(written!.spec);
  }

  async #announce(round: RebootSpec): Promise<RebootView> {
    await recordMaintenanceFailure(this.context, failureKey, undefined);
    this.controller.wake();
    notifyMaintenanceChange(this.context, hostsNearTurn(round));
    return viewOf(round);
  }

  /**
   * Probes each host, so that a host that is down or cannot reboot rejects the round. This host goes last by default.
   */
  async #planTurns(
    { hosts: named, ifNeeded, run, withData }: RebootRequest,
  ): Promise<RebootTurnSpec[]> {
    const { host: self } = this.context;
    const all = await listHosts(this.context);
    const ids = named?.map((each) => findHost(each, all).id) ??
      all.filter(({ lost, liveness }) => !lost && liveness !== "left").map(({ id }) => id)
        .sort((a, b) => Number(a === self) - Number(b === self) || compareStrings(a, b));
    const probe = { ask: "reboot", ...(withData && { withData }) } as const;
    return await mapConcurrently([...new Set(ids)], probeConcurrency, async (host) => {
      const needsReboot = host === self
        ? await this.control.needsReboot()
        : (await requestMaintenance(this.context, host, probe, "begin a reboot")).needsReboot;
      const isSkipped = ifNeeded && run === undefined && !needsReboot;
      return isSkipped
        ? { host, stage: "done", note: "needs no reboot" }
        : { host, stage: "waiting" };
    });
  }
}

/** Carries over the original desired state of a host that the previous round left drained. */
function carryOverDrain(round: RebootSpec, before: RebootSpec): RebootSpec {
  const left = currentTurn(before);
  const hosts = round.hosts.map((each): RebootTurnSpec =>
    each.host === left?.host && left.before
      ? { host: each.host, stage: "waiting", before: left.before }
      : each
  );
  return { ...round, hosts };
}

function completeIfNoTurnRemains(round: RebootSpec): RebootSpec {
  return currentTurn(round) ? round : { ...round, state: "done" };
}

function refuseRunning(round: RebootSpec | undefined): void {
  if (round?.state !== "running") return;
  fail("AGENT_REBOOT_CONFLICT", {
    what: "Cannot start a rolling reboot: another one is in progress",
    why: `${round.by} began it at ${round.at}, and it is at host "${currentTurn(round)?.host}"`,
    fix: message(
      "Follow it: ",
      suggest("host reboot --status"),
      "; or end it: ",
      suggest("host reboot --cancel"),
    ),
  });
}

function refuseNone(): never {
  fail("AGENT_REBOOT_UNKNOWN", {
    what: "No rolling reboot is in progress",
    fix: message("Begin one: ", suggest("host reboot --needed")),
  });
}
