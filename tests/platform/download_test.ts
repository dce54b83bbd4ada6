import assert from "node:assert/strict";
import { download, downloadLarge } from "../../core/platform/mod.ts";

Deno.test("download() returns the bytes, follows a limited number of redirects, and enforces its limits", async () => {
  let hops = 0;
  const never = Promise.withResolvers<Response>();
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen: () => {} }, (request) => {
    const { pathname } = new URL(request.url);
    if (pathname === "/moved") return Response.redirect(new URL("/file", request.url), 302);
    if (pathname === "/around") {
      hops++;
      return Response.redirect(request.url, 302);
    }
    if (pathname === "/ftp") {
      return new Response(null, { status: 302, headers: { location: "ftp://127.0.0.1/file" } });
    }
    if (pathname === "/long") return new Response(new Uint8Array(5_000));
    if (pathname === "/slow") return never.promise;
    if (pathname !== "/file") return new Response("no", { status: 404 });
    return new Response(new Uint8Array([0, 255, 10]));
  });
  const origin = `http://127.0.0.1:${server.addr.port}`;
  const get = (path: string, timeoutMs = 30_000) =>
    download(`${origin}${path}`, { timeoutMs, bytesMax: 1_000 });
  const file = { bytes: new Uint8Array([0, 255, 10]) };
  try {
    assert.deepEqual(await get("/file"), file);
    assert.deepEqual(await get("/moved"), file);
    assert.deepEqual(await get("/around"), { failure: "the server redirects more than 5 times" });
    assert.equal(hops, 6);
    assert.match((await get("/ftp") as { failure: string }).failure, /redirects to ftp:/);
    assert.deepEqual(await get("/long"), { failure: "the file is longer than 1000 bytes" });
    assert.deepEqual(await get("/none"), { failure: "the server answers 404 Not Found" });
    assert.match((await get("/slow", 50) as { failure: string }).failure, /no answer within 50/);
  } finally {
    never.resolve(new Response());
    await server.shutdown();
  }
  assert.ok("failure" in await get("/file"), "nobody listens any more");
  assert.ok("failure" in await download("no url", { timeoutMs: 1_000, bytesMax: 10 }));
});

Deno.test("downloadLarge() writes to disk, tolerates a slow server, and times out on a stalled server", async () => {
  const isSilent = Promise.withResolvers<void>();
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen: () => {} }, (request) => {
    let sent = 0;
    const body = new ReadableStream<Uint8Array>({
      async pull(controller) {
        if (sent === 5) return controller.close();
        if (sent === 2 && request.url.endsWith("/silent")) await isSilent.promise;
        await new Promise((resolve) => setTimeout(resolve, 100));
        controller.enqueue(new Uint8Array([sent++, 255]));
      },
    });
    return new Response(body);
  });
  const get = (path: string, bytesMax = 10) =>
    downloadLarge(`http://127.0.0.1:${server.addr.port}${path}`, { timeoutMs: 400, bytesMax });
  try {
    const found = await get("/slow");
    assert.ok("readPart" in found, JSON.stringify(found));
    assert.equal(found.sizeBytes, 10);
    assert.deepEqual([...await found.readPart(2, 3)], [1, 255, 2]);
    assert.deepEqual([...await found.readPart(8, 10)], [4, 255]);
    assert.deepEqual(await get("/slow", 9), { failure: "the file is longer than 9 bytes" });
    assert.deepEqual(await get("/silent"), { failure: "no answer within 400ms" });
  } finally {
    isSilent.resolve();
    await server.shutdown();
  }
});
