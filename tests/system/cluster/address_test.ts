import assert from "node:assert/strict";
import type { HostView } from "../../../core/api/mod.ts";
import { defaultAddress } from "../../../core/platform/host/mod.ts";
import { LocalFiles } from "../../../core/platform/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { testWith } from "../../support/needs.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

/** An address from TEST-NET-1 (RFC 5737), which no machine has. */
const gone = "192.0.2.7";

/** Changes the agent's configured address to one that the host does not have. */
async function loseAddress(agent: RealAgent): Promise<void> {
  const path = `${agent.directory}/etc/agent.yaml`;
  const text = await Deno.readTextFile(path);
  await Deno.writeTextFile(path, text.replace(/address: .*/, `address: ${gone}`));
}

testWith(
  ["route"],
  "an agent whose address has disappeared uses the default route's address, and doctor reports the change",
  () =>
    RealAgent.with(async (agent) => {
      const usual = await defaultAddress(new LocalFiles());
      await agent.launch(["seed"]);
      await agent.stop();
      await loseAddress(agent);
      await agent.launch(["seed"]);
      const [host]: HostView[] = await agent.ask("host", "list");
      assert.equal(host.address, usual);
      assert.ok(host.api!.startsWith(`${usual}:`), host.api);
      const doctor = await agent.run(["doctor"]);
      assert.match(doctor.stdout + doctor.stderr, /changed its address from 192\.0\.2\.7 to \S+/);
    }),
);

Deno.test("a second agent that is refused leaves the host's configuration unchanged", async () => {
  await RealAgent.with(async (agent) => {
    await agent.launch(["seed"]);
    await loseAddress(agent);
    const path = `${agent.directory}/etc/agent.yaml`;
    const before = await Deno.readTextFile(path);
    const { code, stderr } = await agent.run(["seed"]);
    assert.equal(code, 5, stderr);
    assert.match(stderr, /^AGENT_ALREADY_RUNNING\n/m);
    assert.equal(await Deno.readTextFile(path), before);
  });
});

Deno.test("an agent whose explicitly configured address is missing logs this, waits, and can be stopped", async () => {
  await RealAgent.with(async (agent) => {
    await agent.start();
    await agent.stop();
    await loseAddress(agent);
    const starting = agent.launch(["seed"]).then(() => "started", () => "ended");
    await eventually(() => /AGENT_ADDRESS_GONE|Cannot listen on/.test(agent.log));
    assert.match(agent.log, /Cannot listen on 192\.0\.2\.7: no interface/);
    await agent.stop();
    assert.equal(await starting, "ended");
  });
});
