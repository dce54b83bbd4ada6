import { formatDurationMs, ProblemError, sameJson, toProblem } from "../../../../base/mod.ts";
import { changeDocument, type RebootSpec, type RebootTurnSpec } from "../../../../store/mod.ts";
import type { Kernel } from "../../../engine/mod.ts";
import { Ages } from "../../../runtime/context/ages.ts";
import type { Controller } from "../../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../../runtime/controllers/work_queue.ts";
import { notifyMaintenanceChange } from "../../../runtime/members/peer_requests.ts";
import { recordMaintenanceFailure } from "../../../services/overview/failures.ts";
import { LocalTurn, type TurnParts, type TurnUpdate } from "./local_turn.ts";
import { currentTurn, failureKey, fixOf, hostsNearTurn } from "./round.ts";

/** Poll intervals in heartbeats: for the hosts next to the current turn, and for all other hosts. */
const nearBeats = 1;
const farBeats = 60;

/**
 * Rolling reboots have no leader: each host runs its own turn, and its neighbours stop the round if the turn times out.
 */
export class RebootController {
  readonly #turn: LocalTurn;
  readonly #queue: WorkQueue;
  readonly #ages: Ages;

  constructor(
    private readonly context: Kernel,
    parts: TurnParts,
  ) {
    this.#queue = new WorkQueue(context.clock);
    this.#turn = new LocalTurn(context, parts);
    this.#ages = new Ages(context.clock);
  }

  wake(): void {
    this.#queue.add();
  }

  controller(): Controller {
    return {
      name: "reboots",
      action: "take part in a rolling reboot",
      queue: this.#queue,
      interval: { beats: nearBeats },
      reconcile: async () => {
        const isNear = await this.#advance().catch((error) => {
          if (!(error instanceof ProblemError) || error.problem.code !== "STATE_DAMAGED") {
            throw error;
          }
          // A damaged document is not repaired soon, so a fast retry would only flood the log.
          this.context.logger.log("warning", error.problem.what, { why: error.problem.why });
        });
        return { beats: isNear ? nearBeats : farBeats };
      },
    };
  }

  /** Advances the round. Returns whether this host is next to the current turn. */
  async #advance(): Promise<boolean> {
    const { host, membership, store } = this.context;
    this.#ages.sweep();
    const document = store.maintenance.reboot();
    if (await document.listed() === undefined) return false;
    const round = (await document.newest())?.spec;
    const turn = round && currentTurn(round);
    if (round === undefined || turn === undefined) return false;
    if (round.state === "canceled" && turn.before) {
      // A live host undoes its own drain, which may still be in progress. Any host does so for a host that is down.
      if (turn.host !== host && membership.liveness(turn.host) === "alive") return true;
      await this.#turn.undoDrain(round, turn);
      await this.#write(round, turn, { before: undefined });
    }
    if (round.state !== "running") return false;
    const isLate = this.#ages.ageMs(`${round.id} ${turn.host} ${turn.stage}`) > round.waitMs;
    if (isLate) await this.#write(round, turn, { why: describeTimeout(round, turn) });
    else if (turn.host === host) await this.#write(round, turn, await this.#step(round, turn));
    return hostsNearTurn(round).includes(host);
  }

  async #step(round: RebootSpec, turn: RebootTurnSpec): Promise<TurnUpdate> {
    try {
      return await this.#turn.step(round, turn);
    } catch (error) {
      const { code, what, why } = toProblem(error, "reboot");
      if (code.startsWith("STATE_")) throw error;
      return { why: `On "${turn.host}": ${why ? `${what}: ${why}` : what}` };
    }
  }

  /** Writes the update only if the stored round still equals `round`. */
  async #write(round: RebootSpec, turn: RebootTurnSpec, update: TurnUpdate): Promise<void> {
    let written: RebootSpec | undefined;
    await changeDocument(this.context.store.maintenance.reboot(), (now) => {
      const next = JSON.parse(JSON.stringify(applyUpdate(round, turn, update)));
      written = sameJson(now, round) && !sameJson(next, round) ? next : undefined;
      return written;
    });
    if (written === undefined || sameJson(Object.keys(update), ["note"])) return;
    this.wake();
    notifyMaintenanceChange(this.context, hostsNearTurn(written));
    const { state, why } = written;
    if (state === round.state) return;
    await this.context.recorder.record({ type: "reboots-ended", data: { state, why } });
    if (why === undefined) return;
    const title = `The rolling reboot has stopped at ${turn.host}`;
    const fix = fixOf(written);
    await recordMaintenanceFailure(this.context, failureKey, { kind: "reboot", title, why, fix });
  }
}

function applyUpdate(round: RebootSpec, turn: RebootTurnSpec, update: TurnUpdate): RebootSpec {
  if ("why" in update) return { ...round, state: "stopped", why: update.why };
  const next = { ...turn, ...(update.stage && { note: undefined }), ...update };
  const hosts = round.hosts.map((each) => each === turn ? next : each);
  const isOver = round.state === "running" && hosts.every(({ stage }) => stage === "done");
  return { ...round, hosts, ...(isOver && { state: "done" }) };
}

function describeTimeout({ waitMs }: RebootSpec, { host, stage, note }: RebootTurnSpec): string {
  const late = {
    waiting: "has not begun its turn",
    draining: "is not drained",
    running: "still runs the command",
    rebooting: note ? "has not rebooted" : "has not come back",
    returning: "is back, but the cluster is not healthy",
    done: "",
  }[stage];
  return `Host "${host}" ${late} after ${formatDurationMs(waitMs)}${note ? `: it ${note}` : ""}`;
}
