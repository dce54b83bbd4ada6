import { deepEqual, equal, rejects } from "node:assert/strict";
import { SeededRandom, VirtualClock } from "../../../../sim/mod.ts";
import { OutgoingMoves } from "./outgoing_moves.ts";

const ref = { namespace: "default", service: "shop" };
const move = { ref, instance: "db-0", move: "7f3c" };

function agent(seed = 1) {
  const clock = new VirtualClock();
  return {
    clock,
    moves: new OutgoingMoves(clock, { requestReconcile: () => {} }, new SeededRandom(seed)),
  };
}

Deno.test("finish() refuses a copy where the instance may have run since it was made", async () => {
  const { moves } = agent();
  const before = moves.hold(move, ["db-0"]);
  equal(moves.hold(move, ["db-0"]), before, "it is asked again and again");
  // The agent is killed and starts the instance; then the host that copies asks again for the same move.
  const { moves: after } = agent(2);
  after.hold(move, ["db-0"]);
  await rejects(
    after.finish(move, before, () => Promise.resolve()),
    ({ problem }) => problem.code === "AGENT_MOVE_LOST",
  );
});

Deno.test("finish() keeps it stopped, also where the other host has given up waiting", async () => {
  const { moves } = agent();
  const hold = moves.hold(move, ["db-0"]);
  await moves.finish(move, hold, () => {
    moves.release(move);
    deepEqual([...moves.stopped(ref).ids], ["db-0"]);
    return Promise.resolve();
  });
  deepEqual([...moves.stopped(ref).ids], []);
});

Deno.test("isSeen() tells only of a pass that began after the instance was to be stopped", () => {
  const { moves } = agent();
  const earlier = moves.stopped(ref);
  moves.hold(move, ["db-0"]);
  earlier.seen();
  equal(moves.isSeen(move), false);
  moves.stopped(ref).seen();
  equal(moves.isSeen(move), true);
});
