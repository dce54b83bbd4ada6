import assert from "node:assert/strict";
import { fail, type Problem, problem } from "../base/mod.ts";
import {
  fakeAgent,
  type FakeAnswers,
  plan,
  serveInMemory,
} from "../../tests/support/fake_agent.ts";
import {
  type FakeCliOptions,
  interruptOnOutput,
  runInMemory,
} from "../../tests/support/cli/fake_environment.ts";

/** Runs a command line against a fake agent. */
async function run(line: string, overrides: FakeAnswers = {}, world: FakeCliOptions = {}) {
  const agent = fakeAgent(overrides);
  const connection = serveInMemory(agent);
  return { agent, ...await runInMemory(line.split(" "), { connection, ...world }) };
}

async function checkUsage(line: string, expected: RegExp): Promise<void> {
  const { code, stdout, stderr, agent } = await run(line);
  assert.deepEqual([code, stdout, agent.calls], [2, "", []], line);
  assert.match(stderr, /^CLI_USAGE\n {2}what: /, line);
  assert.match(stderr, expected, line);
}

Deno.test("an invalid command line prints a usage error and exits with 2", async () => {
  await checkUsage("serivce list", /Did you mean "service"\?/);
  await checkUsage("service lst", /Did you mean "list"\?/);
  await checkUsage("service list --outptu json", /did you mean "--output"\?/);
  await checkUsage("service list --foo", /no option "--foo"\n/);
  await checkUsage("service list -o jsn", /one of table, wide, json, yaml, name/);
  await checkUsage("service list -x", /no option "-x"/);
  await checkUsage("service deploy", /argument NAME is missing/);
  await checkUsage("service show a b", /Unexpected argument "b"/);
  await checkUsage("service deploy a --timeout soon", /"soon" is not a duration/);
  await checkUsage("service deploy Hello", /Invalid service name "Hello"/);
  await checkUsage("service deploy a/b/c", /Invalid service name "a\/b\/c"/);
  await checkUsage("service deploy a/b -n c", /The namespaces of "a\/b" and --namespace c differ/);
  await checkUsage("service deploy a b --input c", /--input port=8080/);
});

Deno.test("version prints the version without contacting an agent", async () => {
  for (const line of ["version", "--version"]) {
    const { code, stdout, agent } = await run(line);
    assert.deepEqual([code, agent.calls], [0, []]);
    assert.equal(
      stdout,
      "khutulun 0.1.0\nbuild    executable, x86_64\nruntime  Deno 2.9.5\nplugins  process, tcp\n",
    );
  }
});

Deno.test("a command waits for an agent that is starting, and prints one message about the wait", async () => {
  const looks = [true, true, false];
  const isAgentStarting = () => looks.shift()!;
  const { code, stdout, stderr } = await run("service list", {}, { isAgentStarting });
  assert.deepEqual([code, stderr, looks], [0, "wait until the agent answers\n", []]);
  assert.match(stdout, /^hello /m);
});

Deno.test("version supports -o json and -o name", async () => {
  const { code, stdout } = await run("version -o json");
  const build = { build: "executable", architecture: "x86_64", runtime: "Deno 2.9.5" };
  const expected = { version: "0.1.0", ...build, plugins: ["process", "tcp"] };
  assert.deepEqual([code, JSON.parse(stdout)], [0, expected]);
  assert.equal((await run("version -o name")).stdout, "0.1.0\n");
});

Deno.test("list commands support every output format", async () => {
  const table = await run("service list");
  assert.match(
    table.stdout,
    /^SERVICE +PHASE +READY +GENERATION +CHANGED +TEMPLATE\nhello +ready +1\/1 +2 +1m /,
  );
  assert.equal((await run("service list -o name")).stdout, "hello\n");
  assert.equal(JSON.parse((await run("service list -o json")).stdout)[0].generation, 2);
  assert.match((await run("service list -o yaml")).stdout, /^- ref:\n {4}namespace: default\n/);
  const wide = await run("instance list -o wide");
  assert.match(wide.stdout, /ATTRIBUTES\n.*pid=42/);
  assert.doesNotMatch((await run("instance list")).stdout, /pid=42/);
});

