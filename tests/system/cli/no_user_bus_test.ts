/** A user whom no systemd manager serves, as in a shell made by su, sudo or ssh: told why, and what mends it. */
import assert from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { testWith } from "../../support/needs.ts";
import { RealAgent } from "../../support/real_agent.ts";

/** Runs a command where systemd is the init and this user has no runtime directory: in a `/run` of its own. */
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
  "seed --install refuses without a user bus, and names linger",
  () =>
    withAgent(async (agent, env) => {
      const home = `${agent.directory}/home`;
      const { code, stderr } = await agent.run(["seed", "--install", "--mode", "user"], {
        through: without,
        env: { ...env, HOME: home, KHUTULUN_ROOT: "" }, // an installed agent has the usual places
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
  "seed without a user bus supervises by itself, and its log and doctor name linger",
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
