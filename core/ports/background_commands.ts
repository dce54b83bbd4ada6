import type { Command, CommandResult } from "./processes.ts";

export interface BackgroundCommandSpec extends Omit<Command, "outputBytesMax"> {
  /** The description of the command's unit, as `systemctl` shows it. */
  readonly description: string;
  /** Stored with the command, so that a restarted agent can identify the command. */
  readonly note: string;
  /** The time between SIGTERM and SIGKILL when the command is stopped. */
  readonly graceMs: number;
  /** A build yields CPU and memory to the workloads, leaves no process behind, and keeps more of its output. */
  readonly isBuild?: boolean;
  /** The systemd slice of the command's unit. */
  readonly slice?: string;
}

export interface BackgroundWaitOptions {
  /** Receives the newest complete line of output, of either stream. */
  readonly onLine: (line: string) => void;
  /** Stops the command: its process group gets one SIGTERM, and SIGKILL after `graceMs`. So does the timeout. */
  readonly stop: AbortSignal;
  /** Ends the wait and leaves the command running. */
  readonly detach: AbortSignal;
}

export interface BackgroundCommand {
  readonly note: string;
  /** How long ago the command had been started when it was listed. */
  readonly ageMs: number;
  /** Returns the command's result and deletes its record. Returns `undefined` after `detach`. */
  wait(options: BackgroundWaitOptions): Promise<CommandResult | undefined>;
}

/** Commands that outlive the agent. Each runs in a systemd unit of its own, or in its own session on a host without systemd. */
export interface BackgroundCommands {
  /** If the command cannot be started, `wait()` reports the failure. */
  start(spec: BackgroundCommandSpec): Promise<BackgroundCommand>;
  /** Returns the commands of this boot whose results nobody has collected. Call it before the first `start()`. */
  list(): Promise<BackgroundCommand[]>;
}
