import assert from "node:assert/strict";
import { problem } from "../../../base/mod.ts";
import { fakeAgent, serveInMemory } from "../../../../tests/support/fake_agent.ts";
import {
  type FakeCliOptions,
  runInMemory,
} from "../../../../tests/support/cli/fake_environment.ts";
import type { SeedOptions } from "../../environment.ts";

Deno.test("cluster token create prints only the token to stdout", async () => {
  const connection = serveInMemory(fakeAgent());
  const { stdout, stderr, code } = await runInMemory(
    ["cluster", "token", "create", "--single-use", "--ttl", "5m"],
    { connection },
  );
  assert.deepEqual([code, stdout], [0, "kht1_word\n"]);
  assert.match(stderr, /khutulun join TOKEN/);
});

Deno.test("join @FILE reads the token from the file, joins, then runs the agent", async () => {
  const asked: unknown[] = [];
  const { code, stderr } = await runInMemory(
    ["join", "@token.txt", "--state", "/mnt/shared", "--root", "/r"],
    {
      files: { "token.txt": "kht1_word\n" },
      join(options) {
        asked.push(options);
        return Promise.resolve({ host: "beta", cluster: "home", by: "alpha" });
      },
      seed(options: SeedOptions) {
        asked.push(options);
        return Promise.resolve(0);
      },
    },
  );
  assert.equal(code, 0);
  assert.deepEqual(asked, [
    {
      token: "kht1_word\n",
      state: "/mnt/shared",
      root: "/r",
      address: undefined,
      mode: undefined,
    },
    { root: "/r", mode: undefined },
  ]);
  assert.match(stderr, /Host "beta" joined cluster "home" through host "alpha"/);
  assert.match(stderr, /in this terminal until Ctrl-C\n$/);
});

/** Runs a join command against fakes, and records the order of its steps. */
async function joined(line: string, world: FakeCliOptions = {}) {
  const done: string[] = [];
  const [host] = await fakeAgent().hosts.list();
  const hosts = [host, { ...host, name: "beta" }];
  const ended = await runInMemory(line.split(" "), {
    connection: serveInMemory(fakeAgent({ hosts: { list: () => Promise.resolve(hosts) } })),
    join: (_options, say) => {
      done.push("join");
      say("request to join at 10.0.0.1:7947");
      return Promise.resolve({ host: "beta", cluster: "home", by: "alpha" });
    },
    install: () => Promise.resolve(void done.push("install")),
    seed: () => {
      done.push("seed");
      return Promise.resolve(0);
    },
    ...world,
  });
  return { done, ...ended };
}

Deno.test("join installs the agent, prints progress, and returns when the host sees other hosts", async () => {
  const { done, code, stdout, stderr } = await joined("join kht1_word");
  assert.deepEqual([code, done], [0, ["join", "install"]]);
  assert.equal(
    stderr,
    [
      "request to join at 10.0.0.1:7947",
      'Host "beta" joined cluster "home" through host "alpha"',
      "wait until the agent answers",
      "wait for the other hosts",
      "",
    ].join("\n"),
  );
  assert.match(stdout, /^Hosts alive: alpha, beta\n$/m);
});

Deno.test("join runs the agent in the foreground and prints why if the agent cannot be installed", async () => {
  const whyNotInstalled = problem("AGENT_INSTALL", {
    what: "Cannot install the agent",
    why: "systemd is not the init of this machine",
  });
  const { done, stderr } = await joined("join kht1_word", { whyNotInstalled });
  assert.deepEqual(done, ["join", "seed"]);
  assert.match(stderr, /until Ctrl-C\. It cannot be installed: systemd is not the init/);
  assert.deepEqual((await joined("join kht1_word --no-install")).done, ["join", "seed"]);
  const refused = await joined("join kht1_word --install", { whyNotInstalled });
  assert.deepEqual([refused.code, refused.done], [1, []]);
});

Deno.test("secret set strips one trailing line break from stdin, but reads --file unchanged", async () => {
  const sent: string[] = [];
  const agent = fakeAgent();
  const setSecret = agent.trust.setSecret;
  const trust = {
    ...agent.trust,
    setSecret: (...args: Parameters<typeof setSecret>) => {
      sent.push(atob(args[1].base64));
      return setSecret(...args);
    },
  };
  const connection = serveInMemory(fakeAgent({ trust }));
  const world = { connection, stdin: "from a pipe\n\n", files: { "v.txt": "from a file\n" } };
  assert.equal((await runInMemory(["secret", "set", "db"], world)).code, 0);
  assert.equal((await runInMemory(["secret", "set", "db", "--file", "v.txt"], world)).code, 0);
  assert.deepEqual(sent, ["from a pipe\n", "from a file\n"]);
  const empty = await runInMemory(["secret", "set", "db"], { connection });
  assert.deepEqual([empty.code, /CLI_USAGE/.test(empty.stderr)], [2, true]);
  const large = await runInMemory(["secret", "set", "db"], {
    connection,
    stdin: "x".repeat(70_000),
  });
  assert.match(large.stderr, /CLI_FILE/);
  const argument = await runInMemory(["secret", "set", "db", "value"], { connection });
  assert.equal(argument.code, 2, "no value is taken from an argument");
  const asked = await runInMemory(["secret", "set", "db"], { connection, typed: "typed\n" });
  assert.match(asked.stderr, /^Value of the secret "db" \(it is not shown\): $/);
  const stopped = await runInMemory(["secret", "set", "db"], { connection, typed: "" });
  assert.deepEqual([stopped.code, /CLI_INTERRUPTED/.test(stopped.stderr)], [130, true]);
  assert.deepEqual(sent.slice(2), ["typed"]);
});