Deno.test("service commands show a child service's parent, and the reason that a program gave for a change", async () => {
  const { services: own } = fakeAgent();
  const parent = { service: "shop", by: "shop/tenants-0" };
  const agent: FakeAnswers = {
    services: {
      list: async () => [{ ...(await own.list())[0], parent }],
      get: async (ref) => ({ ...await own.get(ref), parent }),
      history: async (ref) => [{ ...(await own.history(ref))[0], why: "it has signed up" }],
    },
  };
  assert.match((await run("service list", agent)).stdout, / PARENT\nhello .* shop\n$/);
  assert.match(
    (await run("service show hello", agent)).stdout,
    /^child service of shop, deployed by shop\/tenants-0$/m,
  );
  assert.match((await run("service history hello", agent)).stdout, / {2}\(it has signed up\)\n/);
});

Deno.test("an empty list prints its message to stderr", async () => {
  const { code, stdout, stderr } = await run("service list", {
    services: { list: () => Promise.resolve([]) },
  });
  assert.deepEqual([code, stdout, stderr], [
    0,
    "",
    "There are no services. To deploy one: khutulun service deploy NAME TEMPLATE\n",
  ]);
});

Deno.test("output is coloured only on a terminal, and not if NO_COLOR is set", async () => {
  const coloured = (text: string) => text.includes("\x1b[");
  assert.equal(coloured((await run("service list")).stdout), false);
  assert.equal(coloured((await run("service list", {}, { isTerminal: true })).stdout), true);
  const env = { NO_COLOR: "1" };
  assert.equal(coloured((await run("service list", {}, { isTerminal: true, env })).stdout), false);
});

Deno.test("control sequences are escaped on a terminal, and passed through in a pipe", async () => {
  const text = "\x1b]0;other title\x07\x1b[32mgood\x1b[0m\rbad";
  const agent: FakeAnswers = {
    services: { list: async () => [{ ...(await fakeAgent().services.list())[0], template: text }] },
  };
  assert.ok((await run("service list", agent)).stdout.includes(text));
  const { stdout } = await run("service list", agent, { isTerminal: true });
  assert.ok(stdout.includes("\\x1b]0;other title\\x07\x1b[32mgood\x1b[0m\\x0dbad"));
});

Deno.test("the exit code depends on the kind of problem", async () => {
  const check = async (code: Parameters<typeof fail>[0], expected: number) => {
    const ended = await run("service show hello", {
      services: { get: () => fail(code, { what: "It did not go", why: "So", fix: "Mend it" }) },
    });
    assert.deepEqual(
      [ended.code, ended.stdout, ended.stderr],
      [expected, "", `${code}\n  what: It did not go\n  why:  So\n  fix:  Mend it\n`],
    );
  };
  await check("TOSCA_PROPERTY_MISSING", 3);
  await check("AGENT_SERVICE_UNKNOWN", 4);
  await check("STATE_CONFLICT", 5);
  await check("API_AGENT_NOT_RUNNING", 6);
  await check("AGENT_STEP_FAILED", 1);
});

const shop = {
  "shop/service.yaml": [
    "tosca_definitions_version: tosca_2_0",
    "imports:",
    "- lib/types.yaml",
    "service_template:",
    "  node_templates:",
    "    web:",
    "      type: Web",
    "      artifacts: {page: {type: File, file: files/page.html}}",
  ].join("\n"),
  "shop/lib/types.yaml": "imports: [{url: ../more.yaml}]\n",
  "shop/more.yaml": "imports: [https://example.org/far.yaml, lib/types.yaml]\n",
  "shop/files/page.html": "<p>",
  "shop/secret.txt": "x",
  "shop/lib/unused.yaml": "x: 1\n",
};

Deno.test("service deploy uploads only the files that the template needs", async () => {
  for (const line of ["service deploy hello shop", "service deploy hello shop/service.yaml"]) {
    const { code, stderr, agent } = await run(line, {}, { files: shop });
    assert.equal(code, 0, stderr);
    const [, request] = agent.calls[0] as [
      string,
      { template: { upload: Record<string, object> } },
    ];
    const { files, entry } = request.template.upload;
    assert.deepEqual([entry, Object.keys(files)], [
      "service.yaml",
      ["files/page.html", "lib/types.yaml", "more.yaml", "service.yaml"],
    ]);
  }
});

