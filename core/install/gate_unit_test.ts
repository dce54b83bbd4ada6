import assert from "node:assert/strict";
import { gateFileName } from "../agent/engine/reconcile/boot_gate.ts";
import { gateUnit } from "./gate_unit.ts";

Deno.test("gateUnit() renders the expected unit text", () => {
  const enabled = "/etc/systemd/system/multi-user.target.wants/khutulun.service";
  assert.equal(
    gateUnit(enabled),
    `[Unit]
Description=Wait until the Khutulun agent has checked what may run on this host
ConditionPathExists=${enabled}
RefuseManualStop=yes
StartLimitIntervalSec=0

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'timeout 60 sh -c "until test -e %t/khutulun/checked; do sleep 0.1; done" || { echo "No word from the agent within 60 seconds: what waited starts"; sleep 1; }'
ExecStop=/bin/rm -f %t/khutulun/checked
`,
  );
});

Deno.test("the gate waits for the file that the agent creates", () => {
  assert.ok(gateUnit("/enabled").includes(`test -e %t/khutulun/${gateFileName};`));
});
