import { Client, copyThrough } from "../../core/api/mod.ts";
import { type CopyRequest, IncomingCopy } from "../../core/copy/mod.ts";
import { connectByTls } from "../../core/platform/tls/mod.ts";
import { hostServerName } from "../../core/trust/mod.ts";
import { localParts } from "../../tests/support/system/copied_directory.ts";
import { cluster } from "../../tests/support/fixtures/certificates.ts";
import { type Benchmark, type PreparedBench, timeMs } from "./runner/benchmark.ts";
import { timeRsync, whyNoRsync } from "./support/rsync.ts";

const signal = new AbortController().signal;

/**
 * Benchmarks the first round of a data move, between two processes over TLS on loopback. Uses `/dev/shm` if available, to
 * exclude disk speed.
 */
export const rows: readonly Benchmark[] = [10, 100_000].map((count) => ({
  name: `copy: 2 GB in ${count} files`,
  unit: "ms",
  rounds: 2,
  floor: "rsync over SSH",
  target: { ratioAtMost: 1.3 },
  skipReason: whyNoRsync,
  prepare: (isShort) => Bench.prepare(isShort ? count / 10 : count, 2e9 / count),
}));

class Bench {
  readonly #directory: string;
  readonly #source: Deno.ChildProcess;
  readonly #ask: (request: CopyRequest) => ReadableStream<Uint8Array>;

  private constructor(directory: string, source: Deno.ChildProcess, connect: () => Client) {
    this.#directory = directory;
    this.#source = source;
    this.#ask = (request) => copyThrough(connect(), "bench", request);
  }

  static async prepare(count: number, bytes: number): Promise<PreparedBench> {
    const memory = await Deno.stat("/dev/shm").then(() => "/dev/shm", () => undefined);
    const directory = await Deno.makeTempDir({ dir: memory, prefix: "khutulun-bench-copy-" });
    const from = `${directory}/from`;
    for (let at = 0; at < count; at++) {
      if (at % 1_000 === 0) await Deno.mkdir(`${from}/${at / 1_000}`, { recursive: true });
      await Deno.writeFile(`${from}/${Math.floor(at / 1_000)}/${at}`, randomBytes(bytes));
    }
    const program = new URL("./support/copy_source.ts", import.meta.url).pathname;
    const source = new Deno.Command(Deno.execPath(), {
      args: ["run", "-A", program, from],
      stdout: "piped",
    }).spawn();
    const { api, credentials } = await firstLine(source.stdout);
    const serverName = hostServerName(cluster, "source");
    const connect = () => new Client(connectByTls({ endpoints: [api], serverName, credentials }));
    const bench = new Bench(directory, source, connect);
    return {
      sample: () => bench.copyMs(),
      floor: () => timeRsync(from, `${directory}/rsync`),
      close: () => bench.close(),
    };
  }

  async copyMs(): Promise<number> {
    const target = {
      id: "bench",
      path: `${this.#directory}/to`,
      notes: `${this.#directory}/notes`,
    };
    const copy = new IncomingCopy({
      ...localParts(this.#directory),
      ask: (request) => Promise.resolve(this.#ask(request)),
    }, target);
    try {
      return await timeMs(() => copy.round(signal));
    } finally {
      await copy.discard();
    }
  }

  async close(): Promise<void> {
    this.#source.kill("SIGTERM");
    await this.#source.status;
    await Deno.remove(this.#directory, { recursive: true });
  }
}

/** Returns incompressible bytes. */
function randomBytes(count: number): Uint8Array {
  const bytes = new Uint8Array(count);
  for (let at = 0; at < count; at += 65_536) {
    crypto.getRandomValues(bytes.subarray(at, at + 65_536));
  }
  return bytes;
}

async function firstLine(stream: ReadableStream<Uint8Array>) {
  let text = "";
  const reader = stream.getReader();
  while (!text.includes("\n")) text += new TextDecoder().decode((await reader.read()).value);
  await reader.cancel();
  return JSON.parse(text);
}
