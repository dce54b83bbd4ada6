import { equal, match, ok } from "node:assert/strict";
import { parseTranscript } from "../lab/transcript.ts";
import { generateSoak } from "./generate.ts";

Deno.test("a long soak scenario parses, and has every operation and fault", () => {
  const text = generateSoak({ seed: 1, operations: 400 });
  equal(parseTranscript(text).entries.length, text.match(/^(h\d|lab>)/gm)!.length);
  const kinds =
    "crash,bad-migration,bad-build,roll back,scale,secret,move,drain,back up,restore,redeploy,Ctrl-C,at once," +
    "agent,container,power,partitioned,hangs,full,starved,upgrade,confined,restriction,move the state,point in time";
  for (const kind of kinds.split(",")) match(text, new RegExp(`# Operation .*${kind}`));
});

Deno.test("a shorter scenario replays the start of a longer one", () => {
  const steps = (operations: number) =>
    generateSoak({ seed: 7, operations }).split("\n\n").slice(1, -1).join();
  ok(steps(40).startsWith(steps(12)));
});
