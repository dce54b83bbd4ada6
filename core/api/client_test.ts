import assert from "node:assert/strict";
import type { ProblemError } from "../base/mod.ts";
import { Client, type Connection } from "./client.ts";

/** Returns a client whose agent is killed after the first part of each answer. */
function clientOfKilled(part: string): Client {
  const body = () =>
    new ReadableStream<Uint8Array>({
      start: (controller) => controller.enqueue(new TextEncoder().encode(part)),
      pull: (controller) => controller.error(new TypeError("error reading a body from connection")),
    });
  const connection: Pick<Connection, "fetch"> = {
    fetch: () => Promise.resolve(new Response(body())),
  };
  return new Client(connection as Connection);
}

const isLost = ({ problem }: ProblemError) => problem.code === "API_CONNECTION_LOST";

Deno.test("a truncated response is reported as a lost connection, not as an internal error", async () => {
  await assert.rejects(clientOfKilled('{"hosts": [').call("status", {}), isLost);
  const events: unknown[] = [];
  const reading = async () => {
    const client = clientOfKilled('event: line\ndata: {"text": "one"}\n\nevent: li');
    const path = { namespace: "default", name: "shop" };
    for await (const event of client.stream("logs", { path, query: {} })) events.push(event);
  };
  await assert.rejects(reading(), isLost);
  assert.deepEqual(events, [{ text: "one" }]);
});

Deno.test("an aborted request is not reported as a lost connection", async () => {
  const end = new AbortController();
  end.abort();
  const answer = clientOfKilled("{").call("status", {}, end.signal);
  await assert.rejects(answer, TypeError);
});
