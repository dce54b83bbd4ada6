/**
 * Caches the built-in plugins' listings of the firewall while the kernel's rule set keeps its generation. With 50 applications, the
 * listings would cost more than all other checks of the packet path.
 */
import { firewallPrograms } from "../../../plugin/mod.ts";
import type { Command, CommandResult, PacketPath, Processes } from "../../../ports/mod.ts";

export class RuleListings implements Pick<Processes, "run"> {
  #generation: number | undefined;
  readonly #results = new Map<string, CommandResult>();

  constructor(
    private readonly processes: Pick<Processes, "run">,
    private readonly path: Pick<PacketPath, "rulesGeneration"> | undefined,
  ) {}

  async run(command: Command): Promise<CommandResult> {
    const generation = firewallPrograms.includes(command.argv[0])
      ? this.path?.rulesGeneration()
      : undefined;
    if (generation === undefined) return await this.processes.run(command);
    if (generation !== this.#generation) this.#results.clear();
    this.#generation = generation;
    const key = command.argv.join(" ");
    const result = this.#results.get(key) ?? await this.processes.run(command);
    if (result.exit === 0) this.#results.set(key, result);
    return result;
  }
}
