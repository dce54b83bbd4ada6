import assert from "node:assert/strict";
import { FlapDamper } from "./flap_damper.ts";

const copy = (id: string, epoch = 1) => ({ id, epoch });

/** Records one replica's readiness at each moment, and returns whether the replica gets traffic at each moment. */
function served(moments: readonly (readonly [second: number, isReady: boolean])[]): boolean[] {
  const steadiness = new FlapDamper();
  return moments.map(([second, isReady]) => {
    steadiness.record([copy("web-0")], () => isReady, second * 1_000);
    return steadiness.isServing(copy("web-0"));
  });
}

Deno.test("a replica loses traffic after one unhealthy second, and regains it after five healthy seconds", () => {
  const [before, moment, gone] = served([[0, true], [10, false], [11, false]]);
  assert.deepEqual([before, moment, gone], [true, true, false]);
  const back = served([[0, true], [1, false], [2, false], [3, true], [7, true], [8, true]]);
  assert.deepEqual(back, [true, true, false, false, false, true]);
});

Deno.test("a failure shorter than one second does not affect traffic", () => {
  assert.deepEqual(served([[0, true], [1, false], [1.5, true], [2.4, false]]), Array(4).fill(true));
});

Deno.test("a new replica gets traffic as soon as it is ready", () => {
  assert.deepEqual(served([[0, false], [60, true]]), [false, true]);
});

Deno.test("a flapping replica must be healthy for a minute before it gets traffic again", () => {
  const losses = [0, 10, 20].flatMap((at): [number, boolean][] => [
    [at, true],
    [at + 5, true],
    [at + 6, false],
    [at + 7, false],
  ]);
  const all = served([...losses, [30, true], [89, true], [90, true]]);
  assert.deepEqual(all.slice(-4), [false, false, false, true]);
});

Deno.test("record() returns the delay until the next transition, and forgets removed replicas", () => {
  const steadiness = new FlapDamper();
  const [a, b] = [copy("a"), copy("b")];
  assert.equal(steadiness.record([a, b], () => true, 0), undefined);
  assert.equal(steadiness.record([a, b], (each) => each === b, 100), 1_000);
  assert.equal(steadiness.record([a, b], () => false, 400), 700);
  assert.equal(steadiness.record([b], () => true, 500), undefined);
  assert.equal(steadiness.isServing(a), false);
});

Deno.test("a replica that moved gets no traffic until it is ready on the new host", () => {
  const steadiness = new FlapDamper();
  steadiness.record([copy("web-0")], () => true, 0);
  steadiness.record([copy("web-0", 2)], () => false, 100);
  assert.equal(steadiness.isServing(copy("web-0", 2)), false);
});
