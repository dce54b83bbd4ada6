/** Tests the example controllers, which change their own service, with a real agent and real sockets. */
import { equal, match, notEqual } from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { testWith } from "../../support/needs.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

const examples = new URL("../../../examples", import.meta.url).pathname;

interface Request {
  readonly by: string;
  readonly why?: string;
  readonly changes: readonly string[];
}

async function withExample(
  name: string,
  work: (agent: RealAgent) => Promise<void>,
): Promise<void> {
  await RealAgent.withRunning(async (agent) => {
    await agent.must("service", "deploy", "shop", `${examples}/${name}`);
    await work(agent);
  });
}

/** Waits for the first change that an instance proposes. */
async function proposed(agent: RealAgent): Promise<Request> {
  let found: Request | undefined;
  await eventually(async () => {
    const requests: Request[] = await agent.ask("service", "history", "shop");
    return (found = requests.find(({ why }) => why !== undefined)) !== undefined;
  });
  return found!;
}

testWith(
  ["python3"],
  "the example operator switches a program to the second database when the first stops",
  () =>
    withExample("operator", async (agent) => {
      const database = async () =>
        (await agent.run(["service", "exec", "shop", "web-0", "--", "printenv", "DB_ENDPOINT"]))
          .stdout;
      const before = await database();
      match(before, /:\d+\n$/);
      equal((await agent.run(["service", "stop", "shop", "db-0"])).code, 0);
      const { by, why, changes } = await proposed(agent);
      equal(
        [by, why, ...changes].join("\n"),
        "shop/operator-0\ndb-0 is not ready\ninput primary: 1",
      );
      await eventually(async () => /:\d+\n$/.test(await database()) && await database() !== before);
      notEqual(await database(), before);
    }),
);

testWith(
  ["python3", "jq"],
  "the example autoscaler adds replicas of a busy web server",
  () =>
    withExample("autoscaler", async (agent) => {
      const instances: { id: string; claims: string[] }[] = await agent.ask("instance", "list");
      const port = instances.find(({ id }) => id === "http-0")!.claims[0].replace("tcp/", "");
      const request = async () => (await fetch(`http://127.0.0.1:${port}`)).body?.cancel();
      // The server has no health check, so it can be ready before it listens.
      await eventually(() => request().then(() => true, () => false));
      let isBusy = true;
      const asking = (async () => {
        while (isBusy) {
          await request();
          await new Promise((resolve) => setTimeout(resolve, 20));
        }
      })();
      try {
        const { by, why, changes } = await proposed(agent);
        equal(by, "shop/scaler-0");
        match(why!, /^the load is \d/);
        match(changes.join(), /^input copies: [2-8]$/);
      } finally {
        isBusy = false;
        await asking;
      }
      await eventually(async () => {
        const now: { id: string; phase: string }[] = await agent.ask("instance", "list");
        return now.some(({ id, phase }) => id === "web-1" && phase === "ready");
      });
    }),
);
