import { equal } from "node:assert/strict";
import { LocalEngines } from "./local_engines.ts";

Deno.test("a local build's output hides a secret, even if it arrives in parts", async () => {
  const bytes = (text) => new TextEncoder().encode(text);
  let shown = "";
  const env = {
    variable: () => "podman",
    stderr: { write: () => {}, writeBytes: (each) => shown += new TextDecoder().decode(each) },
    withScratch: (_parent, work) => work({ path: "/scratch", append: () => {} }),
    runProgram(argv, onOutput) {
      if (argv[1] === "build") {
        for (const part of ["token: open-", "sesame\nagain open-ses", "ame"]) {
          onOutput(bytes(part));
        }
      }
      return Promise.resolve({ exit: 0 });
    },
  };
  const build = {
    options: [],
    secrets: [["npm", bytes("open-sesame\n")]],
    prepare: () => "Dockerfile",
  };
  await (await LocalEngines.find(env, undefined)).exportBuilt("web", build, true);
  equal(shown, "token: [redacted]\nagain [redacted]");
});