Deno.test("secret show prints the value only with --reveal", async () => {
  const connection = serveInMemory(fakeAgent());
  const plain = await runInMemory(["secret", "show", "db"], { connection });
  assert(!plain.stdout.includes("correct horse"));
  const revealed = await runInMemory(["secret", "show", "db", "--reveal"], { connection });
  assert.equal(revealed.stdout, "correct horse");
});

Deno.test("context create stores the private key locally, and --context connects to that cluster", async () => {
  const connection = serveInMemory(fakeAgent());
  const made = await runInMemory(["context", "create", "laptop"], { connection });
  const text = made.written.get("contexts/laptop")!;
  assert.deepEqual(JSON.parse(text), {
    format: 1,
    name: "laptop",
    certificate: "certificate",
    authority: "authority",
    cluster: { id: "0123", name: "home" },
    endpoints: ["10.0.0.1:7947"],
    privateKey: "key",
  });
  const contexts = { laptop: connection };
  for (const words of [["--context", "laptop"], ["--context=laptop"]]) {
    const { stdout } = await runInMemory([...words, "host", "list", "-o", "name"], { contexts });
    assert.match(stdout, /^alpha/);
  }
});

Deno.test("context create --pem writes PEM files instead of adding a context", async () => {
  const connection = serveInMemory(fakeAgent());
  const words = ["context", "create", "prometheus", "--read-only", "--pem", "/etc/p"];
  const { stdout, written } = await runInMemory(words, { connection });
  assert.deepEqual(Object.fromEntries(written), {
    "/etc/p/ca.pem": "authority",
    "/etc/p/cert.pem": "certificate",
    "/etc/p/key.pem": "key",
  });
  assert.match(stdout, /Keep them secret: they give read-only access to cluster "home"/);
  const both = await runInMemory([...words, "--to", "file"], { connection });
  assert.deepEqual([both.code, both.written.size], [2, 0]);
});

Deno.test("context create --secret stores the context in the cluster, and writes no file", async () => {
  const real = serveInMemory(fakeAgent());
  const stored = new Map<string, string>();
  const connection: typeof real = {
    ...real,
    fetch(path, init) {
      if (path.includes("/secret/")) stored.set(path, atob(JSON.parse(String(init.body)).base64));
      return real.fetch(path, init);
    },
    close() {},
  };
  const words = ["context", "create", "wall", "--read-only", "--secret"];
  const { code, written } = await runInMemory([...words, "ops/wall"], { connection });
  assert.deepEqual([code, written.size, [...stored.keys()]], [0, 0, ["/v1/secret/ops/wall"]]);
  assert.equal(JSON.parse([...stored.values()][0]).privateKey, "key");
  for (const rest of [["a/b/c"], [""], ["wall", "--to", "file"]]) {
    const refused = await runInMemory([...words, ...rest], { connection });
    assert.deepEqual([refused.code, stored.size], [2, 1], rest.join(" "));
  }
});

Deno.test("context add rejects an invalid file, and context create rejects reserved names and paths", async () => {
  const files = { "c.json": "{}", "d.json": "no json" };
  for (const file of Object.keys(files)) {
    const { code, stderr, written } = await runInMemory(["context", "add", file], { files });
    assert.deepEqual([code, written.size], [3, 0]);
    assert.match(stderr, /CLI_FILE/);
  }
  for (const name of ["none", "../x", "", "a/b"]) {
    const { code } = await runInMemory(["context", "create", name], {});
    assert.equal(code, 2, name);
  }
});

Deno.test("cluster key list, token list, secret list and audit print their tables", async () => {
  const agent = fakeAgent();
  const connection = serveInMemory(agent);
  const shown = async (...words: string[]) => (await runInMemory(words, { connection })).stdout;
  assert.match(
    await shown("cluster", "key", "list"),
    /0123456789ab \(in use\)[^]*beta +\? +No answer/,
  );
  assert.match(await shown("cluster", "token", "list"), /ab12cd34 +usable/);
  assert.match(await shown("cluster", "token", "revoke", "ab12cd34"), /revoked/);
  assert.match(await shown("secret", "list"), /default +db/);
  assert.match(await shown("audit"), /admin:local +socket +revokeToken +token\/ab12cd34 +done/);
});
