import type { Logger, Processes } from "../../../../ports/mod.ts";
import { describeFailure } from "../../../runtime/context/commands.ts";

/** The commands by which secrets are encrypted for this host alone, and opened without Khutulun. */
export interface Encryption {
  /** Encrypts standard input to standard output. */
  encrypt(name: string): readonly string[];
  /** Opens a file to standard output. */
  decrypt(name: string, path: string): readonly string[];
}

/** A chip may take seconds. */
const trialMsMax = 30_000;

/**
 * Finds out, once in the agent's life, whether systemd-creds(1) can encrypt here: it came with systemd 250, for users other than
 * root with 256, and refuses where the host keeps nothing through a boot.
 */
export class HostEncryption {
  readonly #processes: Pick<Processes, "run">;
  readonly #logger: Logger;
  readonly #commands: Encryption;
  #found: Promise<Encryption | undefined> | undefined;

  constructor(
    processes: Pick<Processes, "run">,
    logger: Logger,
    { mode }: { readonly mode: "system" | "user" },
  ) {
    this.#processes = processes;
    this.#logger = logger;
    this.#commands = systemdCreds(mode);
  }

  /** Returns how secrets are encrypted; nothing where the host cannot. */
  find(): Promise<Encryption | undefined> {
    return this.#found ??= this.#try();
  }

  async #try(): Promise<Encryption | undefined> {
    const word = "khutulun";
    let stdin = word;
    for (const argv of [this.#commands.encrypt(word), this.#commands.decrypt(word, "-")]) {
      const result = await this.#processes.run({ argv, stdin, timeoutMs: trialMsMax });
      if (result.exit !== 0) {
        const why = describeFailure(argv, result, trialMsMax);
        this.#logger.log("info", "Secrets are stored on this host without encryption", { why });
        return undefined;
      }
      stdin = result.stdout;
    }
    return stdin === word ? this.#commands : undefined;
  }
}

/**
 * Bound to the host's key, and to its TPM where there is one, but to none of its registers: those change with updates of the
 * firmware, and no secret could be opened after one.
 */
function systemdCreds(mode: "system" | "user"): Encryption {
  const command = (verb: string) => ["systemd-creds", ...mode === "user" ? ["--user"] : [], verb];
  return {
    encrypt: (name) => [...command("encrypt"), `--name=${name}`, "--tpm2-pcrs=", "-", "-"],
    decrypt: (name, path) => [...command("decrypt"), `--name=${name}`, path, "-"],
  };
}