Deno.test("service deploy rejects a path that does not contain exactly one template", async () => {
  const check = async (line: string, files: Record<string, string>, expected: RegExp) => {
    const { code, stderr, agent } = await run(line, {}, { files });
    assert.deepEqual([code, agent.calls], [3, []]);
    assert.match(stderr, expected);
  };
  await check("service deploy a none.yaml", {}, /no such file or folder/);
  await check(
    "service deploy a b",
    { "b/x.txt": "" },
    /no compose.yaml, and no YAML file .* "service_template"/,
  );
  const two = { "b/x.yaml": "service_template: {}", "b/y.yaml": "service_template: {}" };
  await check("service deploy a b", two, /b\/x\.yaml, b\/y\.yaml/);
  await check("service deploy a b/c.yaml", {
    "b/c.yaml": "imports: [../../d.yaml]",
    "../d.yaml": "",
  }, /above the working/);
});

Deno.test("a problem in an uploaded file is shown with the local path and the source line", async () => {
  const position = { file: "service.yaml", line: 6, column: 5, endColumn: 8 };
  const { code, stderr } = await run("service deploy hello shop", {
    services: {
      deploy: () =>
        Promise.resolve({
          generation: 0,
          changed: false,
          problems: [problem("TOSCA_PROPERTY_MISSING", { what: "No port", where: { position } })],
        }),
    },
  }, { files: shop });
  assert.equal(code, 3);
  assert.equal(
    stderr,
    [
      "cannot fetch https://example.org/far.yaml: the network is unreachable",
      "shop/service.yaml:6:5: TOSCA_PROPERTY_MISSING",
      "  6 |     web:",
      "    |     ^^^",
      "  what: No port",
      "",
    ].join("\n"),
  );
});

Deno.test("--input overrides values from --inputs", async () => {
  const line = "service deploy hello tiny --inputs in.yaml --input b=3 -i c=d=e";
  const { agent } = await run(line, {}, { files: { "in.yaml": "a: [1]\nb: 2\n" } });
  const ref = { namespace: "default", service: "hello" };
  const inputs = { a: [1], b: "3", c: "d=e" };
  assert.deepEqual(agent.calls[0], ["services.deploy", {
    ref,
    inputs,
    template: { name: "tiny" },
  }]);
});

Deno.test("an inputs file that is not a YAML map is rejected with its position", async () => {
  const check = async (text: string, expected: RegExp) => {
    const line = "service deploy hello tiny --inputs in.yaml";
    const { code, stderr, agent } = await run(line, {}, { files: { "in.yaml": text } });
    assert.deepEqual([code, agent.calls], [3, []]);
    assert.match(stderr, expected);
  };
  await check("- a\n", /^in\.yaml:1:1: CLI_FILE/);
  await check("a: [\n", /^in\.yaml:\d+:\d+: YAML_SYNTAX/);
});

Deno.test("service output distinguishes an output that has no value yet from an undeclared output", async () => {
  const service = () =>
    fakeAgent().services.get({ namespace: "default", service: "hello" }).then((each) => ({
      ...each,
      waitingOutputs: { address: 'attribute "address" of web-0' },
    }));
  const waiting = await run("service output hello address", { services: { get: service } });
  assert.match(
    waiting.stderr,
    /^CLI_NOT_READY\n.*"address" .* has no value yet\n.*"address" of web-0/,
  );
  const unknown = await run("service output hello adress", { services: { get: service } });
  assert.match(unknown.stderr, /^AGENT_SERVICE_UNKNOWN\n.*has no output "adress"/);
});

Deno.test("service deploy shows progress and then the result", async () => {
  const ready = await run("service deploy hello tiny --verbose");
  assert.match(
    ready.stdout,
    /^"hello" is ready \(generation 2, .*\)\n {2}url: http:.*\n {2}ports: \[1,2\]\n$/,
  );
  assert.equal(ready.stderr, "[1/2] start web-0\n");
  const quiet = await run("service deploy hello tiny --no-wait");
  assert.deepEqual([quiet.stdout, quiet.stderr], ["The deploy continues in the agent\n", ""]);
  const same = await run("service deploy hello", {
    services: { deploy: () => Promise.resolve({ generation: 2, changed: false, problems: [] }) },
  });
  assert.equal(same.stdout, `No changes: "hello" is up to date (generation 2)\n`);
});

