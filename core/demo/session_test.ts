import assert from "node:assert/strict";
import { Session } from "./session.ts";

Deno.test("Session.close() removes the session's directory, and can be called twice", async () => {
  const session = await Session.open("test");
  await Deno.mkdir(`${session.directory}/run`);
  await Deno.writeTextFile(session.agentLog, "log");
  await session.close();
  await assert.rejects(Deno.stat(session.directory), Deno.errors.NotFound);
  await session.close();
});
