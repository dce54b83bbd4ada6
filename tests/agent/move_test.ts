/** Tests moving instances with their data, on a simulated cluster of three hosts. */
import { deepEqual, equal, match, ok, rejects } from "node:assert/strict";
import { TestCluster } from "../support/simulation/test_cluster.ts";
import {
  deployAndFollow,
  helloRef,
  helloRequest,
} from "../support/simulation/simulated_service.ts";
import type { ProblemError } from "../../core/base/mod.ts";
import { copySourceId } from "../../core/agent/features/data/directories/moved_data.ts";
import { testSize } from "../support/test_size.ts";

const names = ["alpha", "bravo", "charlie"];

/** Simulates a web server that periodically writes a line on its current host, and tracks the written lines. */
async function writing(content: "data" | "scratch" = "data") {
  const cluster = await TestCluster.started(3);
  const { clock } = cluster;
  await clock.run(deployAndFollow(cluster.agent("alpha"), { isAlone: true, content }));
  const home = cluster.running("web")[0];
  const [to, helper] = names.filter((each) => each !== home);
  let written = "";
  const write = () => {
    for (const name of cluster.running("web")) {
      const { machine } = cluster.of(name).host;
      const { SITE } = machine.running().find(({ argv }) => argv[0] === "web")!.env;
      const line = `${written.length} `;
      machine.disk.append(`${SITE}/page`, new TextEncoder().encode(line), 0o644, true);
      written += line;
    }
  };
  const pages = (name: string) =>
    Object.entries(cluster.of(name).host.machine.disk.texts()).filter(([path]) =>
      path.endsWith("/page") && !path.includes(".aside-")
    ).map(([, text]) => text);
  const until = async (isDone: () => boolean, seconds = 600) => {
    for (let step = 0; step < seconds * 4; step++) {
      if (isDone()) return;
      write();
      await clock.advance(250);
    }
    ok(false, "it becomes so in time");
  };
  return { cluster, clock, home, to, helper, write, pages, until, written: () => written };
}

Deno.test("a move transfers an instance and all its data to another host", async () => {
  const { cluster, clock, home, to, helper, write, pages, until, written } = await writing();
  const { handlers } = cluster.agent(helper);
  write();
  const answer = await clock.run(handlers.services.move(helloRef, { instance: "web-0", to }));
  deepEqual(answer.problems, []);
  await until(() => cluster.running("web")[0] === to);
  write();
  deepEqual([pages(to), cluster.running("web")], [[written()], [to]]);
  await clock.advance(30_000);
  deepEqual(pages(home), [], "what is left there is set aside");
  const [service] = await clock.run(handlers.services.list());
  equal(service.phase, "ready");
  const told = (await clock.run(handlers.events({ ref: helloRef })))
    .filter(({ type, data }) => data?.move || type === "changed" || type === "moved")
    .filter(({ item }) => item === undefined || item === "web-0")
    .map(({ message }) => message);
  const generation = (await clock.run(handlers.services.get(helloRef))).generation;
  deepEqual(told.slice(0, 6).sort(), [
    `All data of web-0 is on host "${to}"`,
    `Starting web-0 of "hello" on its new host, which has its data (generation ${generation}): ` +
    "changes 3 of 3 instances",
    `web-0 moves from host "${home}" to "${to}": a move was requested`,
    `web-0 moves to host "${to}": it continues to run while its data is copied`,
    `web-0 moves to host "${to}": it is stopped while the last changes are copied`,
    `web-0 of "hello" moves from host "${home}" to "${to}" (generation 2)`,
  ]);
  await clock.run(handlers.services.move(helloRef, { instance: "web-0", to: home }));
  await until(() => cluster.running("web")[0] === home);
  write();
  deepEqual(pages(home), [written()]);
  await cluster.close();
});

Deno.test("after a move and a delete, the data that was in use last is restored", async () => {
  const { cluster, clock, home, to, helper, write, pages, until, written } = await writing();
  const { handlers } = cluster.agent(helper);
  write();
  await clock.run(handlers.services.move(helloRef, { instance: "web-0", to }));
  await until(() => cluster.running("web")[0] === to);
  write();
  const expected = written();
  await clock.advance(30_000);
  await clock.run(handlers.services.delete(helloRef, {}));
  await clock.advance(20_000);
  const aside = await clock.run(handlers.data.list({}));
  deepEqual(
    aside.map(({ host, state }) => `${host} ${state}`),
    [`${home} aside`, `${to} aside`].sort(),
  );
  await clock.run(deployAndFollow(cluster.agent("alpha"), { isAlone: true, content: "data" }));
  const { problems: [told] } = await clock.run(handlers.data.restore(helloRef, {}));
  match(told.what, new RegExp(`on host "${to}", in use until`));
  await clock.advance(30_000);
  deepEqual([cluster.running("web"), pages(to)], [[to], [expected]]);
  await cluster.close();
});

