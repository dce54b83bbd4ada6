import { match } from "node:assert/strict";
import { CopyFence } from "./copy_fence.ts";

Deno.test("a newer copy that gossip reports before the controllers start still isolates the host", async () => {
  let outdated;
  const membership = { stateFacts: new Map(), onStateFacts() {}, announceState() {} };
  const context = {
    ...{ host: "alpha", options: { state: "/state" }, logger: { log() {} }, membership },
    fence: { setStateCopy() {} },
    isolation: { setOutdated: (problem) => outdated = problem },
    store: { mirror: { stateCopy: () => ({ newest() {} }) } },
  };
  const copies = new CopyFence(context, {}, () => {});
  const { triggers } = copies.controller();
  membership.stateFacts.set("beta", { serial: 7 });
  for (const subscribe of triggers) subscribe();
  await copies.check();
  match(outdated?.what ?? "", /is an outdated copy/);
});
