/** Runs the plugins' tests with the complete probe sweep, and checks that the sweep reaches every probe that a manifest allows. */
import { deepEqual, equal } from "node:assert/strict";
import { isCommandAllowed } from "../../../core/plugin/mod.ts";
import { includedNames } from "../../../scripts/build/plugins.ts";
import { builtPlugins } from "../../support/plugins/plugins.ts";

Deno.test("every probe of every built-in plugin times out and fails in the sweep", async () => {
  const log = await Deno.makeTempFile();
  try {
    const { code, stdout } = await new Deno.Command(Deno.execPath(), {
      args: ["task", "test", "tests/plugin"],
      env: { KHUTULUN_PROBE_LOG: log },
    }).output();
    equal(code, 0, new TextDecoder().decode(stdout));
    const swept: string[][] = (await Deno.readTextFile(log)).trim().split("\n").map((line) =>
      JSON.parse(line)
    );
    const missed: string[] = [];
    for (const name of includedNames()) {
      const { commands, hostChecks } = (await (await builtPlugins()).resolve(name)).manifest;
      for (const rule of commands.filter(({ kind }) => kind === "observe")) {
        // The agent runs the probes of `checkDrift` and of requirements itself.
        const all = [
          ...swept,
          hostChecks?.checkDrift?.probe ?? [],
          ...hostChecks?.requirements?.map(({ programs }) => [programs[0], "--version"]) ?? [],
        ];
        if (!all.some((argv) => isCommandAllowed(argv, [rule], "observe"))) {
          missed.push(`${name}: ${rule.words.join(" ")}`);
        }
      }
    }
    deepEqual(missed, []);
  } finally {
    await Deno.remove(log);
  }
});
