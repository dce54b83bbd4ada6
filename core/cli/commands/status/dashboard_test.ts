import assert from "node:assert/strict";
import { fakeAgent, serveInMemory } from "../../../../tests/support/fake_agent.ts";
import {
  type FakeCliOptions,
  runInMemory,
} from "../../../../tests/support/cli/fake_environment.ts";
import type { DashboardOptions } from "../../environment.ts";

const readPage = () => Promise.resolve(new TextEncoder().encode("<!doctype html>"));
const reader = { role: "reader", name: "wall", from: "10.0.0.9" } as const;

/** Runs the command until Ctrl-C. `during` is called while the dashboard is being served. */
async function run(
  args: readonly string[],
  world: FakeCliOptions = {},
  during: (options: DashboardOptions) => void = () => {},
) {
  const served: DashboardOptions[] = [];
  let words = 0;
  let isOpen = false;
  const ended = await runInMemory(args, {
    connection: serveInMemory(fakeAgent(), { readPage }),
    serveDashboard: (_, options) => {
      served.push(options);
      isOpen = true;
      return Promise.resolve({
        local: { host: "127.1.2.3", port: 4_000 },
        invite: () => `http://127.1.2.3:4000/enter/${++words}`,
        close: () => Promise.resolve(void (isOpen = false)),
      });
    },
    interrupt: (press) => {
      during(served[0]);
      press();
    },
    ...world,
  });
  assert.equal(isOpen, false);
  return { ...ended, served };
}

Deno.test("dashboard prints one URL, opens the browser, and exits on Ctrl-C", async () => {
  const opened: string[] = [];
  const openBrowser = (url: string) => opened.push(url) > 0;
  const { code, stdout, stderr, served } = await run(["dashboard"], { openBrowser });
  assert.deepEqual([code, stdout], [0, "http://127.1.2.3:4000/enter/1\n"]);
  assert.deepEqual(opened, ["http://127.1.2.3:4000/enter/1"]);
  assert.match(stderr, /^Dashboard of cluster "test":\n.*opens in your browser/);
  assert.equal(served[0].at, undefined);
  await run(["dashboard", "--no-open"], { openBrowser });
  assert.equal(opened.length, 1);
});

Deno.test("dashboard in an SSH session prints the tunnel command for the client machine", async () => {
  const sshSession = { address: "10.0.0.1", onEnd: () => () => {} };
  const env = { USER: "ann" };
  const { stderr } = await run(["dashboard"], { env, sshSession });
  assert.match(
    stderr,
    /ssh -L 8321:127\.0\.0\.1:8321 ann@10\.0\.0\.1 khutulun dashboard --port 8321\n$/,
  );
  const there = await run(["dashboard", "--port", "8321"], { env, sshSession });
  assert.deepEqual(there.served[0].at, { host: "127.0.0.1", port: 8_321 });
  assert.doesNotMatch(there.stderr, /ssh/);
  const root = await run(["dashboard"], { env: { USER: "root", SUDO_USER: "ann" }, sshSession });
  assert.match(root.stderr, /ssh -t -L \S+ ann@10\.0\.0\.1 sudo khutulun dashboard /);
});

Deno.test("dashboard --listen requires a read-only context and a proxy, and prints a new URL for each device", async () => {
  const proxied = ["--listen", "10.0.0.5", "--behind-proxy", "https://wall.example.org/"];
  const full = await run(["dashboard", ...proxied]);
  assert.deepEqual([full.code, full.served.length], [2, 0]);
  assert.match(full.stderr, /khutulun context create wall --read-only/);

  const contexts = { wall: serveInMemory(fakeAgent(), { readPage, caller: reader }) };
  const wall = ["--context", "wall", "dashboard"];
  const { stdout, served } = await run([...wall, ...proxied], { contexts }, ({ onEntered }) => {
    onEntered();
  });
  assert.deepEqual(served[0].at, { host: "10.0.0.5", port: 8_321 });
  assert.equal(served[0].proxy, "https://wall.example.org");
  assert.equal(stdout.trim().split("\n").length, 2);

  for (
    const args of [
      ["--listen", "10.0.0.5"],
      ["--behind-proxy", "https://wall.example.org"],
      ["--listen", "10.0.0.5", "--behind-proxy", "http://wall.example.org"],
      ["--listen", "10.0.0.5", "--behind-proxy", "https://example.org/wall"],
      ["--port", "0"],
      ["--port", "65536"],
    ]
  ) {
    const { code, served } = await run([...wall, ...args], { contexts });
    assert.deepEqual([code, served.length], [2, 0], args.join(" "));
  }
});

Deno.test("dashboard --password-file prints no sign-in URL, and needs a long password and a read-only context", async () => {
  const context = {
    ...{ format: 1, name: "wall", cluster: { id: "1" }, endpoints: [] },
    ...{ authority: "", certificate: "", privateKey: "key" },
  };
  const world = {
    contexts: {
      wall: serveInMemory(fakeAgent(), { readPage, caller: reader }),
      admin: serveInMemory(fakeAgent(), { readPage }),
    },
    contextFiles: { wall: JSON.stringify(context), admin: JSON.stringify(context) },
    files: { long: "sixteen letters!\n", short: "fifteen letters\n" },
  };
  const proxied = "--listen 10.0.0.5 --behind-proxy https://wall.example.org";
  const start = (line: string) => run(line.split(" "), world);
  const { stdout, served } = await start(
    `--context wall dashboard ${proxied} --password-file long`,
  );
  assert.equal(stdout, "https://wall.example.org\n");
  assert.deepEqual([served[0].login?.password, served[0].login?.pepper], [
    "sixteen letters!",
    "key",
  ]);
  for (
    const [line, code] of [
      [`--context wall dashboard ${proxied} --password-file short`, "CLI_FILE"],
      [`--context wall dashboard ${proxied} --password-file missing`, "CLI_FILE"],
      [`--context admin dashboard ${proxied} --password-file long`, "CLI_USAGE"],
      ["--context wall dashboard --password-file long", "CLI_USAGE"],
    ]
  ) {
    const { stderr, served } = await start(line);
    assert.deepEqual([stderr.includes(code), served.length], [true, 0], line);
  }
});

Deno.test("dashboard fails with advice to upgrade if the agent is too old to have a dashboard", async () => {
  const { code, stdout, stderr } = await run(["dashboard"], {
    connection: serveInMemory(fakeAgent()),
  });
  assert.deepEqual([code, stdout], [5, ""]);
  assert.match(stderr, /^host alpha: AGENT_HOST_OLDER\n/);
  assert.match(stderr, /khutulun install/);
});

Deno.test("dashboard exits when its SSH session ends", async () => {
  const onEnd = (callback: () => void) => {
    callback();
    return () => {};
  };
  const sshSession = { address: "10.0.0.1", onEnd };
  const { code } = await run(["dashboard"], { sshSession, interrupt: () => {} });
  assert.equal(code, 0);
});