Deno.test("progress on a terminal is redrawn on one line and erased at the end", async () => {
  const { stderr } = await run("service deploy hello tiny --verbose", {}, { isTerminal: true });
  assert.equal(stderr, "\r\x1b[K\x1b[2m[1/2] start web-0\x1b[0m\r\x1b[K");
});

Deno.test("a data-loss warning is printed once, even if both the deploy response and the progress report it", async () => {
  const found: Problem = {
    code: "AGENT_DATA_UNKEPT",
    severity: "warning",
    what: 'What "web" writes to "/data" is lost at each restart',
  };
  for (const problems of [[], [found]]) {
    const { code, stderr, stdout } = await run("service deploy hello tiny -o json", {
      services: {
        deploy: () => Promise.resolve({ generation: 1, changed: true, problems }),
        async *follow() {
          const told = { at: "", message: "", done: 1, total: 1 };
          yield { ...told, kind: "phase", problem: found };
          yield { ...told, kind: "settled" };
        },
      },
    });
    assert.equal(code, 0);
    assert.equal(stderr.match(/lost at each restart/g)?.length, 1, stderr);
    assert.deepEqual(JSON.parse(stdout).problems, [found]);
  }
});

Deno.test("a failed deploy prints the reason and exits with 1", async () => {
  const { code, stdout, stderr } = await run("service deploy hello tiny", {
    services: {
      async *follow() {
        yield { at: "", kind: "failed", item: "web-0", message: "web-0 died", done: 1, total: 2 };
      },
    },
  });
  assert.deepEqual([code, stdout], [1, ""]);
  assert.match(stderr, /^CLI_NOT_READY\n.*web-0 died\n.*khutulun why hello\/web-0\n$/);
});

Deno.test("a change stops waiting and reports it if the remaining work needs a host that is down", async () => {
  const message = "Everything is ready except instances that wait for a host that is down: web-1";
  const { code, stdout, stderr } = await run("service restart hello", {
    services: {
      async *follow() {
        yield { at: "", kind: "settled", message, done: 1, total: 2 };
      },
    },
  });
  assert.deepEqual([code, stderr], [0, `${message}\n`]);
  assert.match(stdout, /^"hello" is not fully ready \(/);
});

Deno.test("service deploy stops waiting after --timeout, and reports that the work continues", async () => {
  const { code, stderr } = await run("service deploy hello tiny --timeout 400ms", {
    services: {
      async *follow(_ref, _generation, signal) {
        yield { at: "", kind: "phase", message: "web-0 is starting", done: 0, total: 1 };
        await new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));
      },
    },
  });
  assert.equal(code, 7);
  assert.match(
    stderr,
    /CLI_TIMEOUT\n.*after 400ms\n.*Last progress: web-0 is starting\n.*continues/,
  );
});

/** Presses Ctrl-C while the command follows an accepted deploy. */
function interruptDeploy(generation: number) {
  const following = Promise.withResolvers<void>();
  return run("service deploy hello tiny", {
    services: {
      deploy: () => Promise.resolve({ generation, changed: true, problems: [] }),
      // deno-lint-ignore require-yield
      async *follow(_ref, _generation, signal) {
        following.resolve();
        await new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));
      },
    },
  }, { interrupt: (press) => following.promise.then(press) });
}

Deno.test("Ctrl-C during a deploy prints how to follow and how to undo the deploy", async () => {
  const { code, stderr } = await interruptDeploy(1);
  assert.equal(code, 130);
  assert.equal(
    stderr,
    "The deploy continues in the agent. To follow it: khutulun event list hello --watch\n" +
      "To undo it: khutulun service delete hello\n",
  );
});

