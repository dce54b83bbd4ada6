/** Requests to this machine or the cluster must bypass any proxy in the environment. */
import assert from "node:assert/strict";

const program = `
import { NetworkProbes } from "${new URL(
  "../../core/platform/network/probes.ts",
  import.meta.url,
)}";
import { connectToSocket } from "${new URL("../../core/platform/http/mod.ts", import.meta.url)}";
const [url, path] = Deno.args;
const { detail } = await new NetworkProbes().http(url, 20_000);
const agent = connectToSocket(path, { startCommand: "" });
const answer = await agent.fetch("/", {});
console.log(detail, await answer.text());
const socket = await agent.openSocket("/", { message: () => {}, close: () => {} });
socket.close();
agent.close();
`;

Deno.test("health checks and the agent's socket ignore proxy environment variables", async () => {
  const directory = await Deno.makeTempDir();
  const path = `${directory}/agent.sock`;
  const onListen = () => {};
  const service = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen },
    () => new Response(null, { status: 204 }),
  );
  const proxy = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen },
    () => new Response("", { status: 502 }),
  );
  const agent = Deno.serve(
    { path, onListen },
    (request) =>
      request.headers.has("upgrade")
        ? Deno.upgradeWebSocket(request).response
        : new Response("agent"),
  );
  const HTTP_PROXY = `http://127.0.0.1:${proxy.addr.port}`;
  const environments: Record<string, string>[] = [
    { HTTP_PROXY },
    { HTTP_PROXY, NO_PROXY: "agent,localhost" },
    { NO_PROXY: "*" },
    { no_proxy: "*" },
    { HTTP_PROXY, NODE_USE_ENV_PROXY: "1" },
  ];
  for (const env of environments) {
    const { stdout, stderr } = await new Deno.Command(Deno.execPath(), {
      args: ["eval", "--no-check", program, `http://127.0.0.1:${service.addr.port}/`, path],
      env,
    }).output();
    const said = new TextDecoder().decode(stdout);
    const shown = `${JSON.stringify(env)}\n${new TextDecoder().decode(stderr)}`;
    assert.equal(said, "answered 204 agent\n", shown);
  }
  await Promise.all([service, proxy, agent].map((each) => each.shutdown()));
  await Deno.remove(directory, { recursive: true });
});
