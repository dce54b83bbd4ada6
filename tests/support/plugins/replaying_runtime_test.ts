import assert from "node:assert/strict";
import { replayingRuntime } from "./replaying_runtime.ts";

Deno.test("a plugin runs again only for a new input, answer or failure, and the host gets each call once", async () => {
  let runs = 0;
  const runtime = replayingRuntime({
    async call(_module, input, host) {
      runs++;
      const first = await host("a", input);
      const [[second], [third]] = await Promise.all([host("b", first), host("c", first)]);
      return Uint8Array.of(input[0], first[0], second, third);
    },
    close: () => Promise.resolve(),
  });
  const call = async (input: number, answers: Record<string, number>) => {
    const asked: string[] = [];
    const output = await runtime.call({ digest: "d" } as never, Uint8Array.of(input), (name) => {
      asked.push(name);
      return name in answers
        ? Promise.resolve(Uint8Array.of(answers[name]))
        : Promise.reject(new Error("EIO"));
    }, {} as never).catch((error) => error.message);
    assert.deepEqual(asked, ["a", "b", "c"]);
    return `${output} after ${runs}`;
  };
  assert.equal(await call(0, { a: 1, b: 2, c: 3 }), "0,1,2,3 after 1");
  assert.equal(await call(0, { a: 1, b: 2, c: 4 }), "0,1,2,4 after 2");
  assert.equal(await call(0, { a: 1, b: 2 }), "EIO after 3");
  assert.equal(await call(9, { a: 1, b: 2, c: 3 }), "9,1,2,3 after 4");
  assert.equal(await call(0, { a: 1, b: 2, c: 3 }), "0,1,2,3 after 4");
  assert.equal(await call(0, { a: 1, b: 2, c: 4 }), "0,1,2,4 after 4");
});
