import { equal, match } from "node:assert/strict";
import { runInMemory } from "../../../../tests/support/cli/fake_environment.ts";
import { fakeAgent, serveInMemory } from "../../../../tests/support/fake_agent.ts";
import { fail } from "../../../base/mod.ts";

for (const source of ["--backup latest", "--from /backup"]) {
  Deno.test(`after Ctrl-C, data restore ${source} reports unchanged data only if the agent confirms it`, async () => {
    for (const isLate of [false, true]) {
      let press = () => {};
      const restore = (answer: object) => () =>
        isLate
          ? fail("AGENT_DATA_RESTORE", { what: "Too late" })
          : Promise.resolve(answer as never);
      const served = serveInMemory(fakeAgent({
        data: { restore: restore({ generation: 0, changed: false, problems: [] }) },
        backups: { restore: restore({ results: [] }) },
      }));
      const { code, stderr } = await runInMemory(
        `data restore hello site-0 ${source} --confirm`.split(" "),
        {
          interrupt: (given) => press = given,
          connection: {
            ...served,
            fetch(address, init) {
              if (String(init.body).includes('"cancel":true')) return served.fetch(address, init);
              press();
              return Promise.reject(init.signal!.reason);
            },
          },
        },
      );
      match(stderr, isLate ? /restore may continue/ : /^Nothing was restored/);
      equal(code, 130);
    }
  });
}
