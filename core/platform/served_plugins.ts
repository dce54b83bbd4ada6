import { fail, formatDurationMs } from "../base/mod.ts";
import type { HostFunction, PluginCallLimits, PluginModule, PluginRuntime } from "../ports/mod.ts";

const authorFix = "Report it to the author of the plugin";

/**
 * Calls plugins that run as servers on Unix sockets, and delegates all other plugins to another runtime.
 *
 * Each call uses one connection, with one line of JSON per message:
 * 1. The agent sends the request.
 * 2. Any number of times, the plugin sends `{"call": NAME, "input": …}` and the agent sends the output.
 * 3. The plugin sends `{"response": …}`.
 */
export class ServedPlugins implements PluginRuntime {
  readonly #others: PluginRuntime;

  constructor(others: PluginRuntime) {
    this.#others = others;
  }

  async call(
    module: PluginModule,
    input: Uint8Array,
    host: HostFunction,
    limits: PluginCallLimits,
  ): Promise<Uint8Array> {
    if (module.socket === undefined) return await this.#others.call(module, input, host, limits);
    const path = await module.socket();
    const connection = await Deno.connect({ transport: "unix", path })
      .catch((error) =>
        failUnavailable(`No server is listening at "${path}" (${error.code ?? error.message})`)
      );
    const late = Promise.withResolvers<void>();
    const timer = setTimeout(late.resolve, limits.deadlineMs);
    try {
      return await Promise.race([
        exchangeMessages(connection, input, host, limits.outputBytesMax),
        late.promise.then(() => failDeadline(limits.deadlineMs)),
      ]);
    } finally {
      clearTimeout(timer);
      connection.close();
    }
  }

  check(name: string, bytes: Uint8Array, memoryBytesMax: number): void {
    this.#others.check?.(name, bytes, memoryBytesMax);
  }

  close(): Promise<void> {
    return this.#others.close();
  }
}

async function exchangeMessages(
  connection: Deno.Conn,
  request: Uint8Array,
  host: HostFunction,
  bytesMax: number,
): Promise<Uint8Array> {
  const encode = (value: unknown) => new TextEncoder().encode(JSON.stringify(value));
  await sendLine(connection, request);
  for await (const line of linesOf(connection, bytesMax)) {
    const { call, input = {}, response } = messageOf(line);
    if (response !== undefined) return encode(response);
    await sendLine(connection, await host(String(call), encode(input)));
  }
  return failUnavailable("The plugin's server closed the connection before responding");
}

async function sendLine(connection: Deno.Conn, bytes: Uint8Array): Promise<void> {
  for (let left of [bytes, Uint8Array.of(0x0a)]) {
    while (left.length > 0) left = left.subarray(await connection.write(left).catch(broken));
  }
}

async function* linesOf(connection: Deno.Conn, bytesMax: number): AsyncIterable<string> {
  const [buffer, decoder] = [new Uint8Array(65_536), new TextDecoder()];
  let line = "";
  for (let count; (count = await connection.read(buffer).catch(broken)) !== null;) {
    const [first, ...others] = decoder.decode(buffer.subarray(0, count), { stream: true }).split(
      "\n",
    );
    line += first;
    for (const each of others) {
      yield line;
      line = each;
    }
    if (line.length > bytesMax) {
      fail("PLUGIN_LIMIT", {
        what: `It sent a line of more than ${bytesMax} bytes`,
        fix: authorFix,
      });
    }
  }
}

function messageOf(line: string): { call?: unknown; input?: unknown; response?: unknown } {
  try {
    const message = JSON.parse(line);
    if (typeof message.call === "string" || message.response !== undefined) return message;
  } catch {
    // reported below
  }
  fail("PLUGIN_ANSWER", {
    what: "Its answer cannot be read",
    why: `A line is not JSON with "call" or "response": ${JSON.stringify(line.slice(0, 80))}`,
    fix: authorFix,
  });
}

function broken(): never {
  return failUnavailable("The plugin's server closed the connection before responding");
}

function failUnavailable(why: string): never {
  fail("PLUGIN_AWAY", { what: "", why, fix: "See the log of the service that serves the plugin" });
}

function failDeadline(deadlineMs: number): never {
  fail("PLUGIN_DEADLINE", {
    what: `It did not answer within ${formatDurationMs(deadlineMs)}`,
    fix: 'See the log of the service that serves it, or raise "limits.deadline" in its manifest',
  });
}
