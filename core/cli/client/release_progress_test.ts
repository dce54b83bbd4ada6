import { deepEqual, equal, match } from "node:assert/strict";
import { runInMemory } from "../../../tests/support/cli/fake_environment.ts";
import { fakeAgent, serveInMemory } from "../../../tests/support/fake_agent.ts";
import type { Client, Connection } from "../../api/mod.ts";
import { JobOutput } from "./job_output.ts";

Deno.test("a job's lines are printed once each, both while it runs and after its end", async () => {
  const printed: string[] = [];
  const isFollowed = Promise.withResolvers<void>();
  const client = {
    async *stream(_name: string, { query }: { query: { follow: boolean } }) {
      for (const text of query.follow ? ["one", "one"] : ["one", "one", "two"]) {
        yield { stream: "stdout", text };
      }
      isFollowed.resolve();
      // The followed stream ignores its abort.
      if (query.follow) await new Promise(() => {});
    },
  } as unknown as Client;
  const output = new JobOutput(
    { namespace: "default", service: "shop" },
    (line) => printed.push(line),
  );
  const row = { key: "job", kind: "job", name: "job-0", host: "h1", text: "", run: 1 } as const;
  const { signal } = new AbortController();
  await output.update(client, { ...row, state: "working" }, signal);
  await isFollowed.promise;
  equal(printed.length, 2);
  await output.update(client, { ...row, state: "done" }, signal);
  deepEqual(printed, ["job-0 | one", "job-0 | one", "job-0 | two"]);
});

Deno.test("with an agent that knows neither rows nor notes, a deploy prints steps, and --message is refused", async () => {
  const served = serveInMemory(fakeAgent());
  const connection: Connection = {
    ...served,
    fetch: (address, init) =>
      served.fetch(String(address).replace("rows=", "unknown="), {
        ...init,
        ...(typeof init?.body === "string" && { body: init.body.replace('"note"', '"unknown"') }),
      }),
  };
  const deploy = (...options: string[]) =>
    runInMemory(["service", "deploy", "hello", ...options], { connection });
  const { code, stderr } = await deploy();
  deepEqual([code, stderr], [0, "[1/2] start web-0\n"]);
  match((await deploy("--message", "Faster")).stderr, /cannot store the message/);
});
