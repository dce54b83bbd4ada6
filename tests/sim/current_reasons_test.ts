/** The reasons in `why` follow the present state. */
import { match } from "node:assert/strict";
import { startShop } from "../support/simulation/start_first.ts";

async function why(web) {
  return (await web.run(web.handlers.why("shop", "default"))).lines.join("\n");
}

Deno.test("why shows the newest failure of a health check", async () => {
  const web = await startShop(1);
  web.unhealthyHosts.add("alpha");
  for (const failure of ["status 500", "status 503", "timed out"]) {
    web.checkFailure = failure;
    await web.cluster.clock.advance(45_000);
    match(await why(web), new RegExp(failure));
  }
  await web.cluster.close();
});
