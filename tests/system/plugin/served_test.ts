/** Tests a plugin that runs as a service of the cluster, using the Python example and a real agent. */
import { equal, match, rejects } from "node:assert/strict";
import { ServedPlugins } from "../../../core/platform/served_plugins.ts";
import type { PluginRuntime } from "../../../core/ports/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { testWith } from "../../support/needs.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

const example = new URL("../../../examples/served-plugin", import.meta.url).pathname;

testWith(
  ["python3"],
  "a served plugin is limited by its manifest, and its items wait while its service is stopped",
  async () => {
    await RealAgent.withRunning(async (agent) => {
      const said = async (...args: string[]) => {
        const { stdout, stderr } = await agent.run(args);
        return stdout + stderr;
      };
      match(
        await said("plugin", "register", example),
        /Service "banners", which serves the plugin, does not exist/,
      );
      match(await said("service", "deploy", "banners", `${example}/service.yaml`), /is ready/);
      match(await said("plugin", "register", example), /is served by: plugin of banners/);
      equal((await agent.run(["profile", "register", `${example}/profile.yaml`])).code, 0);
      // The server has no health check, so it can be ready before it listens.
      await eventually(async () =>
        /banner-0\.txt/.test(await said("service", "plan", "hello", `${example}/hello.yaml`))
      );
      match(await said("service", "deploy", "hello", `${example}/hello.yaml`), /is ready/);
      const path = `${agent.directory}/var/data/khutulun.hello.banner-0.txt`;
      equal(await Deno.readTextFile(path), "hello");

      await said("service", "stop", "banners");
      match(await said("service", "deploy", "hello", "--input", "text=hi"), /PLUGIN_AWAY/);
      await said("service", "delete", "hello", "--no-wait");
      await eventually(async () => /waits for plugin "banners"/.test(await said("why", "hello")));
      equal(await Deno.readTextFile(path), "hello");
      await said("service", "start", "banners");
      await eventually(async () => (await agent.ask("service", "list")).length === 1);
      await rejects(Deno.stat(path));

      const manifest = await Deno.readTextFile(`${example}/plugin.yaml`);
      await said(
        "plugin",
        "register",
        await agent.write("plugin.yaml", manifest.replace(".txt", ".md")),
      );
      match(await said("service", "deploy", "hello", `${example}/hello.yaml`), /PLUGIN_PERMISSION/);
    });
  },
);

const misbehaviours = [
  ["never responds", undefined, "PLUGIN_DEADLINE"],
  ["responds with invalid JSON", "Traceback\n", "PLUGIN_ANSWER"],
  ["responds with null", "null\n", "PLUGIN_ANSWER"],
  ["exceeds the output limit", "x".repeat(2_000), "PLUGIN_LIMIT"],
  ["disconnects mid-response", '{"resp', "PLUGIN_AWAY"],
] as const;

for (const [how, text, code] of misbehaviours) {
  Deno.test(`a call to a served plugin that ${how} fails with ${code}`, async () => {
    const folder = await Deno.makeTempDir();
    const listener = Deno.listen({ transport: "unix", path: `${folder}/socket` });
    const accepted = listener.accept().then(async (connection) => {
      if (text === undefined) return connection;
      await connection.write(new TextEncoder().encode(text));
      await connection.closeWrite();
      return connection;
    });
    const never = () => Promise.reject(new Error("not to be called"));
    const socket = () => Promise.resolve(`${folder}/socket`);
    const deadlineMs = text === undefined ? 50 : 60_000;
    try {
      await rejects(
        new ServedPlugins({} as PluginRuntime).call(
          { name: "it", digest: "", load: never, socket },
          new TextEncoder().encode("{}"),
          never,
          { deadlineMs, memoryBytesMax: 0, outputBytesMax: 1_000 },
        ),
        (error: { problem: { code: string } }) => error.problem.code === code,
      );
    } finally {
      (await accepted).close();
      listener.close();
      await Deno.remove(folder, { recursive: true });
    }
  });
}
