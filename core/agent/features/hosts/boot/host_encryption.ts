import type { Logger, Processes } from "../../../../ports/mod.ts";
import { describeFailure } from "../../../runtime/context/commands.ts";
import { runProbe } from "../../../runtime/context/run_probe.ts";

/** Commands that encrypt a secret for this host (stdin to stdout), and decrypt a file to stdout without Khutulun. */
export interface Encryption {
  encrypt(name: string): readonly string[];
  decrypt(name: string, path: string): readonly string[];
}

/** The timeout of an encryption probe. A TPM may take several seconds. */
const probeTimeoutMs = 30_000;

/**
 * Probes once per agent process whether systemd-creds(1) works. It needs systemd 250 (256 for non-root users), and
 * storage that survives a reboot.
 */
export class HostEncryption {
  #probeResult: Promise<Encryption | undefined> | undefined;

  constructor(
    private readonly processes: Pick<Processes, "run">,
    private readonly logger: Logger,
    private readonly options: { readonly mode: "system" | "user" },
  ) {}

  /** Returns the commands, or `undefined` if this host cannot encrypt. Throws if that is unknown. */
  find(): Promise<Encryption | undefined> {
    return this.#probeResult ??= this.#probe().catch((error) => {
      this.#probeResult = undefined;
      throw error;
    });
  }

  async #probe(): Promise<Encryption | undefined> {
    const commands = systemdCreds(this.options.mode);
    const sample = "khutulun";
    let stdin = sample;
    for (const argv of [commands.encrypt(sample), commands.decrypt(sample, "-")]) {
      const result = await runProbe(this.processes, { argv, stdin, timeoutMs: probeTimeoutMs });
      if (result.exit !== 0) {
        const why = describeFailure(argv, result, probeTimeoutMs);
        this.logger.log("info", "Secrets are stored on this host without encryption", { why });
        return undefined;
      }
      stdin = result.stdout;
    }
    return stdin === sample ? commands : undefined;
  }
}

/** Binds secrets to the host key and the TPM, but to no PCRs: a firmware update would make the secrets unreadable. */
function systemdCreds(mode: "system" | "user"): Encryption {
  const command = (verb: string) => ["systemd-creds", ...mode === "user" ? ["--user"] : [], verb];
  return {
    encrypt: (name) => [...command("encrypt"), `--name=${name}`, "--tpm2-pcrs=", "-", "-"],
    decrypt: (name, path) => [...command("decrypt"), `--name=${name}`, path, "-"],
  };
}
