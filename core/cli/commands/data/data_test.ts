import assert from "node:assert/strict";
import type { ApiHandlers, DataView } from "../../../agent/mod.ts";
import { fail, problem } from "../../../base/mod.ts";
import {
  asideData,
  fakeAgent,
  type FakeAnswers,
  serveInMemory,
  usedData,
} from "../../../../tests/support/fake_agent.ts";
import {
  type FakeCliOptions,
  runInMemory,
} from "../../../../tests/support/cli/fake_environment.ts";

const ref = { namespace: "default", service: "hello" };

async function run(line: string, overrides: FakeAnswers = {}, world: FakeCliOptions = {}) {
  const agent = fakeAgent(overrides);
  const connection = serveInMemory(agent);
  const ended = await runInMemory(line.split(" "), { connection, ...world });
  return { asked: agent.calls, ...ended };
}

/** Returns the responses of a fake agent that has these data directories. */
function having(...rows: readonly DataView[]): FakeAnswers {
  return { data: { list: () => Promise.resolve([...rows]) } };
}

async function checkUsage(line: string, expected: RegExp): Promise<void> {
  const { code, stdout, stderr, asked } = await run(line);
  assert.deepEqual([code, stdout, asked], [2, "", []], line);
  assert.match(stderr, expected, line);
}

Deno.test("data commands report usage errors without calling the agent", async () => {
  await checkUsage("data lst", /Did you mean "list"\?/);
  await checkUsage("dta list", /Did you mean "data"\?/);
  await checkUsage("data list a b", /Unexpected argument "b"/);
  await checkUsage(
    "data restore",
    /argument SERVICE is missing[\s\S]*restore SERVICE \[DIRECTORY\]/,
  );
  await checkUsage("data restore hello --cpy 7f3c", /did you mean "--copy"\?/);
  await checkUsage("data purge hello --older-than week", /"week" is not a duration: .* 7d/);
  await checkUsage("data purge hello --confrim", /did you mean "--confirm"\?/);
  await checkUsage(
    "data purge",
    /without the name of a service[\s\S]*data purge SERVICE, or khutulun data purge --older-than 7d/,
  );
  await checkUsage("data purge -n default --confirm", /without the name of a service/);
  await checkUsage("data purge Hello", /Invalid service name "Hello"/);
});

Deno.test("data list shows each directory's users or retention date, with the path in the last column", async () => {
  const left: DataView = { ...usedData, directory: "data-1", host: "gamma", state: "left" };
  const purging: DataView = { ...asideData, directory: "data-2", state: "purging" };
  const rows = having(usedData, asideData, { ...left, path: undefined }, purging);
  const { stdout, asked } = await run("data list", rows);
  assert.deepEqual(asked, [["data.list", {}]]);
  assert.equal(
    stdout,
    [
      "SERVICE  DIRECTORY  HOST   SIZE    STATE                       PATH",
      "hello    data-0     alpha  -       used by web-0               /srv/hello",
      "hello    data-0     beta   1.2 GB  set aside until 1 February  /srv/hello.aside-7f3c",
      "hello    data-1     gamma  -       on a host that is down      -",
      "hello    data-2     beta   1.2 GB  being deleted               /srv/hello.aside-7f3c",
      "",
    ].join("\n"),
  );
});