Deno.test("Ctrl-C before the agent responds warns that the change may have been accepted", async () => {
  const changes = ["deploy hello tiny", "restart hello", "stop hello", "delete hello"];
  for (const change of [...changes.map((each) => `service ${each}`), "data restore hello"]) {
    const requested = Promise.withResolvers<void>();
    const never = () => new Promise<never>(() => requested.resolve());
    const { code, stderr } = await run(change, {
      services: { deploy: never, restart: never, stop: never, delete: never },
      data: { restore: never },
    }, { interrupt: (press) => requested.promise.then(press) });
    assert.equal(code, 130, change);
    assert.match(stderr, /may have accepted.*"hello"\n.*See: khutulun event list hello\n/);
  }
});

Deno.test("Ctrl-C during a redeploy suggests a rollback instead of a delete", async () => {
  const { stderr } = await interruptDeploy(3);
  assert.match(stderr, /\nTo undo it: khutulun service rollback hello\n$/);
});

Deno.test("event list --watch prints each event as a separate JSON or YAML document", async () => {
  const watch = (form: string) =>
    run(`event list --watch -o ${form}`, {}, interruptOnOutput(/\bid\b/));
  const yaml = await watch("yaml");
  assert.match(yaml.stdout, /^---\nid: \S+\n(\w+: .+\n)+$/);
  const json = await watch("json");
  assert.match(JSON.parse(json.stdout).id, /./);
});

Deno.test("event list prints event types that only a newer agent knows", async () => {
  const [known] = await fakeAgent().events({});
  const event = { ...known, type: "teleported", message: "web-0 is elsewhere", data: { by: "x" } };
  const { stdout } = await run("event list", { events: () => Promise.resolve([event]) });
  assert.match(stdout, / teleported +web-0 is elsewhere\n$/);
});

Deno.test("service deploy --plan takes the template and inputs from the saved plan", async () => {
  const saved = { ...plan.saved, request: { ref: plan.saved.ref, template: { name: "tiny" } } };
  const made = await run("service plan hello tiny --save plan.json", {
    services: { plan: () => Promise.resolve({ ...plan, saved }) },
  });
  assert.deepEqual([made.code, [...made.written.keys()]], [0, ["plan.json"]]);
  const files = { "plan.json": made.written.get("plan.json")! };
  const deployed = await run("service deploy hello --plan plan.json", {}, { files });
  assert.deepEqual(deployed.agent.calls[0], ["services.deploy", {
    ref: plan.saved.ref,
    template: { name: "tiny" },
    plan: saved,
  }]);
  assert.equal((await run("service deploy other --plan plan.json", {}, { files })).code, 2);
  assert.equal((await run("service deploy hello tiny --plan plan.json", {}, { files })).code, 2);
  const broken = await run("service deploy hello --plan plan.json", {}, {
    files: { "plan.json": "{}" },
  });
  assert.deepEqual([broken.code, broken.agent.calls], [3, []]);
});

Deno.test("a plan shows its steps as shell commands and file contents", async () => {
  const { code, stdout, agent } = await run("service deploy hello tiny --dry-run");
  assert.deepEqual(agent.calls.map(([name]) => name), ["services.plan"]);
  assert.equal(code, 0);
  assert.equal(
    stdout,
    [
      `Plan for "hello", a new service`,
      "",
      "Impact: unknown to this older agent",
      "",
      "  = port-0  unchanged on alpha",
      "  + web-0   create on alpha: it is new",
      "",
      "On alpha, 2 steps:",
      "",
      "  1. Write the unit of web-0",
      "     write /units/web.service (0644)",
      "       | [Service]",
      "       | A=b",
      "",
      "  2. Start web-0, when db-0 is ready",
      "     $ A='b c' systemctl start 'web one.service'",
      "",
      "  After that: client-0: waits for the address of web-0",
      "",
    ].join("\n"),
  );
});

