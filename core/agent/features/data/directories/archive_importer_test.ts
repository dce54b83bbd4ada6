/** Tests exports and restores from archives, on a simulated cluster of three hosts. */
import { deepEqual, equal, match, ok, rejects } from "node:assert/strict";
import {
  deployAndFollow,
  follow,
  helloRef,
} from "../../../../../tests/support/simulation/simulated_service.ts";
import { TestCluster } from "../../../../../tests/support/simulation/test_cluster.ts";

const never = new AbortController().signal;

async function serving() {
  const cluster = await TestCluster.started(3);
  const { clock } = cluster;
  await clock.run(deployAndFollow(cluster.agent("alpha"), { content: "data", isAlone: true }));
  const [home] = cluster.running("web");
  const [helper, other] = ["alpha", "bravo", "charlie"].filter((each) => each !== home);
  const disk = (name: string) => cluster.of(name).host.machine.disk;
  const site = () => {
    const { machine } = cluster.of(cluster.running("web")[0]).host;
    return machine.running().find(({ argv }) => argv[0] === "web")!.env.SITE;
  };
  const write = (text: string) =>
    disk(cluster.running("web")[0]).append(
      `${site()}/page`,
      new TextEncoder().encode(text),
      0o644,
      true,
    );
  const page = () => disk(cluster.running("web")[0]).texts()[`${site()}/page`];
  const { handlers } = cluster.agent(helper);
  const told: string[] = [];
  const tell = (line: string) => void told.push(line);
  const read = (signal = never, isRunning = false) =>
    handlers.data.export(helloRef, { directory: "site-0", report: tell, isRunning }, signal);
  const restore = async (path: string, to?: string) => {
    for (;;) {
      const options = { directory: "site-0", from: { path, id: path }, ...(to && { to }) };
      const answer = await clock.run(handlers.data.restore(helloRef, options));
      if (answer.underway) continue;
      await clock.run(follow(handlers, answer.generation));
      return answer;
    }
  };
  const refused = (path: string, to?: string) =>
    restore(path, to).then(() => undefined, (error) => error.problem);
  return {
    cluster,
    clock,
    home,
    helper,
    other,
    disk,
    write,
    page,
    handlers,
    told,
    read,
    restore,
    refused,
  };
}

Deno.test("an export from any host stops the writing instances, and its archive restores the same data", async () => {
  const { cluster, clock, home, other, disk, write, page, handlers, told, read, restore } =
    await serving();
  write("one ");
  const chunks: Uint8Array[] = [];
  const isWhole = clock.run((async () => {
    for await (const chunk of read()) {
      deepEqual(cluster.running("web"), [], "nothing writes meanwhile");
      chunks.push(chunk);
    }
    return true;
  })());
  ok(await isWhole);
  match(told.join(), /^Stopping web-0 while the data is copied/);
  await clock.advance(10_000);
  deepEqual(cluster.running("web"), [home]);
  write("two ");
  const backup = new Uint8Array(await new Blob(chunks as BlobPart[]).arrayBuffer());
  for (const name of [home, other]) disk(name).writeNew("/backup.tar", backup, 0o600, true);
  await restore("/backup.tar");
  deepEqual([cluster.running("web"), page()], [[home], "one "]);
  write("three ");
  await restore("/backup.tar", other);
  deepEqual([cluster.running("web"), page()], [[other], "one "]);
  const aside = (await clock.run(handlers.data.list({}))).filter(({ state }) => state === "aside");
  equal(aside.length, 2, "what was there can be restored");
  await cluster.close();
});

Deno.test("instances that were stopped for an export restart, whichever agent is killed during the export", async () => {
  const { cluster, clock, home, helper, write, read } = await serving();
  write("one ");
  const over = new AbortController();
  const left = read(over.signal);
  await clock.run(left.next());
  deepEqual(cluster.running("web"), []);
  await clock.run(left.return(undefined));
  await clock.advance(10_000);
  deepEqual(cluster.running("web"), [home], "nobody reads on");
  for (const victim of [home, helper]) {
    const cut = read();
    await clock.run(cut.next());
    deepEqual(cluster.running("web"), []);
    await cluster.killAgent(victim);
    cut.return(undefined).catch(() => {});
    await clock.advance(5_000);
    await cluster.boot(victim);
    await clock.advance(400_000);
    deepEqual(cluster.running("web"), [home], `the agent of "${victim}" was killed`);
  }
  await cluster.close();
});

Deno.test("an export leaves a stopped service stopped, and stops no instance with isRunning", async () => {
  const { cluster, clock, home, write, handlers, read } = await serving();
  write("one ");
  const all = (isRunning: boolean) => clock.run(Array.fromAsync(read(never, isRunning)));
  const generation = async () => (await clock.run(handlers.services.list()))[0].generation;
  const before = await generation();
  ok((await all(true)).length > 0);
  deepEqual([await generation(), cluster.running("web")], [before, [home]]);
  await clock.run(handlers.services.stop(helloRef, {}));
  await clock.advance(10_000);
  ok((await all(false)).length > 0);
  await clock.advance(10_000);
  deepEqual(cluster.running("web"), []);
  await cluster.close();
});

Deno.test("a restore from a broken, missing or unrelated archive leaves the data unchanged", async () => {
  const { cluster, clock, home, other, disk, write, page, handlers, refused } = await serving();
  write("one ");
  const before = (await clock.run(handlers.services.list()))[0].generation;
  const missing = await refused("/backup.tar");
  deepEqual([missing.code, /scp -r \/backup.tar/.test(missing.fix)], ["AGENT_DATA_BACKUP", true]);
  match((await refused("/backup.tar", other)).why, new RegExp(`on host "${other}"`));
  disk(home).writeNew("/broken.tar", new TextEncoder().encode("{ no archive\n"), 0o600, true);
  equal((await refused("/broken.tar")).code, "AGENT_DATA_BACKUP");
  disk(home).makeDirectory("/empty", 0o755, false);
  match((await refused("/empty")).why, /The backup is empty/);
  disk(home).makeDirectory("/wrapped", 0o755, false);
  disk(home).makeDirectory("/wrapped/db", 0o755, false);
  disk(home).writeNew("/wrapped/db/page", new TextEncoder().encode("x"), 0o600, true);
  match((await refused("/wrapped")).why, /contains only the folder "db"/);
  await clock.advance(60_000);
  deepEqual([(await clock.run(handlers.services.list()))[0].generation, page()], [before, "one "]);
  deepEqual(Object.keys(disk(home).texts()).filter((each) => each.includes(".aside-")), []);
  await cluster.close();
});

Deno.test("a cancelled restore keeps the data although its request continues, and a finished restore cannot be cancelled", async () => {
  const { clock, cluster, disk, handlers, home, page, restore, write } = await serving();
  write("current");
  disk(home).makeDirectory("/backup", 0o755, true);
  disk(home).writeNew("/backup/page", new TextEncoder().encode("old"), 0o644);
  const request = (id: string, cancel?: true) =>
    handlers.data.restore(helloRef, { directory: "site-0", from: { path: "/backup", id, cancel } });
  await clock.run(
    Promise.all([rejects(request("first"), /was cancelled/), request("first", true)]),
  );
  await clock.advance(10_000);
  equal(page(), "current");
  deepEqual(Object.keys(disk(home).texts()).filter((path) => path.includes(".aside-")), []);
  await restore("/backup");
  await rejects(clock.run(request("/backup", true)), /Cannot cancel/);
  await cluster.close();
});
