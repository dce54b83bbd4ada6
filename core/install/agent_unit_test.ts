import { equal } from "node:assert/strict";
import { agentUnit, updateState } from "./agent_unit.ts";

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
