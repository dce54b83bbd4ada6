import { fail, formatBytes } from "../../../base/mod.ts";
import { exitCodes } from "../../exit_codes.ts";
import type { NamespaceFlags } from "../../parser/flags.ts";
import { parseRef } from "../../parser/service_ref.ts";
import type { CliEnvironment, PendingFile } from "../../environment.ts";
import { awaitWrite } from "../../files/user_files.ts";
import { type AgentFlags, withAgent } from "../../client/with_agent.ts";

export type ExportFlags = AgentFlags & NamespaceFlags & {
  readonly to: string;
  readonly running?: boolean;
};

/** Exports a service's directory as a tar file. An existing file is replaced only after the export succeeds. */
export async function exportData(
  env: CliEnvironment,
  flags: ExportFlags,
  name: string,
  directory: string,
): Promise<number> {
  const ref = parseRef(name, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service, directory };
  if (flags.to === "-" && env.stdout.isTerminal) {
    fail("CLI_USAGE", {
      what: "Cannot write a tar file to a terminal",
      fix: "Write to a file: --to backup.tar; or to a pipe: --to - | ...",
    });
  }
  const file = flags.to === "-" ? undefined : await awaitWrite(flags.to, env.files.begin(flags.to));
  const interrupted = new AbortController();
  const unsubscribe = env.onInterrupt(() => interrupted.abort());
  let sizeBytes = 0;
  const streams = {
    stdout: (bytes: Uint8Array) => {
      sizeBytes += bytes.length;
      return file ? writer.add(bytes) : env.stdout.writeBytes(bytes);
    },
    stderr: (bytes: Uint8Array) => env.stderr.write(new TextDecoder().decode(bytes)),
  };
  const writer = new OrderedWriter(file, (error) => interrupted.abort(error));
  try {
    await withAgent(env, flags, (client) => {
      const query = flags.running ? { running: true } : {};
      return client.attach("exportData", { path, query }, streams, interrupted.signal);
    });
    await awaitWrite(flags.to, writer.end());
    await awaitWrite(flags.to, file?.finish() ?? Promise.resolve());
  } catch (error) {
    const failure = await writer.end().catch((error) => error);
    await file?.discard().catch(() => {});
    if (failure) await awaitWrite(flags.to, Promise.reject(failure));
    if (!interrupted.signal.aborted) throw error;
    env.stderr.write("Nothing was exported; stopped instances start again\n");
    return exitCodes.interrupted;
  } finally {
    unsubscribe();
  }
  if (file) {
    env.stdout.write(`Exported ${directory} to "${flags.to}" (${formatBytes(sizeBytes)})\n`);
  }
  return exitCodes.ok;
}

/** Writes chunks to a file in order. A write error is passed to the callback immediately, and thrown by `end()`. */
class OrderedWriter {
  readonly #file: PendingFile | undefined;
  readonly #failed: (error: unknown) => void;
  #last: Promise<void> = Promise.resolve();

  constructor(file: PendingFile | undefined, failed: (error: unknown) => void) {
    this.#file = file;
    this.#failed = failed;
  }

  /** Resolves when the chunk is written. */
  add(bytes: Uint8Array): Promise<void> {
    const done = this.#last.then(() => this.#file!.write(bytes));
    this.#last = done;
    done.catch(this.#failed);
    return done;
  }

  end(): Promise<void> {
    return this.#last;
  }
}
