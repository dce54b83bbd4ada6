/**
 * Fences an outdated copy of the state. After a restore, the old copy can return with its server. A host that follows it would run
 * exclusive instances a second time.
 *
 * Each restore gives its copy a higher serial, and each host gossips the serial of its copy. A host records the highest serial on its
 * own disk, and is isolated while its copy has a lower one. `copy_poll.ts` covers the hosts that gossip does not reach.
 */
import { message, Mutex, type Problem, problem, sameJson, suggest } from "../../../base/mod.ts";
import { type AgentSpec, isDamaged } from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import type { Controller } from "../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../runtime/controllers/work_queue.ts";

/** A mount can be replaced between two heartbeats, so the copy is checked regularly after a restore. */
const currentBeats = 5;

type Evidence = Pick<AgentSpec, "newestCopy" | "removedBy">;

export class CopyFence {
  readonly #queue: WorkQueue;
  readonly #mutex = new Mutex();
  #evidence: Evidence;
  #saved: Evidence;
  #serial = 0;
  #hasAskedPeers = false;

  /** @param checkRestore Pauses the host if it has not added its mirror to the current copy yet. */
  constructor(
    private readonly context: AgentContext,
    { newestCopy, removedBy }: Evidence,
    private readonly checkRestore: () => Promise<void>,
  ) {
    this.#queue = new WorkQueue(context.clock);
    this.#evidence = this.#saved = { newestCopy, removedBy };
  }

  /** The answer to other hosts. */
  get status(): { readonly serial: number; readonly isInUse: boolean } {
    const { fence, heartbeat } = this.context;
    return { serial: this.#serial, isInUse: fence.stateCopy !== "outdated" && !heartbeat.problem };
  }

  noteCopy(host: string, serial = 0): void {
    if (serial <= (this.#evidence.newestCopy?.serial ?? 0)) return;
    this.#evidence = { ...this.#evidence, newestCopy: { serial, host } };
    this.#queue.add();
  }

  noteRemoval(removedBy: Evidence["removedBy"]): void {
    this.#evidence = { ...this.#evidence, removedBy };
    this.#queue.add();
  }

  /** Lets fenced instances start, unless the peers' answers have shown that the copy is outdated. */
  notePeersAsked(): void {
    if (!this.#hasAskedPeers) this.#queue.add();
    this.#hasAskedPeers = true;
  }

  /** Isolates the host if its copy is outdated, and otherwise checks for a restore. */
  check(): Promise<void> {
    return this.#mutex.run(async () => {
      const { fence, isolation, logger, membership, options } = this.context;
      const hasAskedPeers = this.#hasAskedPeers;
      const witness = await this.#findWitness();
      const outdated = witness === undefined ? undefined : outdatedCopy(options.state, witness);
      if (outdated === undefined) await this.checkRestore();
      else if (fence.stateCopy !== "outdated") {
        logger.log("error", outdated.what, { why: outdated.why, fix: outdated.fix });
      }
      membership.announceState({ serial: this.#serial || undefined, isOutdated: outdated && true });
      isolation.setOutdated(outdated);
      await fence.setStateCopy(outdated ? "outdated" : hasAskedPeers ? "current" : "unconfirmed");
    });
  }

  controller(): Controller {
    const { fence, isolation, membership } = this.context;
    const note = (host: string): void =>
      this.noteCopy(host, membership.stateFacts.get(host)?.serial);
    return {
      name: "state-copy",
      action: "check whether the state is outdated",
      queue: this.#queue,
      triggers: [() => {
        // Gossip runs before the controllers do, and reports each change only once.
        for (const host of membership.stateFacts.keys()) note(host);
        return membership.onStateFacts(note);
      }],
      retryDelay: { beats: 1 },
      runsWhileIsolated: true,
      isDetached: true,
      reconcile: async () => {
        try {
          if (!isolation.isUnreachable) await this.check();
        } finally {
          await this.#save();
        }
        if (fence.stateCopy !== "current") return { beats: 1 };
        const { newestCopy, removedBy } = this.#evidence;
        return newestCopy || removedBy ? { beats: currentBeats } : undefined;
      },
    };
  }

  /** Returns a host that has used a newer copy. */
  async #findWitness(): Promise<string | undefined> {
    const { host, store } = this.context;
    // Evidence that arrives during the read may be about a restore to this very share.
    const { newestCopy, removedBy } = this.#evidence;
    try {
      this.#serial = (await store.mirror.stateCopy().newest())?.spec.serial ?? 0;
    } catch (error) {
      // One damaged file must not isolate every host.
      if (isDamaged(error)) return undefined;
      throw error;
    }
    this.noteCopy(host, this.#serial);
    if (newestCopy && newestCopy.serial > this.#serial) return newestCopy.host;
    if (removedBy && (await store.heartbeat(removedBy.host) ?? "") === removedBy.heartbeat) {
      return removedBy.host;
    }
  }

  async #save(): Promise<void> {
    const evidence = this.#evidence;
    if (sameJson(evidence, this.#saved)) return;
    const { agent } = this.context.own;
    const spec = await agent.read();
    if (spec) await agent.write(JSON.parse(JSON.stringify({ ...spec, ...evidence })));
    this.#saved = evidence;
  }
}

function outdatedCopy(state: string, witness: string): Problem {
  return problem("AGENT_ISOLATED", {
    what: `The state in "${state}" is an outdated copy`,
    why: `The state was restored elsewhere, and host "${witness}" has switched to the new copy. ` +
      "This host has stopped its exclusive instances, and starts nothing",
    fix: message(
      "Mount the restored state on this host, then run: ",
      suggest("seed --install --state DIR"),
      ". A host that was removed must join again instead",
    ),
  });
}
