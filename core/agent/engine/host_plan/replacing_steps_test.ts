import { deepEqual } from "node:assert/strict";
import type { Step } from "../../../plan/mod.ts";
import { replacingSteps } from "./replacing_steps.ts";

function step(key: string, needs: readonly string[], lasting?: true): Step {
  const argv = [...key.startsWith("pull") ? ["podman"] : ["systemctl"], ...key.split(" ")];
  const effect = { exec: { argv, ...(lasting && { lasting }) } };
  return { key, item: "web-0", why: key, needs, owns: [], timeoutMs: 1, do: effect };
}

Deno.test("replacingSteps() pulls the image, then removes the old instance, then starts the new instance", () => {
  const steps = [
    step("daemon-reload", []),
    step("pull web", [], true),
    step("restart web", ["pull web", "daemon-reload"]),
    step("forget web", ["restart web"]),
  ];
  const found = replacingSteps(steps, [step("stop web", [])], ["web-0"]);
  deepEqual(found.map(({ key, why, needs, do: effect }) => [key, why, needs.join(), effect]), [
    ["pull web", "pull web", "", steps[1].do],
    ["stop web", "stop web", "", { exec: { argv: ["systemctl", "stop", "web"] } }],
    ["daemon-reload", "daemon-reload", "", steps[0].do],
    ["start web", "start web", "pull web,daemon-reload", {
      exec: { argv: ["systemctl", "start", "web"] },
    }],
    ["forget web", "forget web", "start web", steps[3].do],
  ]);
  deepEqual(replacingSteps(steps, [], []), steps);
});

Deno.test("replacingSteps() runs the new instance's setup script only after the old instance has stopped", () => {
  const script: Step = { ...step("configure web", ["write script"], true), gate: "start" };
  const steps = [step("write script", []), script, step("start web", ["configure web"])];
  const found = replacingSteps(steps, [step("stop web", [])], ["web-0"]);
  deepEqual(found.map(({ key }) => key), [
    "stop web",
    "write script",
    "configure web",
    "start web",
  ]);
});
