/** The reasons in `why` follow the present state. */
import { match } from "node:assert/strict";
import { endOf, requestVersion, startShop } from "../support/simulation/start_first.ts";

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

Deno.test("why asks for no repair of a version that is being rolled back", async () => {
  const web = await startShop(2);
  await endOf(web, await requestVersion(web, "bad"));
  match(
    (await web.run(web.handlers.why("shop", "default"))).fix,
    /previous version is being restored/,
  );
  await web.cluster.close();
});