Deno.test("a plan shows how data is set aside, and which directories are kept", async () => {
  const [host] = plan.hosts;
  const [step] = host.steps;
  const path = "/srv/my shop";
  const removing = (remove: object) => ({ ...step, do: { remove: { path, ...remove } } });
  const steps = [
    removing({ recursive: true }),
    removing({ aside: `${path}.aside-7f3c` }),
    removing({ aside: `${path}.aside-7f3c`, brought: [`${path}/a.conf`, `${path}/b`] }),
  ];
  const stays = [{ item: "pages-0", path: "/srv/www", why: "it was there before" }];
  const { stdout } = await run("service plan hello", {
    services: {
      plan: () => Promise.resolve({ ...plan, hosts: [{ ...host, steps, later: [], stays }] }),
    },
  });
  const aside =
    "     $ rmdir '/srv/my shop' 2>/dev/null || mv -T '/srv/my shop' '/srv/my shop.aside-7f3c'";
  assert.deepEqual(stdout.split("\n").filter((line) => /\$|Stays/.test(line)), [
    "     $ rm -rf '/srv/my shop'",
    aside,
    "     $ rm -f '/srv/my shop/a.conf' '/srv/my shop/b'",
    aside,
    '  Stays: "/srv/www": it was there before',
  ]);
});

Deno.test("service logs prefixes lines with the instance name, unless one instance is selected", async () => {
  assert.equal((await run("service logs hello")).stdout, "web-0 | one\nweb-0 | two\n");
  assert.equal((await run("service logs hello web-0")).stdout, "one\ntwo\n");
});

Deno.test("doctor exits with 1 if a check fails", async () => {
  assert.equal((await run("doctor")).code, 0);
  const failed = await run("doctor", {
    doctor: () => Promise.resolve([{ check: "state", status: "failed", message: "m", fix: "f" }]),
  });
  assert.equal(failed.code, 1);
  assert.match(failed.stdout, /state +failed +m\n\nTo fix "state": f\n/);
});

Deno.test("host commands send the matching requests to the agent", async () => {
  const asked = async (line: string) =>
    (await run(line)).agent.calls.filter(([name]) =>
      name !== "hosts.get" && name !== "hosts.rehearse"
    );
  assert.deepEqual(await asked("host label alpha zone=a rack- path=a=b"), [
    ["hosts.change", "alpha", { labels: { zone: "a", rack: null, path: "a=b" } }],
  ]);
  assert.deepEqual(await asked("host cordon alpha"), [["hosts.change", "alpha", {
    cordoned: true,
  }]]);
  assert.deepEqual(await asked("host uncordon alpha"), [
    ["hosts.change", "alpha", { cordoned: false }],
  ]);
  assert.deepEqual(await asked("host remove alpha"), [["hosts.remove", "alpha", {}]]);
  assert.deepEqual(await asked("host lost alpha --confirm"), [["hosts.lose", "alpha", {}]]);
  assert.match((await run("host remove alpha")).stderr, /^check that host "alpha" is down\n/);
  await checkUsage("host lost alpha", /they run twice[\s\S]*host lost alpha --confirm/);
  await checkUsage("host label alpha zone", /LABEL=VALUE/);
  const { stdout } = await run("host show alpha");
  assert.match(stdout, /^alpha is alive\n {2}address +127\.0\.0\.1\n/);
  assert.match(stdout, /\n {2}load +cpu 7%, memory 31%, fullest disk 63%\n/);
  assert.match(
    (await run("host list -o wide")).stdout,
    / CPU +MEMORY +DISK .*\nalpha .* 7% +31% +63% /,
  );
  assert.match(stdout, /labels +zone=a\n[\s\S]*INSTANCE +TYPE +PHASE[\s\S]*web-0/);
  const detail = await fakeAgent().hosts.get("alpha");
  const dead = { ...detail, liveness: "dead" as const };
  const down = { hosts: { get: () => Promise.resolve(dead), list: () => Promise.resolve([dead]) } };
  assert.match((await run("host show alpha", down)).stdout, /^alpha is down\n/);
  assert.match((await run("host list", down)).stdout, /\nalpha +127\.0\.0\.1 +down /);
  assert.equal(JSON.parse((await run("host list -o json", down)).stdout)[0].liveness, "dead");
  const status = await run("cluster status");
  assert.match(
    status.stdout,
    /^Cluster test is ready: 1 of 1 hosts alive, 1 of 1 services ready\n/,
  );
});

