/** Tests backups with the real tools and real agents. */
import { deepEqual, equal, match, ok } from "node:assert/strict";
import type { BackupView, ClusterStatus, DataView } from "../../../core/api/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { testWith } from "../../support/needs.ts";
import { RealCluster } from "../../support/system/real_cluster.ts";
import { testSize } from "../../support/test_size.ts";

const templateOf = (policy: object) =>
  `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
  node_templates:
    data: { type: Directory, properties: { mode: "0750" } }
    wal: { type: Directory }
    db:
      type: Process
      properties:
        command: [ sh, -c, 'echo start >>"$DATA/starts"; echo start >>"$WAL/starts"; exec sleep 1000' ]
        environment:
          DATA: { $get_attribute: [ SELF, RELATIONSHIP, directory, 0, TARGET, path ] }
          WAL: { $get_attribute: [ SELF, RELATIONSHIP, directory, 1, TARGET, path ] }
      requirements: [ { directory: data }, { directory: wal } ]
  policies:
  - nightly: { type: Backup, targets: [ data, wal ], properties: ${JSON.stringify(policy)} }
`;

/** Deploys a database on the first host. `policy` receives the backup folder. */
async function databaseOn(cluster: RealCluster, others: string[], policy: PolicyFor) {
  const one = cluster.of("one");
  const to = `${one.directory}/backups`;
  await Deno.mkdir(to);
  const must = async (...args: string[]) => {
    const { code, stdout, stderr } = await one.run(args);
    equal(code, 0, stderr);
    // The database can be ready before it has recorded its start. It does that before it becomes `sleep`.
    const isStarting = ({ command }: { command: string }) => command.includes("echo start");
    await eventually(() => !cluster.agents.some((agent) => agent.workloads().some(isStarting)));
    return stdout + stderr;
  };
  await must("secret", "set", "key", "--file", await one.write("key", "sesame\n"));
  for (const host of others) await must("host", "cordon", host);
  const template = templateOf({ to, schedule: "by-hand", ...policy(to) });
  await must("service", "deploy", "shop", await one.write("shop.yaml", template));
  for (const host of others) await must("host", "uncordon", host);
  const data = (): Promise<DataView[]> => one.ask("data", "list");
  const pathOf = async (id: string) =>
    (await data()).find(({ directory, state }) => directory === id && state === "used")!.path!;
  const causes = async () =>
    (await one.ask("cluster", "status") as ClusterStatus).causes.map(({ kind }) => kind);
  return { cluster, one, to, must, data, pathOf, causes };
}

type PolicyFor = (to: string) => object;

const withDatabase = (
  hosts: string[],
  policy: PolicyFor,
  work: (database: Awaited<ReturnType<typeof databaseOn>>) => Promise<void>,
) => RealCluster.with(hosts, async (it) => work(await databaseOn(it, hosts.slice(1), policy)));

// backup_repositories_test.ts covers each tool in the merge check.
const tools: readonly ("tar" | "restic" | "borg")[] = ["tar", "restic", "borg"];

for (const tool of testSize({ sample: tools.slice(0, 1), full: tools })) {
  const policy = () => ({
    keep: 1,
    check: ["cat", "%s/starts"],
    ...(tool !== "tar" && { password: "key" }),
    ...(tool === "borg" && { tool }),
  });
  testWith(
    tool === "tar" ? [] : [tool],
    `a ${tool} backup is created, passes a trial restore, and is restored on another host`,
    () =>
      withDatabase(["one", "two"], policy, async ({ cluster, one, must, data, pathOf }) => {
        match(await must("doctor"), /No backup is configured for data-0 of shop and wal-0/);
        equal((await one.run(["secret", "remove", "key"])).code, tool === "tar" ? 0 : 5);
        await must("data", "backup", "shop");
        await Deno.writeTextFile(`${await pathOf("data-0")}/rows`, "kept");
        const [rows, wal] = await cluster.of("two").ask("data", "backup", "shop");
        equal(rows.backup, wal.backup);
        await Deno.writeTextFile(`${await pathOf("data-0")}/rows`, "later");
        const listed: BackupView[] = await one.ask("data", "backups");
        deepEqual(
          listed.map((each) => [each.tool, each.kept]),
          Array(2).fill([tool, [wal.backup]]),
        );

        const tried = await must("data", "restore", "shop", "data-0", "--trial");
        match(tried, /Trial restore succeeded: backup \w+ of data-0.*The check passed: start/);
        const restore = ["data", "restore", "shop", "--to", "two", "--backup"];
        equal((await one.run([...restore, "latest"])).code, 2);
        match(
          (await one.run([...restore, "old", "--confirm"])).stderr,
          RegExp(`of: ${wal.backup}`),
        );
        match(await must(...restore, "latest", "--confirm"), /Restored data-0, wal-0 of "shop"/);
        const path = await pathOf("data-0");
        equal(path.startsWith(cluster.of("two").directory), true);
        equal(await Deno.readTextFile(`${path}/rows`), "kept");
        equal((await Deno.stat(path)).mode! & 0o777, 0o750);
        // The database started three times: on deploy, after the first backup, and after the restore.
        equal(await Deno.readTextFile(`${await pathOf("wal-0")}/starts`), "start\n".repeat(3));
        match(
          await must("why", "shop"),
          /data-0 was restored at \S+ from backup \w+, which was .* old/,
        );
        await eventually(async () =>
          (await data()).filter(({ state }) => state !== "used")
            .every(({ state, host }) => state === "aside" && host === "one")
        );
      }),
  );
}

