import assert from "node:assert/strict";
import { testWith } from "../../support/needs.ts";

testWith(
  ["root", "unshare"],
  "systemdDetectionOptions() uses the uid as the name of a user without a passwd entry, as in a container",
  async () => {
    const module = new URL("../../../core/platform/systemd/facts.ts", import.meta.url);
    const program = `console.log((await import("${module}")).systemdDetectionOptions({}).userName)`;
    const { stdout, stderr } = await new Deno.Command("unshare", {
      args: ["--user", "--map-user=54321", Deno.execPath(), "eval", "--no-check", program],
    }).output();
    const said = new TextDecoder().decode(stdout);
    assert.equal(said, "54321\n", new TextDecoder().decode(stderr));
  },
);
