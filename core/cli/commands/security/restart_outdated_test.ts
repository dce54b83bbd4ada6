import { deepEqual, equal, match } from "node:assert/strict";
import { runInMemory } from "../../../../tests/support/cli/fake_environment.ts";
import { fakeAgent, serveInMemory } from "../../../../tests/support/fake_agent.ts";

/** Runs `secret set` against an agent with two outdated services. Returns the result and the agent's calls. */
async function setSecret(flags: readonly string[], failing?: string) {
  const agent = fakeAgent();
  const calls: string[] = [];
  const [secret] = await agent.trust.secrets();
  let outdated = [
    { service: "shop", instances: ["web-0", "web-2"] },
    { service: "blog", instances: ["app-0"] },
  ];
  const view = () => ({ ...secret, ...(outdated.length > 0 && { outdated }) });
  const connection = serveInMemory(fakeAgent({
    trust: {
      ...agent.trust,
      setSecret: () => Promise.resolve(view()),
      secrets: () => Promise.resolve([view()]),
    },
    services: {
      ...agent.services,
      restart(ref, instances) {
        calls.push(`restart ${ref.service} ${instances}`);
        return agent.services.restart(ref, instances);
      },
      async *follow({ service }) {
        calls.push(`follow ${service}`);
        outdated = outdated.filter((each) => each.service !== service);
        const kind = service === failing ? "failed" : "settled";
        yield { at: secret.at, kind, message: "the end", done: 1, total: 1 };
      },
    },
  }));
  const words = ["secret", "set", secret.name, ...flags];
  return { ...await runInMemory(words, { connection, stdin: "sesame" }), calls, secret };
}

Deno.test("secret set names the outdated instances, and restarts none", async () => {
  const { code, stderr, calls } = await setSecret([]);
  deepEqual([code, calls], [0, []]);
  match(stderr, /service restart shop web-0 web-2\n.*service restart blog app-0\n/);
});

Deno.test("secret set --restart restarts the outdated instances of one service at a time", async () => {
  const { code, stdout, calls, secret } = await setSecret(["--restart", "-o", "json"]);
  equal(code, 0);
  deepEqual(calls, [
    "restart shop web-0,web-2",
    "follow shop",
    "restart blog app-0",
    "follow blog",
  ]);
  deepEqual(JSON.parse(stdout), [secret]);
});

Deno.test("secret set --restart stops at the first service that fails", async () => {
  const { code, stderr, calls } = await setSecret(["--restart"], "shop");
  deepEqual([code > 0, calls], [true, ["restart shop web-0,web-2", "follow shop"]]);
  match(stderr, /The secret is set\. To list .*secret show[^]*CLI_NOT_READY/);
});
