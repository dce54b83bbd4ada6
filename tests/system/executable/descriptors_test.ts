import assert from "node:assert/strict";
import { RealAgent } from "../../support/system/real_agent.ts";

const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.0 } ]
service_template:
  node_templates:
    sleeper: { type: Process, properties: { command: [ sleep, "1000" ] } }
  policies:
  - copies: { type: Redundancy, targets: [ sleeper ], properties: { min: 5 } }
`;

/** Returns the number of `/proc/PID/stat` files that the process has open. */
function openStats(pid: number): number {
  const descriptors = [...Deno.readDirSync(`/proc/${pid}/fd`)].map(({ name }) => {
    try {
      return Deno.readLinkSync(`/proc/${pid}/fd/${name}`);
    } catch {
      return ""; // The descriptor was closed in the meantime.
    }
  });
  return descriptors.filter((each) => /^\/proc\/\d+\/stat$/.test(each)).length;
}

Deno.test("the bundled agent closes the /proc files that it opens to check its processes", () =>
  RealAgent.withRunning(async (agent) => {
    await agent.must("service", "deploy", "sleepers", await agent.write("service.yaml", template));
    // The deploy has checked each of the five processes, and the plan checks them again.
    await agent.must("service", "plan", "sleepers");
    assert.ok(openStats(agent.pid) < 5, `${openStats(agent.pid)} are open`);
  }));
