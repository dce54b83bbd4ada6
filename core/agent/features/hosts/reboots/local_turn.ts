import {
  formatDurationMs,
  formatServiceRef,
  listOf,
  type Problem,
  suggest,
} from "../../../../base/mod.ts";
import type { RebootSpec, RebootTurnSpec } from "../../../../store/mod.ts";
import type { Kernel } from "../../../engine/mod.ts";
import type { HostControl } from "../../../runtime/context/host_control.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { hasData } from "../../../services/state/why_not_ready.ts";
import { servicesOn } from "../admin/drain.ts";
import type { HostHandler } from "../admin/host_handler.ts";
import { rehearse } from "../rehearsal/rehearse.ts";
import { describeHeals, describeMoves, describeUnhealthy } from "./wait_causes.ts";

export interface TurnParts {
  readonly admin: Pick<HostHandler, "change">;

  readonly control: HostControl;
}

/**
 * How long all services must be healthy after a reboot. The host's status is stale until it has observed its instances.
 */
const healthyPeriodMs = 10_000;

/** An update of this host's turn, or the reason to stop the round. */
export type TurnUpdate = Partial<RebootTurnSpec> | { readonly why: string };

/** Runs this host's turn in a rolling reboot. Every stage is idempotent, because the agent stops during the turn. */
export class LocalTurn {
  /** The last stage whose action this agent process has performed. */
  #performedStage: string | undefined;
  #healthySinceMs: number | undefined;
  /** The errors of the last drain, by service. */
  #drainErrors: ReadonlyMap<string, Problem | undefined> = new Map();

  constructor(private readonly context: Kernel, private readonly parts: TurnParts) {}

  /** Advances the turn as far as possible without waiting. */
  async step(round: RebootSpec, turn: RebootTurnSpec): Promise<TurnUpdate> {
    switch (turn.stage) {
      case "waiting":
        return await this.#begin(round, turn);
      case "draining":
        return await this.#drain(round, turn);
      case "running":
        return await this.#run(round);
      case "rebooting":
        return await this.#reboot(round, turn);
      case "returning":
        return await this.#return(round, turn);
      case "done":
        return {};
    }
  }

  /** Restores the desired state of the turn's host from before the drain, and its `each_host` replicas. */
  async undoDrain({ by }: RebootSpec, { before, host }: RebootTurnSpec): Promise<void> {
    if (before === undefined || before.drained) return;
    const { store } = this.context;
    if (await store.host(host).read() === undefined) return; // The host was removed.
    // An uncordon would also clear the mark of a lost host.
    const isLost = (await store.wanted(host).newest())?.spec.lost;
    const change = before.cordoned || isLost ? { drained: false } : { cordoned: false };
    await this.parts.admin.change(host, { ...change, by });
  }

