/** `service forward`: carries each connection to a local port through the API to an instance. */
import { type Client, type InputOf, toProblems } from "../../../api/mod.ts";
import { explainLostAccess } from "../../client/lost_access.ts";
import { untilInterrupted, withAgent } from "../../client/with_agent.ts";
import type { CliEnvironment, LocalConnection } from "../../environment.ts";
import type { ServiceFlags } from "../../parser/service_flags.ts";
import { parseRef } from "../../parser/service_ref.ts";

export interface PortPair {
  readonly local: number;
  readonly remote: number;
}

export async function forwardPort(
  env: CliEnvironment,
  flags: ServiceFlags,
  name: string,
  instance: string,
  { local, remote }: PortPair,
): Promise<void> {
  const { namespace, service } = parseRef(name, flags.namespace);
  const input = { path: { namespace, name: service }, query: { instance, port: remote } };
  await untilInterrupted(env, (interrupted) =>
    withAgent(env, flags, async (client) => {
      const refused = new AbortController();
      const signal = AbortSignal.any([interrupted, refused.signal]);
      await tryConnection(client, input, signal);
      const { port, connections } = await env.listen(local, signal);
      env.stdout.write(
        `Forwarding 127.0.0.1:${port} to port ${remote} of ${instance}. Ctrl-C ends it\n`,
      );
      for await (const connection of connections) {
        carry(client, input, connection, signal).catch((error) => explainLostAccess(client, error))
          .catch((error) => {
            if (signal.aborted) return;
            // The instance may only be restarting, but a refused context stays refused.
            const [{ code, what, why }] = toProblems(error, "forward a connection");
            if (code.startsWith("TRUST_")) refused.abort(error);
            else env.stderr.write(`warning: ${what}${why ? `: ${why}` : ""}\n`);
          });
      }
      refused.signal.throwIfAborted();
    }));
}

/** Opens and closes one connection, so that a wrong name or port fails at once. */
async function tryConnection(
  client: Client,
  input: InputOf<"forward">,
  signal: AbortSignal,
): Promise<void> {
  const opened = new AbortController();
  const streams = { stdout: (): void => {}, stderr: (): void => opened.abort() };
  await client.attach("forward", input, streams, AbortSignal.any([signal, opened.signal])).catch(
    (error) => {
      if (!opened.signal.aborted) throw error;
    },
  );
}

async function carry(
  client: Client,
  input: InputOf<"forward">,
  connection: LocalConnection,
  signal: AbortSignal,
): Promise<void> {
  const writer = connection.writable.getWriter();
  const left = new AbortController();
  try {
    await client.attach("forward", input, {
      stdin: connection.readable,
      stdout: (bytes) => writer.write(bytes).catch(() => left.abort()),
      stderr: () => {},
    }, AbortSignal.any([signal, left.signal]));
    await writer.close().catch(() => {}); // The local client may have left already.
  } catch (error) {
    if (!left.signal.aborted) throw error;
  } finally {
    connection.close();
  }
}
