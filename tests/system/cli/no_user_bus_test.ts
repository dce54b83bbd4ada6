/** Tests the errors for a user without a systemd manager, as in a shell started by su, sudo or ssh. */
import assert from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { testWith } from "../../support/needs.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

/**
 * Command prefix that provides a private `/run`, in which systemd appears to be the init system and the user has no
 * runtime directory.
 */
const without = [
  ...["unshare", "--mount", "sh", "-c"],
  'mount -t tmpfs tmpfs /run && mkdir -p /run/systemd/system && exec "$@"',
  "sh",
];

async function withAgent(
  test: (agent: RealAgent, env: Readonly<Record<string, string>>) => Promise<void>,
): Promise<void> {
  await RealAgent.with(async (agent) => {
    await agent.write("bin/systemctl", "#!/bin/sh\nexit 1\n");
    await agent.write("home/.keep", "");
    await Deno.chmod(`${agent.directory}/bin/systemctl`, 0o755);
    const cache = Deno.env.get("DENO_DIR") ?? `${Deno.env.get("HOME")}/.cache/deno`;
    await test(agent, { XDG_RUNTIME_DIR: "/run/user/0", DENO_DIR: cache });
  });
}

testWith(
  ["root", "unshare"],
  "seed --install fails without a user bus, and suggests enabling linger",
  () =>
    withAgent(async (agent, env) => {
      const home = `${agent.directory}/home`;
      const { code, stderr } = await agent.run(["seed", "--install", "--mode", "user"], {
        through: without,
        env: { ...env, HOME: home, KHUTULUN_ROOT: "" }, // An installed agent uses the default paths.
      });
      assert.equal(code, 1, stderr);
      assert.match(stderr, /^AGENT_INSTALL\n/);
      assert.match(stderr, /why: {2}User "root" has no runtime directory \(\/run\/user\/0\)/);
      assert.match(
        stderr,
        /fix: {2}Run, as root: loginctl enable-linger root; or run the agent in the foreground: khutulun seed\n/,
      );
      assert.deepEqual([...Deno.readDirSync(home)].map(({ name }) => name), [".keep"]);
    }),
);

testWith(
  ["root", "unshare"],
  "without a user bus, the agent supervises processes itself, and its log and doctor suggest enabling linger",
  () =>
    withAgent(async (agent, env) => {
      await agent.start(["--mode", "user"], { through: without, env });
      await eventually(() => /loginctl enable-linger root/.test(agent.log));
      const { code, stdout } = await agent.run(["doctor"]);
      assert.equal(code, 0, stdout);
      assert.match(stdout, /no runtime directory/);
      assert.match(stdout, /^To fix "machine": Run, as root: loginctl enable-linger root$/m);
      const hosts = await agent.ask("host", "list");
      assert.equal(hosts[0].systemd, "none");
    }),
);