Deno.test("data list and service delete report a disk that is not mounted", async () => {
  const unmounted = "/srv";
  const left: DataView = { ...asideData, state: "left", unmounted, until: undefined };
  const rows = having({ ...usedData, unmounted }, left);
  const { stdout } = await run("data list", rows);
  assert.match(stdout, / used by web-0; its disk is not mounted +\//);
  assert.match(stdout, / on a disk that is not mounted +\//);
  const deleted = await run("service delete hello", rows);
  assert.deepEqual(deleted.stdout.split("\n").slice(1), [
    "Its data stays on a disk that is not mounted: data-0 on beta (1.2 GB)",
    "  It is set aside when the disk is mounted again. To delete it then: khutulun data purge hello --confirm",
    "",
  ]);
  const listed = await run("data purge hello", rows);
  assert.match(listed.stdout, /\nhello +data-0 +beta .*\n$/);
  const purged = await run("data purge hello --confirm", {
    data: { purge: () => Promise.resolve({ purged: [left], problems: [] }) },
  });
  assert.match(purged.stdout, /^Will delete data-0 .* when its disk is mounted again\n$/);
});

Deno.test("data list filters by service, and supports every output format", async () => {
  assert.deepEqual((await run("data list team/shop")).asked, [
    ["data.list", { namespace: "team", service: "shop" }],
  ]);
  assert.deepEqual((await run("data list -n team")).asked, [["data.list", { namespace: "team" }]]);
  assert.match(
    (await run("data list -o wide")).stdout,
    /COPY +PATH\n[\s\S]* 7f3c +\/srv\/hello\.as/,
  );
  assert.deepEqual(JSON.parse((await run("data list -o json")).stdout), [usedData, asideData]);
  assert.match((await run("data list -o yaml")).stdout, /\n {2}state: aside\n/);
  assert.equal((await run("data list -o name")).stdout, "data-0\ndata-0\n");
  const none = await run("data list", having());
  assert.deepEqual([none.code, none.stdout], [0, ""]);
  assert.equal(none.stderr, "There are no directories with data\n");
});

Deno.test("data restore waits until the service is ready again", async () => {
  const { code, stdout, stderr, asked } = await run("data restore hello data-0 --copy 7f3c");
  assert.deepEqual(asked, [
    ["data.restore", ref, { directory: "data-0", copy: "7f3c" }],
    ["services.follow", ref, 3, undefined],
  ]);
  assert.deepEqual([code, stderr], [0, "[1/2] start web-0\n"]);
  assert.match(stdout, /^Restored the data of "hello" \(generation 3, .*\)\n$/);
  const quiet = await run("data restore hello --no-wait");
  assert.deepEqual(quiet.asked, [["data.restore", ref, {}]]);
  assert.equal(quiet.stdout, "The restore continues in the agents\n");
  const { stdout: json } = await run("data restore hello -o json");
  assert.deepEqual(JSON.parse(json), { generation: 3, changed: true, problems: [] });
});

Deno.test("data restore prints the problem if the agent rejects the request", async () => {
  const { code, stdout, stderr } = await run("data restore hello", {
    data: { restore: () => fail("AGENT_SERVICE_UNKNOWN", { what: 'There is no service "hello"' }) },
  });
  assert.deepEqual([code, stdout], [4, ""]);
  assert.match(stderr, /^AGENT_SERVICE_UNKNOWN\n/);
});

Deno.test("data purge without --confirm lists the matching data and prints the command that deletes it", async () => {
  const { code, stdout, stderr, asked } = await run("data purge hello data-0 --older-than 1s");
  assert.deepEqual([code, asked], [2, [["data.list", ref]]]);
  assert.match(
    stdout,
    /^SERVICE +DIRECTORY +HOST +SIZE +SET ASIDE +PATH\nhello +data-0 +beta +1\.2 GB +2 January +\S+\n$/,
  );
  assert.match(
    stderr,
    /--confirm\n[\s\S]*fix: {2}khutulun data purge hello data-0 --older-than 1s --confirm\n$/,
  );
});

Deno.test("data purge lists only data that matches all filters", async () => {
  const check = async (line: string) => {
    const { code, stdout, stderr } = await run(line);
    assert.deepEqual([code, stdout], [0, ""], line);
    assert.equal(stderr, "Nothing to delete: no matching data is set aside\n", line);
  };
  await check("data purge hello data-1");
  await check("data purge hello --copy 0000");
  await check("data purge --older-than 365d");
  assert.equal((await run("data purge hello -o json", having(usedData))).stdout, "[]\n");
});

Deno.test("data purge keeps --root and --context in the command that it suggests", async () => {
  const fixOf = async (line: string, world: FakeCliOptions = {}) =>
    (await run(line, {}, world)).stderr.match(/fix: {2}(.*)\n/)?.[1];
  const local = "data purge -n default --copy 7f3c --root /tmp/one";
  assert.equal(
    await fixOf(local),
    "khutulun data purge --namespace default --copy 7f3c --confirm --root /tmp/one",
  );
  const contexts = { home: serveInMemory(fakeAgent()) };
  assert.equal(
    await fixOf("--context home data purge hello", { contexts }),
    "khutulun --context home data purge hello --confirm",
  );
});

Deno.test("data purge --confirm deletes the data, and reports unreachable hosts", async () => {
  const { code, stdout, asked } = await run("data purge hello data-0 --older-than 7d --confirm");
  const week = 7 * 24 * 60 * 60 * 1_000;
  assert.deepEqual(asked, [["data.purge", { ...ref, directory: "data-0", olderThanMs: week }]]);
  assert.deepEqual([code, stdout], [0, 'Deleted data-0 of "hello" on beta (1.2 GB)\n']);
  const answer = {
    purged: [asideData],
    problems: [problem("AGENT_PEER_UNREACHABLE", { what: "Cannot ask gamma" })],
  };
  const purgeData = () => Promise.resolve(answer);
  const partly = await run("data purge --copy 7f3c --confirm", { data: { purge: purgeData } });
  assert.deepEqual([partly.code, partly.stdout], [1, stdout]);
  assert.match(partly.stderr, /^AGENT_PEER_UNREACHABLE\n/);
  const json = await run("data purge hello --confirm -o json", { data: { purge: purgeData } });
  assert.deepEqual(JSON.parse(json.stdout), answer);
  const none = await run("data purge hello --confirm", {
    data: { purge: () => Promise.resolve({ purged: [], problems: [] }) },
  });
  assert.deepEqual([none.code, none.stdout], [0, ""]);
  assert.match(none.stderr, /^Nothing to delete/);
});

Deno.test("service delete lists the data that was set aside, with commands to restore or purge it", async () => {
  const { code, stdout, asked } = await run("service delete hello");
  assert.deepEqual([code, asked.map(([name]) => name)], [0, [
    "services.delete",
    "services.follow",
    "data.list",
  ]]);
  const [first, ...rest] = stdout.split("\n");
  assert.match(first, /^Deleted "hello" \(generation 3, /);
  assert.deepEqual(rest, [
    "Its data is set aside until 1 February: data-0 on beta (1.2 GB)",
    "  To restore it, deploy the service again, then: khutulun data restore hello",
    "  To delete it now: khutulun data purge hello --confirm",
    "",
  ]);
});

Deno.test("service delete wraps a long list of directories, and lists older data separately", async () => {
  const rows = Array.from({ length: 30 }, (_, at) => ({ ...asideData, directory: `data-${at}` }));
  const older = { ...asideData, until: "2026-01-09", sizeBytes: undefined };
  const { stdout } = await run("service delete hello", having(older, ...rows));
  const lines = stdout.split("\n");
  assert.ok(lines.every((line) => line.length <= 80), stdout);
  assert.match(
    stdout,
    /until 1 February: data-0 on beta[\s\S]* data-19 on beta \(1\.2 GB\),\s+and 10 more\n/,
  );
  assert.ok(lines.includes("Older data is set aside until 9 January: data-0 on beta"), stdout);
});

Deno.test("service delete does not mention data if none was set aside or the output is for a script", async () => {
  const check = async (line: string, overrides: FakeAnswers, expected: RegExp) => {
    const { code, stdout, asked } = await run(line, overrides);
    assert.equal(code, 0, line);
    assert.match(stdout, expected, line);
    return asked.some(([name]) => name === "data.list");
  };
  const gone = /^Deleted "hello" .*\n$/;
  assert.ok(await check("service delete hello", having(usedData), gone));
  assert.ok(await check("service delete hello --purge", having(), gone));
  const isAsked = [
    await check("service delete hello --no-wait", {}, /^The deletion continues in the agent\n$/),
    await check("service delete hello -o name", {}, /^hello\n$/),
    await check("service delete hello -o json", {}, /^\{\n {2}"generation": 3,[^}]*\}\n$/),
    await check("service delete hello -o yaml", {}, /^generation: 3\n/),
  ];
  assert.deepEqual(isAsked, [false, false, false, false]);
});

Deno.test("service delete --purge asks the agent to delete the data too", async () => {
  const { asked } = await run("service delete hello --purge --no-wait");
  assert.deepEqual(asked, [["services.delete", ref, { purge: true }]]);
});

Deno.test("service delete succeeds with an older agent that has no data API", async () => {
  const connection = serveInMemory(fakeAgent());
  const { code, stdout, stderr } = await run("service delete hello", {}, {
    connection: {
      ...connection,
      fetch: (address, init) =>
        connection.fetch(address.replace(/^\/v1\/data\b/, "/v1/no-such-address"), init),
    },
  });
  assert.deepEqual([code, stderr], [0, "[1/2] start web-0\n"]);
  assert.match(stdout, /^Deleted "hello" .*\n$/);
});

Deno.test("service delete succeeds but prints the problem if the set-aside data cannot be listed", async () => {
  const { code, stderr } = await run("service delete hello", {
    data: { list: () => fail("STATE_UNREACHABLE", { what: "Cannot read the state" }) },
  });
  assert.equal(code, 0);
  assert.match(stderr, /STATE_UNREACHABLE/);
});

Deno.test("data restore --from requires --confirm, sends an absolute path, and polls until the backup is read", async () => {
  const world = { directory: "/root/backups" };
  const refused = await run("data restore hello data-0 --from ../b.tar --to beta", {}, world);
  assert.deepEqual([refused.code, refused.asked], [2, []]);
  assert.match(
    refused.stderr,
    /replace the data of data-0 [\s\S]*restore hello data-0 --from \.\.\/b\.tar --to beta --confirm/,
  );
  await checkUsage("data restore hello --from b.tar --confirm", /give one directory/);
  const asked: unknown[] = [];
  const restoreData: ApiHandlers["data"]["restore"] = (_ref, options) => {
    asked.push(options);
    const isRead = asked.length > 2;
    return Promise.resolve({
      generation: 3,
      changed: isRead,
      problems: [],
      ...(!isRead && { underway: true }),
    });
  };
  const line = "data restore hello data-0 --from ../b.tar --to beta --confirm";
  const { code, stdout, stderr } = await run(line, { data: { restore: restoreData } }, world);
  assert.equal(code, 0);
  assert.match(stdout, /^Restored data-0 of "hello" from "\/root\/b\.tar"/);
  assert.equal(stderr.match(/Reading the backup/g)?.length, 1);
  const [first, ...others] = asked as { from: { path: string; id: string }; to: string }[];
  assert.deepEqual([first.from.path, first.to, others], ["/root/b.tar", "beta", [first, first]]);
});

Deno.test("service stop and service start report whether they changed anything", async () => {
  const stopped = await run("service stop hello web-0");
  assert.deepEqual(stopped.asked[0], ["services.stop", ref, { instances: ["web-0"] }]);
  assert.match(stopped.stdout, /^Stopped web-0 of "hello" \(generation 3/);
  assert.match((await run("service start hello")).stdout, /^Started "hello" \(generation 4/);
  const nothing = () => Promise.resolve({ generation: 2, changed: false, problems: [] });
  assert.equal(
    (await run("service stop hello", { services: { stop: nothing } })).stdout,
    'No changes: "hello" is already stopped\n',
  );
  assert.equal(
    (await run("service start hello", { services: { start: nothing } })).stdout,
    'No changes: "hello" was not stopped\n',
  );
});
