import { deepEqual, equal } from "node:assert/strict";
import { parseUnit, splitCommand } from "../sim/unit_file.ts";
import { agentUnit, updateState } from "./agent_unit.ts";
import { executableInUnit, installedPaths } from "./installed_paths.ts";

Deno.test("a unit follows a move of its own state, as if it had been installed there", () => {
  for (const mode of ["system", "user"] as const) {
    const unit = (state) =>
      agentUnit({ mode, executable: "/k", args: ["seed", "--state", state], state });
    const odd = "/srv/a b/$&%i";
    equal(updateState(unit("/mnt/a"), "/mnt/a", odd), unit(odd));
    equal(updateState(unit(odd), odd, "/mnt/a"), unit("/mnt/a"));
    equal(updateState(unit("/mnt/ab"), "/mnt/a", odd), unit("/mnt/ab"));
  }
});

Deno.test("the agent starts from a home directory that systemd does not accept in an executable's path", () => {
  for (const home of ["/home/o'brien", "/home/CORP\\ann", "/home/a$b"]) {
    const { executable } = installedPaths("user", home);
    const unit = agentUnit({ mode: "user", executable, args: ["seed"], state: "/state" });
    const command = parseUnit(unit).service.get("ExecStart")![0];
    deepEqual(splitCommand(command), ["/usr/bin/env", executable, "seed"]);
    equal(executableInUnit(unit, "user", home), executable);
  }
});
