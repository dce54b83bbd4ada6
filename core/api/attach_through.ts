import { message, suggest, withParts } from "../base/mod.ts";
import type { LogOptions, RemoteAttachRequest } from "../agent/mod.ts";
import type { AttachedProcess, TerminalOptions, TerminalSize } from "../ports/mod.ts";
import type { Client, ExecStreams } from "./client.ts";
import { formatLogPosition, formatLogPositions, parseLogPositions } from "./log_positions.ts";
import { Output } from "./output.ts";
import { ProblemsError, toProblems } from "./problems_error.ts";

/** The header in which an agent names the caller of a request that it forwards. Older agents ignore the header. */
export const callerHeader = "khutulun-caller";

/**
 * Presents a remote command or log as a local process. A command that cannot start rejects `exit`. Log lines get a
 * timestamp prefix, and log errors go to stderr.
 */
export function attachThrough(
  client: Client,
  request: RemoteAttachRequest,
  terminal?: TerminalOptions,
): AttachedProcess {
  const { show } = request;
  return "logs" in show
    ? showLogs(client, request, show.logs)
    : runCommand(client, request, show, terminal);
}

function showLogs(
  client: Client,
  { host, ref, instance }: RemoteAttachRequest,
  { lines, since, follow, run, own, site, after }: LogOptions,
): AttachedProcess {
  const stop = new AbortController();
  const outputs = { stdout: new Output(), stderr: new Output() };
  const exit = (async () => {
    const path = { namespace: ref.namespace, name: ref.service };
    const show = async (since?: string, after?: string) => {
      const query = {
        instance,
        lines,
        since,
        follow,
        here: true,
        ...(run && { run }),
        ...(own && { own }),
        ...(site && { site }),
      };
      const input = { path, query: { ...query, ...(after !== undefined && { after }) } };
      for await (const { id, value } of client.streamWithIds("logs", input, stop.signal)) {
        if (value === undefined) continue;
        const { stream, at, text } = value;
        const [place] = parseLogPositions(id)?.of.values() ?? []; // the stream contains only one log
        const where = place ? `;${formatLogPosition(place)}` : "";
        const time = stream === "stdout" ? `${at ?? "-"}${where} ` : "";
        await outputs[stream].write(encoder.encode(`${time}${text}\n`));
      }
    };
    try {
      // An older agent rejects the `after` parameter, and possibly `since` too.
      const [known] = after?.of.values() ?? [];
      const sinceUs = known && "atUs" in known ? known.atUs : after?.newestUs;
      const from = sinceUs ? new Date(sinceUs / 1_000).toISOString() : since;
      const showFrom = () => from ? withFallback(() => show(from), () => show()) : show();
      if (after) await withFallback(() => show(since, formatLogPositions(after)), showFrom);
      else await showFrom();
      return 0;
    } catch (error) {
      if (stop.signal.aborted) return 143;
      await outputs.stderr.write(encoder.encode(`${describeStreamEnd(error, host.id)}\n`));
      return 1;
    } finally {
      for (const output of Object.values(outputs)) output.close();
    }
  })();
  return {
    stdin: new WritableStream(),
    stdout: outputs.stdout.stream,
    stderr: outputs.stderr.stream,
    exit,
    kill: () => stop.abort(),
  };
}

/** Falls back to the second request if the agent rejects the first. */
async function withFallback(
  request: () => Promise<void>,
  fallback: () => Promise<void>,
): Promise<void> {
  try {
    await request();
  } catch (error) {
    const isRefused = error instanceof ProblemsError &&
      error.problems[0]?.code === "API_BAD_REQUEST";
    if (!isRefused) throw error;
    await fallback();
  }
}

/** Explains why a log stream ended early. */
function describeStreamEnd(error: unknown, host: string): string {
  const [{ code, what, why }] = toProblems(error, "show the log");
  if (code === "API_CONNECTION_LOST") {
    return `The log ends here: lost the connection to the agent of host "${host}"`;
  }
  return why ? `${what}: ${why}` : what;
}

function runCommand(
  client: Client,
  { host, ref, instance }: RemoteAttachRequest,
  show: Exclude<RemoteAttachRequest["show"], { logs: unknown }>,
  terminal: TerminalOptions | undefined,
): AttachedProcess {
  const stop = new AbortController();
  const stdin = new TransformStream<Uint8Array, Uint8Array>();
  const [stdout, stderr] = [new Output(), new Output()];
  const resized = new Set<(size: TerminalSize) => void>();
  const path = { namespace: ref.namespace, name: ref.service };
  const query = {
    instance,
    here: true,
    ...(terminal && { rows: terminal.rows, columns: terminal.columns, term: terminal.type }),
  };
  const attach = (streams: ExecStreams, signal: AbortSignal): Promise<number> =>
    "port" in show
      ? client.attach("forward", { path, query: { ...query, port: show.port } }, streams, signal)
      : client.exec(
        { path, query: { ...query, argv: [...show.exec], ...(show.oneOff && { oneOff: true }) } },
        streams,
        signal,
      );
  const exit = attach({
    stdin: stdin.readable,
    stdout: (bytes) => stdout.write(bytes),
    stderr: (bytes) => stderr.write(bytes),
    onResize: (callback) => {
      resized.add(callback);
      return () => resized.delete(callback);
    },
  }, stop.signal).catch((error) => {
    throw error instanceof ProblemsError ? withHost(error, host.id) : error;
  }).finally(() => {
    stdout.close();
    stderr.close();
  });
  exit.catch(() => {}); // callers that await `exit` still receive the error
  return {
    stdin: stdin.writable,
    stdout: stdout.stream,
    stderr: stderr.stream,
    exit,
    kill: () => stop.abort(new Error("The command was terminated")),
    ...(terminal && {
      resize: (size: TerminalSize) => {
        for (const callback of resized) callback(size);
      },
    }),
  };
}

/** Adds the remote host's name to each problem. */
function withHost({ problems }: ProblemsError, host: string): ProblemsError {
  return new ProblemsError(problems.map((each) =>
    each.code === "API_CONNECTION_LOST"
      ? withParts({
        ...each,
        what: `The command was interrupted: lost the connection to the agent of host "${host}"`,
        fix: message("Check whether the host is up: ", suggest(`host show ${host}`)),
      })
      : { ...each, where: { host, ...each.where } }
  ));
}

const encoder = new TextEncoder();
