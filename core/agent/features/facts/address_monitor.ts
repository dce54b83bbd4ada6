/**
 * Notices that the host has lost the address on which the agent listens. The listeners, the certificate, the host's record
 * and the plugins' input all contain the address, so the agent adopts a new address by restarting.
 */
import { type Problem, waitAtMost } from "../../../base/mod.ts";
import type { HostSettings } from "../../../ports/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { isAddressMissing } from "../hosts/enrollment/advertised_address.ts";
import { findCurrentAddress } from "./current_address.ts";

/** A restart of the network service removes the address for a few seconds. */
const missingGraceMs = 9_000;
/** Shared storage may hang, because its connection has the old address. */
const announceMsMax = 3_000;

export class AddressMonitor {
  #missingSinceMs: number | undefined;
  #problem: Problem | undefined;
  #mustRestart = false;

  constructor(private readonly context: AgentContext, private readonly settings: HostSettings) {}

  /** The reason why the agent cannot replace its lost address. */
  get problem(): Problem | undefined {
    return this.#problem;
  }

  /** Whether the monitor has stopped the agent in order to adopt another address. */
  get mustRestart(): boolean {
    return this.#mustRestart;
  }

  async check(): Promise<void> {
    const { clock, files, logger, options, own } = this.context;
    const { settings } = this;
    const address = options.listen.api.host;
    if (!isAddressMissing(address, settings.addresses())) {
      if (this.#problem) logger.log("info", `This host has its address ${address} again`);
      this.#missingSinceMs = this.#problem = undefined;
      return;
    }
    this.#missingSinceMs ??= clock.monotonicMs();
    if (clock.monotonicMs() - this.#missingSinceMs < missingGraceMs) return;
    // An administrator may have written another address into the file.
    const configured = await own.agent.read();
    if (configured === undefined) return;
    const choice = await findCurrentAddress({ files, settings }, options, configured);
    if ("waits" in choice) {
      const { code, what, why, fix } = choice.waits;
      if (this.#problem === undefined) logger.log("error", what, { code, why, fix });
      this.#problem = choice.waits;
    } else if (choice.address !== address) await this.#restart(address, choice.address);
  }

  async #restart(from: string, to: string): Promise<void> {
    const { clock, heartbeat, isolation, logger, shutdown } = this.context;
    logger.log("warning", "Restarting the agent, because the host's address has changed", {
      from,
      to,
    });
    // Gossip no longer reaches this host, so a pause of the heartbeat would otherwise cause a failover.
    if (!isolation.problem) {
      // The heartbeat controller logs a failure, and the restart is needed in any case.
      await waitAtMost(clock, announceMsMax, heartbeat.beatBeforeRestart().catch(() => {}));
    }
    this.#mustRestart = true;
    shutdown.abort();
  }
}
