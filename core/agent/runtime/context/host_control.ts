/** Patches and reboots the machine. Every method throws a `ProblemError` on failure. */
export interface HostControl {
  /** Whether installed updates require a reboot. */
  needsReboot(): Promise<boolean>;
  /**
   * Starts a shell command once per id, and returns its status. The command outlives the agent, because it may upgrade
   * the agent.
   */
  run(id: string, line: string): Promise<"running" | "done" | { readonly why: string }>;
  /** Describes the programs that hold an inhibitor lock against a shutdown. */
  inhibitors(): Promise<readonly string[]>;
  reboot(): Promise<void>;
}
