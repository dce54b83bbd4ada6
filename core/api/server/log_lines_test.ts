import assert from "node:assert/strict";
import type { AttachCommand } from "../../agent/mod.ts";
import type { AttachedProcess } from "../../ports/mod.ts";
import { fakeProcess } from "../../../tests/support/fake_agent.ts";
import { logLines } from "./log_lines.ts";

const command = { instance: "web-0", argv: ["tail"] } as unknown as AttachCommand;

/** A command that writes its chunks on demand, then keeps running until it is killed. */
class FakeTail {
  taken = 0;
  readonly #ended = Promise.withResolvers<number>();
  readonly #chunks: string[];

  constructor(chunks: string[]) {
    this.#chunks = chunks;
  }

  attach(): AttachedProcess {
    return {
      stdin: new WritableStream(),
      stdout: this.#stream(this.#chunks),
      stderr: this.#stream([]),
      exit: this.#ended.promise,
      kill: () => this.#ended.resolve(143),
    };
  }

  #stream(chunks: string[]): ReadableStream<Uint8Array> {
    return new ReadableStream({
      pull: async (controller) => {
        const chunk = chunks.shift();
        if (chunk === undefined) {
          await this.#ended.promise;
          return controller.close();
        }
        this.taken++;
        controller.enqueue(new TextEncoder().encode(chunk));
      },
    });
  }
}

Deno.test("logLines() applies backpressure for a slow reader and loses no lines", async () => {
  const wanted = Array.from({ length: 5_000 }, (_, index) => `line ${index}`);
  const tail = new FakeTail(wanted.map((line) => `${line}\n`));
  const leaving = new AbortController();
  const lines = logLines([command], () => tail.attach(), leaving.signal);
  const found = [(await lines.next()).value!.text];
  await new Promise((resolve) => setTimeout(resolve, 20));
  assert(tail.taken < 2_000, `${tail.taken} lines were taken for a reader of one`);
  while (found.length < wanted.length) found.push((await lines.next()).value!.text);
  assert.deepEqual(found, wanted);
  leaving.abort();
  assert.equal((await lines.next()).done, true);
});

Deno.test("logLines() stops its commands if the reader leaves before or during the stream", async () => {
  const gone = logLines([command], () => new FakeTail(["a\n"]).attach(), AbortSignal.abort());
  for await (const _line of gone);
  const tail = new FakeTail(Array.from({ length: 5_000 }, () => "line\n"));
  const lines = logLines([command], () => tail.attach(), new AbortController().signal);
  await lines.next();
  await lines.return(undefined);
});

Deno.test("logLines() stops all commands if one command cannot start", async () => {
  const tail = new FakeTail(["a\n"]);
  const processes: AttachedProcess[] = [];
  const lines = logLines([command, { ...command, instance: "web-1" }], ({ instance }) => {
    if (instance === "web-1") throw new Error("there is no such command");
    processes.push(tail.attach());
    return processes[0];
  }, new AbortController().signal);
  await assert.rejects(lines.next(), /no such command/);
  assert.equal(await processes[0].exit, 143);
});

Deno.test("logLines() merges several instances' lines by time, and omits lines before since", async () => {
  const said: Record<string, string> = {
    "web-0": "2026-01-02T03:00:01Z a\n2026-01-02T03:00:03Z c\n",
    "web-1": "2026-01-02T03:00:02Z b\n2026-01-02T03:00:04Z d\n",
    "old-0": "without a time\n",
  };
  const commands = Object.keys(said).map((instance): AttachCommand => ({
    ...command,
    instance,
    ...(instance !== "old-0" && { lines: "timed" }),
  }));
  const attach = ({ instance }: AttachCommand) => fakeProcess(said[instance]);
  const { signal } = new AbortController();
  const texts = async (since?: string) =>
    (await Array.fromAsync(logLines(commands, attach, signal, { since }))).map(({ text }) => text);
  assert.deepEqual((await texts()).filter((text) => text.length === 1), ["a", "b", "c", "d"]);
  assert.deepEqual((await texts("2026-01-02T05:00:03+02:00")).sort(), ["c", "d", "without a time"]);
});

Deno.test("logLines() yields one instance's lines while another instance is silent", async () => {
  const speaks = new FakeTail(["2026-01-02T03:00:01Z a\n"]);
  const commands = ["web-0", "web-1"].map((instance): AttachCommand => ({
    ...command,
    instance,
    lines: "timed",
  }));
  const leaving = new AbortController();
  const attach = ({ instance }: AttachCommand) =>
    (instance === "web-0" ? speaks : new FakeTail([])).attach();
  const lines = logLines(commands, attach, leaving.signal, { follow: true });
  assert.equal((await lines.next()).value!.text, "a");
  leaving.abort();
  assert.equal((await lines.next()).done, true);
});
