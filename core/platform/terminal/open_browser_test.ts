import assert from "node:assert/strict";
import { hasDesktop } from "./open_browser.ts";

Deno.test("hasDesktop() is true for a local desktop session, and false for root or over SSH", () => {
  const cases = [
    [{ DISPLAY: ":0" }, 1_000, true],
    [{ WAYLAND_DISPLAY: "wayland-0" }, 1_000, true],
    [{ DISPLAY: ":0" }, 0, false],
    [{ DISPLAY: "localhost:10.0", SSH_CONNECTION: "10.0.0.9 1 10.0.0.1 22" }, 1_000, false],
    [{ DISPLAY: "" }, 1_000, false],
    [{}, 1_000, false],
  ] as const;
  for (const [env, uid, expected] of cases) {
    const known: Readonly<Record<string, string>> = env;
    assert.equal(hasDesktop((name) => known[name], uid), expected, JSON.stringify([env, uid]));
  }
});
