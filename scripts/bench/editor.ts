import { MemoryEditor } from "../../tests/support/cli/memory_editor.ts";
import { type Benchmark, timeMs } from "./runner/benchmark.ts";
import { writtenService } from "./tosca_reading.ts";

/** Benchmarks the language server's latency after a keystroke, while a worker thread checks the whole file. */
export const rows: readonly Benchmark[] = [
  {
    name: "lsp: complete after a key in a template of 10,000 nodes",
    unit: "ms",
    rounds: 50,
    target: { atMost: 50 },
    prepare: async () => {
      const { editor, line, close } = await openLarge("count: ");
      let keys = 0;
      const sample = () => {
        const character = line.start + keys;
        editor.change(++keys + 1, line.number, character, character, "1");
        const position = { line: line.number, character: character + 1 };
        return editor.complete(position);
      };
      return { sample: () => timeMs(sample), close };
    },
  },
  {
    name: "lsp: show a misspelt property after a key there",
    unit: "ms",
    rounds: 50,
    target: { atMost: 50 },
    prepare: async () => {
      const { editor, line, close } = await openLarge("properties: { port");
      let keys = 0;
      const sample = async () => {
        const character = line.start + keys;
        editor.change(++keys + 1, line.number, character, character, "x");
        const name = `"port${"x".repeat(keys)}"`;
        await editor.next(({ params }) =>
          params?.diagnostics?.some(({ message }: { message: string }) => message.includes(name))
        );
      };
      return { sample: () => timeMs(sample), close };
    },
  },
];

/** Opens a template of 10,000 nodes, and returns the position after `prefix` in a node in the middle of the file. */
async function openLarge(prefix: string) {
  const text = new TextDecoder().decode(await writtenService(10_000).read("main.yaml"));
  const lines = text.split("\n");
  const number = lines.findIndex((each) => each === "    p5000:") + 2;
  if (!lines[number].includes(prefix)) lines.splice(number, 0, `      ${prefix}`);
  let worker: Worker | undefined;
  const editor = new MemoryEditor({}, (onMessage) => {
    const script = new URL("../../core/lsp/check_worker.ts", import.meta.url);
    const thread = worker = new Worker(script, { type: "module" });
    thread.onmessage = ({ data }) => onMessage(data);
    return { send: (message) => thread.postMessage(message) };
  });
  await editor.open(lines.join("\n"));
  await editor.problems();
  const close = async () => {
    await editor.leave();
    worker?.terminate();
  };
  return { editor, line: { number, start: lines[number].indexOf(prefix) + prefix.length }, close };
}
