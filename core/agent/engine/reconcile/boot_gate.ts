import type { Instance } from "../../../plan/mod.ts";
import type { Files } from "../../../ports/mod.ts";
import type { AgentOptions } from "../../runtime/context/agent_ports.ts";
import { isRemoved, type ServiceState } from "../../services/state/service_state.ts";

/**
 * Returns the instances of a service that this host may not run, though its service manager starts them at a boot. They are
 * stopped before any program with data or secrets starts.
 *
 * A check that bars what the graph wants to run here has to keep the passes that follow from starting it, too.
 */
export type BootCheck = (
  state: ServiceState,
  host: string,
) => readonly Instance[] | Promise<readonly Instance[]>;

/** What a host is asked at a boot, in this order. */
export const bootChecks: BootCheck[] = [movedAway, askedToStop];

/** What others have taken over while this host was away. */
function movedAway(state: ServiceState, host: string): readonly Instance[] {
  return state.instances.filter((each) =>
    each.host === host && each.want === "absent" && !isRemoved(state, each) &&
    state.instances.some((other) => other.id === each.id && other.epoch > each.epoch)
  );
}

/** What somebody has stopped while this host was away. */
function askedToStop({ instances }: ServiceState, host: string): readonly Instance[] {
  return instances.filter((each) => each.host === host && each.want === "stopped");
}

/** Where the gate's unit looks for the agent's word, below the directory of what runs. */
export const wordName = "checked";

/**
 * Holds up programs with data or secrets at a boot, until the agent has looked what may run here. It is a unit of the service
 * manager (`gate_unit.ts`), which waits for a file and opens by itself after a minute.
 *
 * Whatever the agent does before it opens the gate must start no program: that would wait for the gate.
 */
export class BootGate {
  readonly #files: Files;
  readonly #runtime: string;
  readonly #hasUnits: boolean;

  constructor(files: Files, { paths, systemd }: Pick<AgentOptions, "paths" | "systemd">) {
    this.#files = files;
    this.#runtime = paths.runtime;
    this.#hasUnits = systemd !== "none";
  }

  /** Whether it is still open since an earlier life of the agent: the host has not rebooted. */
  async isOpen(): Promise<boolean> {
    return !this.#hasUnits || await this.#files.stat(`${this.#runtime}/${wordName}`) !== undefined;
  }

  /**
   * Lets programs start. It stays open until the host goes down. Where the agent supervises by itself nothing waits: it starts
   * all programs, and none before this.
   */
  async open(): Promise<void> {
    if (!this.#hasUnits) return;
    const path = `${this.#runtime}/${wordName}`;
    if (await this.#files.stat(path)) return;
    await this.#files.makeDirectory(this.#runtime, { parents: true });
    await this.#files.writeNew(path, "");
  }
}