Deno.test("why accepts both NAMESPACE/SERVICE and SERVICE/INSTANCE", async () => {
  const unknown = (name: string): never =>
    fail("AGENT_INSTANCE_UNKNOWN", { what: `There is no service or instance "${name}"` });
  const asked = async (line: string, known: readonly string[]) => {
    const answer = await fakeAgent().why("hello", "default");
    const names: string[] = [];
    const { code } = await run(line, {
      why: (name, namespace) => {
        names.push(`${namespace} ${name}`);
        return known.includes(`${namespace} ${name}`) ? Promise.resolve(answer) : unknown(name);
      },
    });
    return [code, ...names];
  };
  assert.deepEqual(await asked("why shop", ["default shop"]), [0, "default shop"]);
  assert.deepEqual(await asked("why a/shop", ["a shop"]), [0, "a shop"]);
  assert.deepEqual(await asked("why shop/web-0", ["default shop/web-0"]), [
    0,
    "shop web-0",
    "default shop/web-0",
  ]);
  assert.deepEqual(await asked("why -n a shop/web-0", ["a shop/web-0"]), [0, "a shop/web-0"]);
  assert.deepEqual(await asked("why a/shop/web-0", ["a shop/web-0"]), [0, "a shop/web-0"]);
});

Deno.test("host drain --leave-data waits for the moving replicas of a service whose data stays", async () => {
  const shown = await fakeAgent().hosts.get("alpha");
  const [web] = shown.placed;
  const db = { ...web, id: "db-0" };
  const left = [[db, { ...web, want: "absent" }]];
  const problems = [problem("PLAN_DATA_STAYS", { what: "It stays", severity: "warning" })];
  const services = [{ ref: web.ref, generation: 2, changed: true, problems }];
  const { stderr } = await run("host drain alpha --leave-data", {
    hosts: {
      get: () => Promise.resolve({ ...shown, placed: left.shift() ?? [db] }),
      change: () => Promise.resolve({ changed: true, host: shown, services }),
    },
  });
  assert.equal(stderr, "Waiting for hello/web-0 to move\n");
});

Deno.test("host drain --with-data fails as soon as one of its moves has failed", async () => {
  const host = await fakeAgent().hosts.get("alpha");
  const [{ ref }] = host.placed;
  const services = [{ ref, generation: 2, changed: true, problems: [], moves: ["new"] }];
  const [event] = await fakeAgent().events({});
  const failure = (move: string) => ({
    ...event,
    type: "move-failed",
    message: `The ${move} move failed`,
    data: { move },
  });
  const { code, stderr } = await run("host drain alpha --with-data", {
    hosts: { change: () => Promise.resolve({ changed: true, host, services }) },
    events: () => Promise.resolve([failure("earlier"), failure("new")]),
  });
  assert.equal(code, 1);
  assert.match(stderr, /AGENT_MOVE[^]*The new move failed/);
});

Deno.test("a command fails if its change has failed with a problem that the plan reports as a warning", async () => {
  const found = problem("AGENT_VALUE_WRONG", { severity: "warning", what: "It has no value" });
  const { code, stderr } = await run("service restart hello", {
    services: {
      async *follow() {
        yield {
          at: "",
          kind: "failed",
          message: "It has failed",
          done: 0,
          total: 1,
          problem: found,
        };
      },
    },
  });
  assert.equal(code, 1);
  assert.match(stderr, /AGENT_VALUE_WRONG\n/);
});

Deno.test("host lost does not report a service that cannot move as rescheduled", async () => {
  const host = await fakeAgent().hosts.get("alpha");
  const problems = [problem("PLAN_STAYS", { what: "It stays" })];
  const services = [{ ref: host.placed[0].ref, generation: 2, changed: true, problems }];
  const { code, stdout } = await run("host lost alpha --confirm", {
    hosts: { lose: () => Promise.resolve({ changed: true, host, services }) },
  });
  assert.equal(code, 1);
  assert.match(stdout, /is marked as lost\n$/);
});

