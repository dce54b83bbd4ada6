import type { ExecStreams } from "../../../api/mod.ts";
import { exitCodes } from "../../exit_codes.ts";
import type { ServiceFlags } from "../../parser/service_flags.ts";
import { parseRef } from "../../parser/service_ref.ts";
import type { CliEnvironment } from "../../environment.ts";
import { withAgent } from "../../client/with_agent.ts";
import { explainLostAccess } from "../../client/lost_access.ts";

export type ExecFlags = ServiceFlags & {
  readonly interactive?: boolean;
  readonly tty?: boolean;
  readonly oneOff?: boolean;
};

/** The remote terminal's size if stdin is not a terminal. */
const defaultSize = { rows: 24, columns: 80 };

export async function execInstance(
  env: CliEnvironment,
  flags: ExecFlags,
  ...words: string[]
): Promise<number> {
  const [name, instance, ...argv] = words;
  const ref = parseRef(name, flags.namespace);
  const terminal = flags.tty
    ? { ...env.terminal?.size() ?? defaultSize, term: env.terminal?.type ?? "dumb" }
    : {};
  const input = {
    path: { namespace: ref.namespace, name: ref.service },
    query: { instance, argv, ...terminal, ...(flags.oneOff && { oneOff: true }) },
  };
  const interrupted = new AbortController();
  const unsubscribe = env.onInterrupt(() => interrupted.abort());
  const restoreTerminal = flags.tty
    ? env.terminal?.lend({ keys: flags.interactive ?? false })
    : undefined;
  try {
    return await withAgent(
      env,
      flags,
      (client) =>
        client.exec(input, execStreams(env, flags), interrupted.signal).catch((error) =>
          explainLostAccess(client, error)
        ),
    );
  } catch (error) {
    if (interrupted.signal.aborted) return exitCodes.interrupted;
    throw error;
  } finally {
    restoreTerminal?.();
    unsubscribe();
  }
}

/**
 * Connects the local streams to the remote command. With `--tty` but not `--interactive`, stdin is omitted instead of
 * empty, because EOF would end a shell.
 */
function execStreams(env: CliEnvironment, flags: ExecFlags): ExecStreams {
  const { terminal } = env;
  return {
    ...(flags.interactive ? { stdin: env.stdin() } : !flags.tty && { stdin: emptyStream() }),
    stdout: (bytes) => env.stdout.writeBytes(bytes),
    stderr: (bytes) => env.stderr.writeBytes(bytes),
    ...(flags.tty && terminal && {
      onResize(callback) {
        callback(terminal.size()); // the size may have changed since the request
        return terminal.onResize(callback);
      },
    }),
  };
}

function emptyStream(): ReadableStream<Uint8Array> {
  return new ReadableStream({ start: (controller) => controller.close() });
}
