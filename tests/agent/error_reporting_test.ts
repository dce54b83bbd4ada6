import assert from "node:assert/strict";
import { deployHello } from "../support/simulation/simulated_service.ts";
import { SimulatedHost } from "../support/simulation/simulated_host.ts";

Deno.test("a repeated error is reported once, and disappears after a newer deploy is applied", async () => {
  const host = await SimulatedHost.seeded({
    program: (argv, { GREETING }) =>
      argv[0] === "web" && GREETING !== "hello"
        ? { exitsAfterMs: 50, exitCode: 1, output: `cannot say ${GREETING}\n` }
        : {},
  });
  const life = await host.start();
  const { handlers } = life.agent;
  const deploy = async (greeting: string) => {
    const { end } = await deployHello(host, life, { isAlone: true, greeting });
    await host.clock.advance(30_000);
    const { lines, events } = await host.clock.run(handlers.why("hello", "default"));
    const all = [...lines, ...events.map(({ message }) => message)].join("\n");
    return { said: end?.problem?.why ?? "", all };
  };
  const one = await deploy("one");
  assert.match(one.said, /cannot say one/);
  assert.ok(one.all.match(/cannot say one/g)!.length <= 2, one.all); // once in the status and once in the events
  assert.match(one.all, /cannot say one \(\d+ times\)/);
  const two = await deploy("two");
  assert.match(two.said, /cannot say two/);
  assert.doesNotMatch(two.said + two.all, /cannot say one/);
  const three = await deploy("hello");
  assert.equal(three.said, "");
  assert.doesNotMatch(three.all, /cannot say/);
  await life.stop();
});