Deno.test("host drain waits until the host is empty, and lists the remaining instances meanwhile", async () => {
  const shown = await fakeAgent().hosts.get("alpha");
  const left = [shown.placed, shown.placed, []];
  const host = () => Promise.resolve({ ...shown, placed: left.shift() ?? [] });
  const drained = await run("host drain alpha", { hosts: { get: host } });
  assert.equal(drained.stderr, "Waiting for hello/web-0 to move\n");
  assert.equal(
    drained.stdout,
    `Host "alpha" is drained\n  hello was rescheduled (generation 3)\n`,
  );
  left.push(shown.placed, shown.placed);
  let nowMs = 0;
  const jumping = await run("host drain alpha", { hosts: { get: host } }, {
    nowMs: () => nowMs += 86_400_000,
  });
  assert.equal(jumping.code, 0, "no time has passed where the clock was set");
  const stays = problem("PLAN_REFUSED", { what: "Cannot place it", why: "There is no other" });
  const ref = { namespace: "default", service: "hello" };
  const refused = await run("host drain alpha", {
    hosts: {
      change: () =>
        Promise.resolve({
          changed: true,
          host: shown,
          services: [{ ref, generation: 2, changed: false, problems: [stays] }],
        }),
    },
  });
  assert.deepEqual([refused.code, refused.stdout], [1, ""]);
  assert.match(refused.stderr, /PLAN_REFUSED/);
});

Deno.test("service history lists earlier requests, and service rollback redeploys one", async () => {
  const { stdout } = await run("service history hello");
  assert.match(stdout, /^REQUEST +CURRENT +ASKED +BY +COMMIT +CHANGES\n1 /);
  assert.match(stdout, /\n2 +yes +.* +input greeting: "hi" → "hello"\n\nRUN /);
  assert.match(stdout, /\n0a1b2c3d +admin.backup +done +1\/1 +\w+ +root +-\n$/);
  assert.equal((await run("service history hello -o name")).stdout, "1\n2\n");
  const { agent, code, stdout: done, stderr } = await run("service rollback hello --to 1");
  assert.equal(code, 0);
  assert.match(stderr, /^Rolling back to request 1\n/);
  const json = await run("service rollback hello -o json");
  assert.deepEqual(Object.keys(JSON.parse(json.stdout)), ["generation", "changed", "problems"]);
  assert.doesNotMatch(json.stderr, /Rolling back/);
  assert.match(done, /^"hello" is ready \(.*\)\n {2}url: http:/);
  const ref = { namespace: "default", service: "hello" };
  assert.deepEqual(agent.calls[0], ["services.rollback", ref, { to: 1 }]);
  const shown = await run("service rollback hello --dry-run");
  assert.match(shown.stdout, /^Plan for "hello"/);
  assert.deepEqual(shown.agent.calls.map(([name]) => name), ["services.rollback"]);
});

Deno.test("service scale, restart and update send the matching requests to the agent", async () => {
  const ref = { namespace: "default", service: "hello" };
  const first = async (line: string, name: string) =>
    (await run(line)).agent.calls.find(([each]) => each === name);
  assert.deepEqual(await first("service scale hello web=3 db=0", "services.deploy"), [
    "services.deploy",
    { ref, scale: { web: 3, db: 0 } },
  ]);
  await checkUsage("service scale hello web", /NODE=COUNT/);
  assert.deepEqual(await first("service restart hello", "services.restart"), [
    "services.restart",
    ref,
    [],
    {},
  ]);
  assert.deepEqual(await first("service restart hello web-0 web-1", "services.restart"), [
    "services.restart",
    ref,
    ["web-0", "web-1"],
    {},
  ]);
  const line = "service update hello shop --input a=1 --parallel 2 --pause 5s --noRollback";
  assert.deepEqual(await first(line, "services.deploy"), ["services.deploy", {
    ref,
    template: { name: "shop" },
    inputs: { a: "1" },
    update: { parallel: 2, pauseMs: 5_000, rollback: false },
  }]);
  await checkUsage("service update hello --parallel 0", /not a number above 0/);
  const { stdout } = await run("service restart hello");
  assert.match(stdout, /^"hello" is ready \(generation 3, /);
});

Deno.test("a command without its group suggests the complete commands", async () => {
  await checkUsage("status", /Did you mean "cluster status"/);
  await checkUsage("drain h1", /Did you mean "host drain"\?/);
  await checkUsage("servce list", /Did you mean "service"\?/);
});
