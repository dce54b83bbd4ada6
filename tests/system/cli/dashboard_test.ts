/** Tests `khutulun dashboard` with a real agent and the built pages. */
import assert from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

Deno.test("khutulun dashboard serves the built pages, and exits on Ctrl-C even with an open event stream", async () => {
  await RealAgent.with(async (agent) => {
    await agent.start(["--name", "test"]);
    let events: Response;
    const { code } = await agent.run(["dashboard", "--no-open"], {
      async during(child, output) {
        await eventually(() => output().stdout.endsWith("\n"));
        const link = new URL(output().stdout.trim());
        const entered = await fetch(`${link}/now`, { redirect: "manual" });
        const headers = { cookie: entered.headers.get("set-cookie")!.split(";")[0] };
        const get = (address: string) => fetch(new URL(address, link), { headers });
        const page = await (await get("/service/default/hello")).text();
        const loaded = [...page.matchAll(/(?:href|src)="([^"]+)"/g)].map(([, address]) => address);
        assert.equal(loaded.length, 3);
        for (const address of loaded) {
          const answer = await get(address);
          assert.equal(answer.status, 200, address);
          assert.match(answer.headers.get("cache-control")!, /immutable/);
          await answer.body!.cancel();
        }
        events = await get("/v1/event/watch");
        child.kill("SIGINT");
      },
    });
    assert.equal(code, 0);
    await assert.rejects(events!.text());
  });
});