Deno.test("a move is refused if the data is on a disk that the template mounts", async () => {
  const cluster = await TestCluster.started(3);
  const { clock } = cluster;
  const options = { isAlone: true, content: "data", disk: "/dev/sdb1" } as const;
  await clock.run(deployAndFollow(cluster.agent("alpha"), options));
  const to = names.find((each) => each !== cluster.running("web")[0]);
  const { services } = cluster.agent("alpha").handlers;
  await rejects(
    clock.run(services.move(helloRef, { instance: "web-0", to })),
    ({ problem }: ProblemError) => problem.code === "AGENT_MOVE" && /sdb1/.test(problem.why!),
  );
  await cluster.close();
});

Deno.test("an instance without data moves immediately", async () => {
  const { cluster, clock, to } = await writing("scratch");
  const { handlers } = cluster.agent(to);
  equal(
    (await clock.run(handlers.services.move(helloRef, { instance: "web-0", to }))).changed,
    true,
  );
  await clock.advance(20_000);
  deepEqual(cluster.running("web"), [to]);
  await cluster.close();
});

Deno.test("a move is atomic, whichever agent is killed at any moment", async () => {
  const { cluster, clock, home, to, helper, write, pages, until, written } = await writing();
  const { handlers } = cluster.agent(helper);
  const other = (name: string) => name === home ? to : home;
  for (let killMs = 0; killMs < 1_500; killMs += testSize({ sample: 200, full: 100 })) {
    const [from] = cluster.running("web");
    const target = other(from);
    write();
    await clock.run(handlers.services.move(helloRef, { instance: "web-0", to: target }));
    await clock.advance(killMs);
    const victim = killMs % 200 === 0 ? from : target;
    await cluster.killAgent(victim);
    await cluster.boot(victim);
    await until(() => cluster.running("web").join() === target);
    write();
    deepEqual(pages(target), [written()], `${victim} killed after ${killMs} ms`);
  }
  await cluster.close();
});

Deno.test("a move that waits for the source host resumes even if the target host has restarted", async () => {
  const { cluster, clock, home, to, helper, write, pages, until, written } = await writing();
  write();
  await clock.run(
    cluster.agent(helper).handlers.services.move(helloRef, { instance: "web-0", to }),
  );
  await cluster.killAgent(home);
  await clock.advance(120_000);
  // The host persists its view of all services for its next start.
  await clock.run(cluster.agent(to).handlers.services.list());
  await cluster.killAgent(to);
  await cluster.boot(to);
  await clock.advance(20_000);
  await cluster.boot(home);
  await until(() => cluster.running("web").join() === to, 60);
  write();
  deepEqual(pages(to), [written()]);
  await cluster.close();
});

Deno.test("an impossible move is refused, and a pending move can be cancelled", async () => {
  const { cluster, clock, home, to, helper, write, pages, written } = await writing();
  const { handlers } = cluster.agent(helper);
  const refused = (options: { instance: string; to: string }) =>
    clock.run(
      handlers.services.move(helloRef, options).then(() => undefined, (error) => error.problem),
    );
  equal((await refused({ instance: "web-7", to })).code, "AGENT_INSTANCE_UNKNOWN");
  equal((await refused({ instance: "web-0", to: "nobody" })).code, "AGENT_NO_SUCH_HOST");
  await cluster.powerOff(home);
  await clock.advance(60_000);
  const down = await refused({ instance: "web-0", to });
  match(down.why, /which has its data, is down/);
  await cluster.boot(home);
  await clock.advance(60_000);
  await clock.run(handlers.services.move(helloRef, { instance: "web-0", to }));
  await clock.run(handlers.services.move(helloRef, { instance: "web-0", to: home }));
  await clock.advance(60_000);
  write();
  deepEqual([cluster.running("web"), pages(home), pages(to)], [[home], [written()], []]);
  const { changed } = await clock.run(
    handlers.services.move(helloRef, { instance: "web-0", to: home }),
  );
  equal(changed, false, "it is there");
  await cluster.close();
});

Deno.test("a cancelled move leaves no copy behind, even if the target's agent was down", async () => {
  const { cluster, clock, home, to, helper, write, pages, written } = await writing();
  const { handlers } = cluster.agent(helper);
  for (let afterMs = 100; afterMs < 600; afterMs += 100) {
    await clock.run(handlers.services.move(helloRef, { instance: "web-0", to }));
    await clock.advance(afterMs);
    if (cluster.running("web")[0] === to) break;
    if (afterMs % 200 === 0) await cluster.killAgent(to);
    await clock.run(handlers.services.move(helloRef, { instance: "web-0", to: home }));
    if (afterMs % 200 === 0) await cluster.boot(to);
    await clock.advance(60_000);
    write();
    deepEqual([cluster.running("web"), pages(home)], [[home], [written()]]);
    const left = Object.keys(cluster.of(to).host.machine.disk.texts()).filter((path) =>
      path.includes("incoming") || path.includes("/copies/")
    );
    deepEqual(left, [], `given up after ${afterMs} ms`);
  }
  await cluster.close();
});