const logCommand = (
  to: string,
  word: string,
  rest = "",
) => ["sh", "-c", `echo ${word} >>${to}.told${rest}`];

Deno.test('cluster status reports a failed backup until a backup succeeds, and the "after" command runs even on failure', () =>
  withDatabase(
    ["one"],
    (to) => ({
      before: logCommand(to, "before", `; test ! -e ${to}.fail`),
      after: logCommand(to, "after"),
    }),
    async ({ one, to, must, pathOf, causes }) => {
      const failure = async () => (await one.run(["data", "backup", "shop"])).stderr;
      await Deno.writeTextFile(`${to}.fail`, "");
      match(await failure(), /The command "before" of policy "nightly" failed/);
      deepEqual(await causes(), ["backup", "backup"]);
      await Deno.remove(`${to}.fail`);
      await Deno.remove(to, { recursive: true });
      match(await failure(), /This host has no such folder/);
      await Deno.mkdir(to);
      match(await must("data", "backup", "shop"), /is on the same disk as data-0/);
      deepEqual(await causes(), []);
      equal(await Deno.readTextFile(`${to}.told`), "before\nafter\n".repeat(2));
      equal(await Deno.readTextFile(`${await pathOf("data-0")}/starts`), "start\n");
    },
  ));

Deno.test('a scheduled backup runs when due, and its "after" command runs even if the agent is killed', () =>
  withDatabase(
    ["one"],
    (to) => ({
      schedule: "*:*:0/5",
      before: logCommand(to, "before", `; until [ -e ${to}.go ]; do sleep 0.05; done`),
      after: logCommand(to, "after"),
    }),
    async ({ one, to }) => {
      const lines = () => Deno.readTextFile(`${to}.told`).catch(() => "");
      await eventually(async () => (await lines()).endsWith("before\n"));
      await one.stop("SIGKILL");
      await Deno.writeTextFile(`${to}.go`, "");
      await one.start();
      await eventually(async () => (await one.ask("data", "backups"))[1].kept.length >= 2);
      match(await lines(), /^(before\nafter\n){3}/);
    },
  ));

testWith(
  ["restic"],
  "hosts that run their first backup concurrently create one repository, and refuse to recreate it if it disappears",
  () =>
    RealCluster.with(["one", "two"], async (cluster) => {
      const one = cluster.of("one");
      const to = `${one.directory}/backups`;
      await Deno.mkdir(to);
      await one.must("secret", "set", "key", "--file", await one.write("key", "sesame\n"));
      const template = templateOf({ to, schedule: "by-hand", password: "key", keep_daily: 3 })
        .replace("targets: [ data, wal ]", "targets: [ data ]") +
        "  - copies: { type: Redundancy, targets: [ db ], properties: { min: 2, max: 2 } }\n" +
        "  - apart: { type: Scattering, targets: [ db ] }\n";
      await one.must("service", "deploy", "shop", await one.write("shop.yaml", template));
      const hosts = (await one.ask("data", "backup", "shop") as BackupView[]).map(({ host }) =>
        host
      );
      deepEqual(hosts.sort(), ["one", "two"]);
      equal([...Deno.readDirSync(`${to}/keys`)].length, 1);

      // An unmounted disk leaves an empty folder.
      await Deno.rename(to, `${to}.unmounted`);
      await Deno.mkdir(to);
      const refused = await one.run(["data", "backup", "shop"]);
      const [, fix] = /khutulun (data backup .* --new-repository)/
        .exec(refused.stderr.replaceAll(/\s+/g, " "))!;
      await eventually(async () => (await one.ask("cluster", "status")).causes.length === 2);
      deepEqual([...Deno.readDirSync(to)], []);
      await one.must(...fix.split(" "));
      deepEqual((await one.ask("cluster", "status")).causes, []);
    }),
);

testWith(
  ["borg"],
  "the borg lock of a dead host does not block a restore, and a waiting backup names the fix",
  () =>
    withDatabase(["one"], () => ({ tool: "borg" }), async ({ one, to, must, pathOf }) => {
      const shell = (line: string, env = {}) =>
        new Deno.Command("sh", {
          args: ["-c", line],
          env: {
            BORG_BASE_DIR: `${one.directory}/borg`,
            BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK: "yes",
            ...env,
          },
        }).output();
      await must("data", "backup", "shop");
      await shell(`borg with-lock ${to} sh -c 'kill -9 $PPID'`, { BORG_HOST_ID: "dead@2" });
      match(
        await must("data", "restore", "shop", "data-0", "--backup", "latest", "--confirm"),
        /Restored data-0/,
      );

      const starts = async () => await Deno.readTextFile(`${await pathOf("wal-0")}/starts`);
      const before = await starts();
      const wait = /waits for the lock of PID \d+ on dead on .*: (borg break-lock \S+)/;
      const { code, stderr } = await one.run(["data", "backup", "shop"], {
        during: async (_, output) => {
          await eventually(() => wait.test(output().stderr));
          const [, fix] = wait.exec((await one.must("why", "shop")).replaceAll(/\s+/g, " "))!;
          equal(await starts(), before);
          ok((await shell(fix)).success);
        },
      });
      equal(code, 0, stderr);
    }),
);
