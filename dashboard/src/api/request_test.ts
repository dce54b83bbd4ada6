import { rejects } from "node:assert/strict";
import { request } from "./request.ts";

Deno.test("a response that breaks off in its body counts as an unreachable agent", async () => {
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const served = listener.accept().then(async (accepted) => {
    using connection = accepted;
    await connection.read(new Uint8Array(4_096));
    const partial = 'HTTP/1.1 200 OK\r\ncontent-length: 100\r\n\r\n{"hosts":';
    await connection.write(new TextEncoder().encode(partial));
  });

  await rejects(request(`http://127.0.0.1:${listener.addr.port}/v1/board`), {
    status: 0,
    message: "The agent is unreachable",
  });
  await served;
});