Deno.test("an instance stays on its host if the target host stops accepting instances", async () => {
  const { cluster, clock, home, to, helper, write, pages, written } = await writing();
  const { handlers } = cluster.agent(helper);
  const generation = async () => (await clock.run(handlers.services.get(helloRef))).generation;
  await clock.run(handlers.hosts.change(to, { cordoned: true }));
  const before = await generation();
  const refused = await clock.run(handlers.services.move(helloRef, { instance: "web-0", to }));
  match(refused.problems.map(({ why }) => why).join(), /It is cordoned/);
  equal(await generation(), before);
  await clock.run(handlers.hosts.change(to, { cordoned: false }));
  await clock.run(handlers.services.move(helloRef, { instance: "web-0", to }));
  await clock.run(handlers.hosts.change(to, { cordoned: true }));
  await clock.advance(60_000);
  write();
  deepEqual([cluster.running("web"), pages(home), pages(to)], [[home], [written()], []]);
  equal(await generation(), before + 2, "it was asked for, and given up");
  await cluster.close();
});

Deno.test("a drain moves data only on request", async () => {
  const { cluster, clock, home, to, helper, write, pages, until, written } = await writing();
  const { handlers } = cluster.agent(helper);
  write();
  const left = await clock.run(handlers.hosts.change(home, { drained: true, data: "leave" }));
  deepEqual(left.services.flatMap(({ problems }) => problems.map((each) => each.severity)), [
    "warning",
  ]);
  await clock.advance(20_000);
  deepEqual(cluster.running("web"), [home]);
  await clock.run(handlers.hosts.change(home, { cordoned: false }));
  const moved = await clock.run(handlers.hosts.change(home, { drained: true, data: "move" }));
  deepEqual(moved.services.flatMap(({ problems }) => problems), []);
  equal(moved.services[0].moves?.length, 1);
  await until(() => [to, helper].includes(cluster.running("web")[0]));
  write();
  deepEqual(pages(cluster.running("web")[0]), [written()]);
  await cluster.close();
});

Deno.test("leftover records of a move never cause data in use to be deleted", async () => {
  const { cluster, clock, home, helper, write, pages, written } = await writing();
  write();
  await clock.advance(5_000);
  const { disk } = cluster.of(home).host.machine;
  const path = "/own/data/khutulun.hello.site-0";
  const notes = `/own/copies/0123456789ab.${copySourceId(helloRef, "site-0")}`;
  const placed = disk.find(path)!.inode;
  const record = JSON.stringify({ root: `${path}.incoming-0123456789ab`, placed });
  disk.makeDirectory(notes, 0o700, true);
  disk.writeNew(`${notes}/copy.json`, new TextEncoder().encode(record), 0o600);
  await clock.run(cluster.agent(helper).handlers.services.restart(helloRef, []));
  await clock.advance(60_000);
  write();
  deepEqual([cluster.running("web"), pages(home)], [[home], [written()]]);
  equal(disk.find(notes), undefined);
  await cluster.close();
});

Deno.test("a moved instance waits for its new host, even if that host goes down before the first start", async () => {
  const { cluster, clock, home, to, helper, write, pages, until, written } = await writing();
  const { handlers } = cluster.agent(helper);
  const other = (name: string) => name === home ? to : home;
  for (let offMs = 400; offMs < 1_000; offMs += 150) {
    await clock.advance(30_000);
    const [from] = cluster.running("web");
    const target = other(from);
    write();
    for (const { host } of cluster.hosts) host.machine.disk.syncAll();
    await clock.run(handlers.services.move(helloRef, { instance: "web-0", to: target }));
    await clock.advance(offMs);
    cluster.of(target).host.machine.disk.syncAll();
    await cluster.powerOff(target);
    await clock.advance(120_000);
    ok(cluster.running("web").every((name) => name === from), `off after ${offMs} ms`);
    await cluster.boot(target);
    await until(() => cluster.running("web").join() === target);
    write();
    deepEqual(pages(target), [written()], `off after ${offMs} ms`);
  }
  await cluster.close();
});

Deno.test("a move includes data that the source host starts writing while the move is planned", async () => {
  const cluster = await TestCluster.started(3);
  const { clock } = cluster;
  const delay = (name: string, subject: RegExp, delayMs: number) =>
    cluster.of(name).life!.faults.add({ operations: ["writeNew"], subject, fault: { delayMs } });
  for (const name of names) delay(name, /observed/, 3_000);
  const request = helloRequest({ isAlone: true, content: "data" });
  const { plan } = await clock.run(cluster.agent("alpha").handlers.services.deploy(request));
  const home = plan!.service.instances.find(({ id }) => id === "web-0")!.host;
  const [to, helper] = names.filter((each) => each !== home);
  delay(helper, /claims/, 10_000);
  const moving = clock.run(
    cluster.agent(helper).handlers.services.move(helloRef, { instance: "web-0", to }),
  );
  deepEqual((await moving).problems, []);
  const seen = new Set<string>();
  for (let second = 0; second < 60; second++) {
    seen.add(cluster.running("web").join(" and "));
    await clock.advance(1_000);
  }
  deepEqual([...seen].filter((each) => each.includes(" and ")), []);
  deepEqual(cluster.running("web"), [to]);
  await cluster.close();
});
