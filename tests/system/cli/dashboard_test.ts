/** The dashboard's command as a person runs it, with a real agent and the pages as they are built. */
import assert from "node:assert/strict";
import { buildDashboard } from "../../../scripts/build_dashboard.ts";
import { StartedAgent } from "../../support/started_agent.ts";

Deno.test("khutulun dashboard serves the built pages, and Ctrl-C ends it at once, whatever is open", async () => {
  await buildDashboard();
  const agent = await StartedAgent.prepare();
  try {
    await agent.start("--name", "test");
    const [program, ...args] = agent.argvOf(["dashboard", "--no-open"]);
    const child = new Deno.Command(program, {
      args,
      env: agent.environment,
      stdin: "null",
      stdout: "piped",
      stderr: "null",
    }).spawn();
    const output = child.stdout.pipeThrough(new TextDecoderStream()).getReader();
    try {
      const link = new URL((await output.read()).value!.trim());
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
      const events = await get("/v1/event/watch");
      child.kill("SIGINT");
      assert.equal((await child.status).code, 0);
      await assert.rejects(events.text());
    } finally {
      await output.cancel();
      try {
        child.kill("SIGKILL");
      } catch { /* it has ended */ }
    }
  } finally {
    await agent.close();
  }
});
