/** The optional paths that have worked on this host. They are kept on disk, because a new firewall rule often takes effect at a boot. */
import { sameJson } from "../../../base/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { ignoreFileError } from "../../services/claims/listeners.ts";

/** The oldest keys are dropped first. A key outlives its check, because a check exists only while its program is ready. */
const keysMax = 4_096;

export class PassedPaths {
  #keys: readonly string[] | undefined;
  readonly #file: string;

  constructor(private readonly context: Pick<AgentContext, "files" | "options">) {
    this.#file = `${context.options.own}/passed-paths`;
  }

  /** Adds keys, and returns all keys. */
  async add(keys: readonly string[]): Promise<ReadonlySet<string>> {
    const { files } = this.context;
    const before = this.#keys ??
      (await files.readText(this.#file).catch(ignoreFileError))?.split("\n") ?? [];
    this.#keys = [...new Set([...before, ...keys])].slice(-keysMax);
    if (!sameJson(before, this.#keys)) {
      await files.replace(this.#file, this.#keys.join("\n"), { temporary: `${this.#file}.new` })
        .catch(ignoreFileError);
    }
    return new Set(this.#keys);
  }
}