  async #begin(round: RebootSpec, turn: RebootTurnSpec): Promise<TurnUpdate> {
    const { host, store } = this.context;
    if (round.ifNeeded && !round.run && !await this.parts.control.needsReboot()) {
      return turn.before ? { stage: "returning" } : { stage: "done", note: "needs no reboot" };
    }
    const note = await describeUnhealthy(this.context, round.unwell) ??
      await describeHeals(this.context);
    if (note) return { note };
    const { cordoned = false, drained = false } = (await store.wanted(host).newest())?.spec ?? {};
    return { stage: "draining", before: turn.before ?? { cordoned, drained } };
  }

  async #drain(round: RebootSpec, turn: RebootTurnSpec): Promise<TurnUpdate> {
    const { host } = this.context;
    await this.#once(round, turn, async () => {
      const data = round.withData ? "move" : "leave";
      const change = { drained: true, data, by: round.by } as const;
      const { services } = await this.parts.admin.change(host, change);
      this.#drainErrors = new Map(services.map(({ ref, problems }) => [
        formatServiceRef(ref),
        problems.find(({ severity }) => severity === "error"),
      ]));
    });
    const states = await servicesOn(this.context, host);
    const note = describeMoves(states, host) ?? await describeUnhealthy(this.context, round.unwell);
    if (note) return { note };
    const why = round.withData && await this.#whyDataStayed(states);
    if (why) return { why };
    return round.run ? { stage: "running" } : this.#toReboot();
  }

  /** Detects a failed move of data. Rebooting anyway would cause downtime that the preview did not show. */
  async #whyDataStayed(states: readonly ServiceState[]): Promise<string | undefined> {
    const { host } = this.context;
    const { instances } = await rehearse(this.context, { drain: [host], withData: true });
    for (const state of states) {
      const service = formatServiceRef(state.ref);
      const stayed = state.instances.find((each) =>
        each.host === host && each.want !== "absent" && hasData(state, each) &&
        instances.some(({ ref, instance, fate }) =>
          fate === "moves" && instance === each.id && formatServiceRef(ref) === service
        )
      );
      if (stayed === undefined) continue;
      const error = this.#drainErrors.get(service);
      return `${service}/${stayed.id} could not leave host "${host}" with its data. ` +
        (error
          ? [error.what, error.why].filter(Boolean).join(": ")
          : `See: ${suggest(`event list ${service}`)}`);
    }
    return undefined;
  }

  async #run({ id, run, ifNeeded }: RebootSpec): Promise<TurnUpdate> {
    const { control } = this.parts;
    const ran = await control.run(id, run!);
    if (ran === "running") {
      return { note: `waits for the command. Its output: journalctl -u khutulun-patch-${id}` };
    }
    if (ran !== "done") return { why: `The command failed on "${this.context.host}": ${ran.why}` };
    return ifNeeded && !await control.needsReboot() ? { stage: "returning" } : this.#toReboot();
  }

  #toReboot(): TurnUpdate {
    return { stage: "rebooting", boot: this.context.options.boot };
  }

  async #reboot(round: RebootSpec, turn: RebootTurnSpec): Promise<TurnUpdate> {
    const { options, recorder } = this.context;
    if (turn.boot !== options.boot) return { stage: "returning" };
    if (!this.#hasPerformed(round, turn)) {
      const holders = await this.parts.control.inhibitors();
      if (holders.length > 0) return { note: `waits for the inhibitor lock of ${listOf(holders)}` };
      const note = await describeHeals(this.context);
      if (note) return { note };
      // Clear the turn's wait note first, because the host cannot update the note while it is down.
      if (turn.note) return { note: undefined };
    }
    await this.#once(round, turn, async () => {
      const data = { host: options.hostName };
      await recorder.record({ type: "host-rebooting", by: round.by, data });
      await this.parts.control.reboot();
    });
    return {};
  }

  async #return(round: RebootSpec, turn: RebootTurnSpec): Promise<TurnUpdate> {
    const { clock } = this.context;
    await this.#once(round, turn, () => this.undoDrain(round, turn));
    const note = await describeUnhealthy(this.context, round.unwell);
    this.#healthySinceMs = note ? undefined : this.#healthySinceMs ?? clock.monotonicMs();
    if (note) return { note };
    if (clock.monotonicMs() - this.#healthySinceMs! < healthyPeriodMs) {
      return {
        note: `waits until all services have been ready for ${formatDurationMs(healthyPeriodMs)}`,
      };
    }
    return { stage: "done", note: turn.boot ? "rebooted" : "needs no reboot" };
  }

  #hasPerformed({ id }: RebootSpec, { stage }: RebootTurnSpec): boolean {
    return this.#performedStage === `${id} ${stage}`;
  }

  async #once(round: RebootSpec, turn: RebootTurnSpec, act: () => Promise<void>) {
    if (this.#hasPerformed(round, turn)) return;
    await act();
    this.#performedStage = `${round.id} ${turn.stage}`;
    this.#healthySinceMs = undefined;
  }
}
