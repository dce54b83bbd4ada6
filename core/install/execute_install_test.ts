import assert from "node:assert/strict";
import { runStep } from "../agent/mod.ts";
import { ProblemError } from "../base/mod.ts";
import { FakeMachine, FakeProcesses, MemoryFiles, VirtualClock } from "../sim/mod.ts";
import { executeInstall } from "./execute_install.ts";
import { installSteps } from "./install_steps.ts";

/** Installs for alice with one failing command, and returns the suggested fix. */
async function fixWhere(refused: "loginctl" | "mv"): Promise<string | undefined> {
  const machine = new FakeMachine({ clock: new VirtualClock(), systemd: "user" });
  const refuse = () => ({ exit: 1, stderr: "Access denied\n" });
  const processes = new FakeProcesses(machine, undefined, {
    install: () => ({}),
    mv: () => ({}),
    [refused]: refuse,
  });
  const steps = installSteps({
    mode: "user",
    executable: "/home/alice/khutulun",
    home: "/home/alice",
    state: "/mnt/khutulun",
    seedArgs: [],
    isLingering: false,
    userName: "alice",
    environment: {},
  });
  const ports = { files: new MemoryFiles(machine.disk), processes, host: "h1" };
  const artifacts = { readPart: () => assert.fail("an installation copies no artifact") };
  try {
    await executeInstall(steps, (step) => runStep(step, { ...ports, artifacts }), () => {});
  } catch (error) {
    assert(error instanceof ProblemError);
    assert.match(error.problem.why!, /Access denied/);
    return error.problem.fix;
  }
}

Deno.test("executeInstall() suggests the command for root if the user may not enable lingering", async () => {
  assert.equal(
    await fixWhere("loginctl"),
    "Run, as root: loginctl enable-linger alice; then run this again",
  );
});

Deno.test("executeInstall() asks for a rerun instead of promising an automatic retry", async () => {
  assert.equal(await fixWhere("mv"), "Fix that, then run this again: it continues from there");
});
