import assert from "node:assert/strict";
import { localRequester } from "../../agent/runtime/context/progress.ts";
import { callerOnHost, formatCaller, localCaller } from "./caller.ts";

Deno.test("a sudo user is identified as user@host", () => {
  const named = (user?: string) => {
    const headers = new Headers(user === undefined ? {} : { "khutulun-user": user });
    return formatCaller(callerOnHost(new Request("http://agent/", { headers }), "alpha"));
  };
  assert.equal(named("ann"), "admin:ann@alpha");
  for (const none of [undefined, "", "ann bob", "a:b", "x".repeat(80)]) {
    assert.equal(named(none), "admin:local");
  }
  assert.equal(formatCaller(localCaller), localRequester, "the agent knows it by that name");
});
