import { formatServiceRef } from "../../base/mod.ts";
import { isProgram } from "../../plan/mod.ts";
import type { RebootSpec, RebootTurnSpec } from "../../store/mod.ts";
import { listOf } from "../board/cause_text.ts";
import type { HostControl } from "../context/host_control.ts";
import type { Deployer } from "../deploy/deployer.ts";
import { servicesOn } from "../hosts/drain.ts";
import type { HostAdmin } from "../hosts/host_admin.ts";
import type { HostsContext } from "../hosts/hosts_context.ts";
import { OwnCopies } from "../hosts/own_copies.ts";
import { isRemoved } from "../service/service_state.ts";
import { findUnwell } from "./round.ts";

export interface TurnParts {
  readonly admin: Pick<HostAdmin, "change">;
  readonly deployer: Pick<Deployer, "replan" | "isUnderway">;
  readonly control: HostControl;
}

/** How long all has to be well after a reboot: what the host has told before it is stale until it has looked again. */
const steadyMs = 10_000;

/** What is to be different about a turn; or why the round has to stop. */
export type TurnNews = Partial<RebootTurnSpec> | { readonly why: string };

/** Does this host's turn in a round of reboots. Each step may be taken again: the agent ends in the middle of it. */
export class OwnTurn {
  readonly #context: HostsContext;
  readonly #parts: TurnParts;
  /** The stage whose change this life of the agent has made. */
  #begun: string | undefined;
  #wellSinceMs: number | undefined;

  constructor(context: HostsContext, parts: TurnParts) {
    this.#context = context;
    this.#parts = parts;
  }

  /** Does what can be done now. */
  async step(round: RebootSpec, turn: RebootTurnSpec): Promise<TurnNews> {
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

  /** Gives the host back what was wanted of it, with its copies of what is on each host. */
  async undoDrain({ by }: RebootSpec, { before }: RebootTurnSpec): Promise<void> {
    if (before === undefined || before.drained) return;
    const { admin, deployer } = this.#parts;
    const change = before.cordoned ? { drained: false } : { cordoned: false };
    const { host } = await admin.change(this.#context.host, { ...change, by });
    await new OwnCopies(this.#context, deployer).look(host);
  }

  async #begin(round: RebootSpec, turn: RebootTurnSpec): Promise<TurnNews> {
    const { host, store } = this.#context;
    if (round.ifNeeded && !round.run && !await this.#parts.control.needsReboot()) {
      return turn.before ? { stage: "returning" } : { stage: "done", note: "needs no reboot" };
    }
    const note = await this.#waitsFor(round);
    if (note) return { note };
    const { cordoned = false, drained = false } = (await store.wanted(host).newest())?.spec ?? {};
    return { stage: "draining", before: turn.before ?? { cordoned, drained } };
  }

  async #drain(round: RebootSpec, turn: RebootTurnSpec): Promise<TurnNews> {
    const { host } = this.#context;
    await this.#once(round, turn, async () => {
      await this.#parts.admin.change(host, { drained: true, data: "leave", by: round.by });
    });
    const leaving = (await servicesOn(this.#context, host)).flatMap((state) =>
      state.instances.filter((each) =>
        each.host === host && each.want === "absent" && !isRemoved(state, each) &&
        isProgram(state.graph?.spec.clout.vertexes.get(each.vertex))
      ).map(({ id }) => `${formatServiceRef(state.ref)}/${id}`)
    );
    const note = leaving.length > 0
      ? `waits for ${listOf(leaving)} to move`
      : await this.#waitsFor(round);
    if (note) return { note };
    return round.run ? { stage: "running" } : this.#toReboot();
  }

  async #run({ id, run, ifNeeded }: RebootSpec): Promise<TurnNews> {
    const { control } = this.#parts;
    const ran = await control.run(id, run!);
    if (ran === "running") return {};
    if (ran !== "done") return { why: `The command failed on "${this.#context.host}": ${ran.why}` };
    return ifNeeded && !await control.needsReboot() ? { stage: "returning" } : this.#toReboot();
  }

  #toReboot(): TurnNews {
    return { stage: "rebooting", boot: this.#context.options.boot };
  }

  async #reboot(round: RebootSpec, turn: RebootTurnSpec): Promise<TurnNews> {
    const { options, recorder } = this.#context;
    if (turn.boot !== options.boot) return { stage: "returning" };
    await this.#once(round, turn, async () => {
      const data = { host: options.hostName };
      await recorder.record({ type: "host-rebooting", by: round.by, data });
      await this.#parts.control.reboot();
    });
    return {};
  }

  async #return(round: RebootSpec, turn: RebootTurnSpec): Promise<TurnNews> {
    const { clock } = this.#context;
    await this.#once(round, turn, () => this.undoDrain(round, turn));
    const note = await this.#waitsFor(round);
    this.#wellSinceMs = note ? undefined : this.#wellSinceMs ?? clock.monotonicMs();
    if (note) return { note };
    if (clock.monotonicMs() - this.#wellSinceMs! < steadyMs) return {};
    return { stage: "done", note: turn.boot ? "rebooted" : "needs no reboot" };
  }

  async #waitsFor({ unwell }: RebootSpec): Promise<string | undefined> {
    const news = (await findUnwell(this.#context)).filter((each) => !unwell.includes(each));
    return news.length > 0 ? `waits for ${listOf(news)}` : undefined;
  }

  async #once({ id }: RebootSpec, { stage }: RebootTurnSpec, act: () => Promise<void>) {
    if (this.#begun === `${id} ${stage}`) return;
    await act();
    this.#begun = `${id} ${stage}`;
    this.#wellSinceMs = undefined;
  }
}
