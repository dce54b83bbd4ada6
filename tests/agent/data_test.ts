/** Tests the life cycle of service data, on a simulated cluster of three hosts. */
import { deepEqual, equal, match, ok } from "node:assert/strict";
import {
  deployAndFollow,
  helloRef,
  helloRequest,
} from "../support/simulation/simulated_service.ts";
import { TestCluster } from "../support/simulation/test_cluster.ts";
import type { DataView } from "../../core/agent/mod.ts";

const names = ["alpha", "bravo", "charlie"];

/** A cluster with a web server that has written a page into its directory. */
async function written() {
  const cluster = await TestCluster.started(3);
  const { clock } = cluster;
  await clock.run(deployAndFollow(cluster.agent("alpha"), { isAlone: true, content: "data" }));
  const home = cluster.running("web")[0];
  const helper = names.find((each) => each !== home)!;
  const write = (text: string) => {
    const { host } = cluster.of(cluster.running("web")[0]);
    const { SITE } = host.machine.running().find(({ argv }) => argv[0] === "web")!.env;
    host.machine.disk.append(`${SITE}/page`, new TextEncoder().encode(text), 0o644, true);
    host.machine.disk.syncAll();
  };
  write("one ");
  const data = async (by = helper): Promise<string[]> =>
    (await clock.run(cluster.agent(by).handlers.data.list({}))).map(formatData);
  /** Returns all pages on a host's disk, by path. */
  const pages = (name: string) =>
    Object.entries(cluster.of(name).host.machine.disk.texts()).filter(([path]) =>
      path.endsWith("/page")
    ).map(([, text]) => text);
  const settle = async () => {
    for (let second = 0; second < 90; second++) {
      await clock.advance(1_000);
      const [service] = await clock.run(cluster.agent(helper).handlers.services.list());
      if (service?.phase === "ready" && cluster.running("web").length === 1) return;
    }
    ok(false, "it is ready again");
  };
  return { cluster, clock, home, helper, write, data, pages, settle };
}

function formatData({ directory, host, state, usedBy }: DataView): string {
  return [directory, host, state, ...usedBy].join(" ");
}

Deno.test("an instance waits for the host that has its data, and resumes there", async () => {
  const { cluster, clock, home, helper, write, data, pages, settle } = await written();
  const { handlers } = cluster.agent(helper);
  await cluster.powerOff(home);
  await clock.advance(120_000);
  deepEqual(cluster.running("web"), []);
  deepEqual(await data(), [`site-0 ${home} used web-0`]);
  const why = await clock.run(handlers.why("hello", "default"));
  ok(
    why.lines.some((line) => line.includes(`"web-0" waits for host "${home}", which has its data`)),
  );
  match(why.fix!, /data restore hello site-0 --empty --to HOST/);
  const [service] = await clock.run(handlers.services.list());
  equal(service.why, `web-0 waits for host "${home}", which has its data and is down`);
  await cluster.boot(home);
  await settle();
  write("two ");
  deepEqual([cluster.running("web"), pages(home)], [[home], ["one two "]]);
  await cluster.close();
});

Deno.test("after an empty start on another host, the first host's data can be restored, and the restore undone", async () => {
  const { cluster, clock, home, helper, write, data, pages, settle } = await written();
  const { handlers } = cluster.agent(helper);
  await cluster.powerOff(home);
  await clock.advance(60_000);
  const away = names.find((each) => each !== home && each !== helper)!;
  const empty = { directory: "site-0", empty: true as const };
  const chosen = await clock.run(handlers.data.restore(helloRef, { ...empty, to: away }));
  ok(chosen.changed);
  await settle();
  deepEqual(cluster.running("web"), [away]);
  deepEqual(await data(), [`site-0 ${away} used web-0`, `site-0 ${home} left`]);
  write("two ");
  await cluster.boot(home);
  await clock.advance(60_000);
  deepEqual([cluster.running("web"), pages(home)], [[away], ["one "]]);
  deepEqual(await data(), [`site-0 ${away} used web-0`, `site-0 ${home} aside`]);

  const answer = await clock.run(handlers.data.restore(helloRef, {}));
  deepEqual(answer.problems, []);
  await settle();
  deepEqual(cluster.running("web"), [home]);
  write("three ");
  deepEqual(pages(home), ["one three "]);
  deepEqual(pages(away), ["two "]);
  deepEqual(await data(), [`site-0 ${home} used web-0`, `site-0 ${away} aside`]);
  const after = await clock.run(handlers.why("hello", "default"));
  match(after.lines[0], /is up to date/);

  await clock.run(handlers.data.restore(helloRef, { directory: "site-0" }));
  await settle();
  deepEqual(cluster.running("web"), [away]);
  deepEqual([pages(away), pages(home)], [["two "], ["one three "]]);
  await cluster.close();
});

Deno.test("replaced data is set aside exactly once, whenever the agent is killed", async () => {
  const { cluster, clock, home, helper, write, pages, settle } = await written();
  const { handlers } = cluster.agent(helper);
  let expected = ["one "];
  for (let killMs = 1; killMs < 200; killMs += 20) {
    await clock.run(handlers.data.restore(helloRef, { directory: "site-0", empty: true }));
    await clock.advance(killMs);
    await cluster.killAgent(home);
    await cluster.boot(home);
    await settle();
    write(`${killMs} `);
    await clock.advance(15_000);
    expected = [...expected, `${killMs} `].sort();
    deepEqual(pages(home).sort(), expected, `killed after ${killMs} ms`);
  }
  await cluster.close();
});

Deno.test("an instance does not start until its missing data returns", async () => {
  const { cluster, clock, home, helper, pages, settle } = await written();
  const { handlers } = cluster.agent(helper);
  const { machine } = cluster.of(home).host;
  const { SITE } = machine.running().find(({ argv }) => argv[0] === "web")!.env;
  await cluster.powerOff(home);
  machine.disk.rename(SITE, "/elsewhere"); // Simulates an unmounted disk.
  await cluster.boot(home);
  await clock.advance(60_000);
  deepEqual(cluster.running("web"), []);
  const why = await clock.run(handlers.why("hello", "default"));
  ok(why.lines.some((line) => line.includes("the data of site-0 is missing")), why.lines.join());
  match(why.fix!, /^Mount its disk[^]*khutulun data restore hello site-0 --empty/);
  machine.disk.rename("/elsewhere", SITE);
  await clock.advance(120_000);
  await settle();
  deepEqual(pages(home), ["one "]);
  await cluster.close();
});

Deno.test("a restore completes, whenever the agent is killed", async () => {
  const { cluster, clock, home, helper, write, data, pages, settle } = await written();
  const { handlers } = cluster.agent(helper);
  await clock.run(handlers.services.delete(helloRef, {}));
  await clock.advance(10_000);
  deepEqual(await data(), [`site-0 ${home} aside`]);
  const request = helloRequest({ isAlone: true, content: "data", policies: onHost(home) });
  const again = await clock.run(handlers.services.deploy(request));
  deepEqual(again.problems.map(({ code, severity }) => `${severity} ${code}`), [
    "warning AGENT_DATA_ASIDE",
  ]);
  await settle();
  write("new ");
  let expected = ["new ", "one "];
  for (let killMs = 1; killMs < 200; killMs += 20) {
    await clock.run(handlers.data.restore(helloRef, {}));
    await clock.advance(killMs);
    await cluster.killAgent(home);
    await cluster.boot(home);
    await settle();
    await clock.advance(15_000);
    deepEqual(pages(home).sort(), expected, `killed after ${killMs} ms`);
    write("x ");
    expected = pages(home).sort();
    const { SITE } = cluster.of(home).host.machine.running().find(({ argv }) => argv[0] === "web")!
      .env;
    ok(SITE.endsWith("site-0"), "it is in its place");
    deepEqual(await data(), [`site-0 ${home} used web-0`, `site-0 ${home} aside`]);
  }
  await cluster.close();
});

Deno.test("the data of removed replicas stays in place, and is reused after scaling up", async () => {
  const cluster = await TestCluster.started(3);
  const { clock } = cluster;
  const { handlers } = cluster.agent("alpha");
  const many = [{
    name: "many",
    types: ["org.khutulun:1.0::Redundancy"],
    properties: { min: 1, max: 3 },
    targets: ["web"],
  }];
  const options = { isAlone: true, content: "data", policies: many } as const;
  await clock.run(deployAndFollow(cluster.agent("alpha"), options));
  const pages = () =>
    names.flatMap((name) =>
      Object.entries(cluster.of(name).host.machine.disk.texts()).filter(([path]) =>
        path.endsWith("/page")
      ).map(([path, text]) => `${text} ${path.includes(".aside-") ? "aside" : "in place"}`)
    );
  for (const name of names) {
    const { machine } = cluster.of(name).host;
    const { SITE } = machine.running().find(({ argv }) => argv[0] === "web")!.env;
    machine.disk.append(`${SITE}/page`, new TextEncoder().encode(name), 0o644, true);
  }
  const list = async () =>
    (await clock.run(handlers.data.list({}))).map(({ state }) => state).sort();
  for (const web of [1, 3, 2, 3]) {
    await clock.run(handlers.services.deploy({ ref: helloRef, scale: { web } }));
    await clock.advance(20_000);
    equal(cluster.running("web").length, web);
    deepEqual(pages(), names.map((name) => `${name} in place`));
    deepEqual(await list(), [..."abc"].map((_, at) => at < 3 - web ? "rest" : "used"));
  }
  await clock.run(handlers.services.deploy({ ref: helloRef, scale: { web: 1 } }));
  await clock.advance(20_000);
  await clock.run(handlers.services.delete(helloRef, {}));
  await clock.advance(20_000);
  deepEqual(pages(), names.map((name) => `${name} aside`));
  deepEqual(await clock.run(handlers.services.list()), []);
  await cluster.close();
});

Deno.test("a host that returns after the service was deleted sets its unused data aside", async () => {
  const cluster = await TestCluster.started(3);
  const { clock } = cluster;
  const { handlers } = cluster.agent("alpha");
  const policies = [{
    name: "many",
    types: ["org.khutulun:1.0::Redundancy"],
    properties: { min: 1, max: 3 },
    targets: ["web"],
  }];
  const deploy = () =>
    deployAndFollow(cluster.agent("alpha"), { isAlone: true, content: "data", policies });
  const scale = async (web: number) => {
    await clock.run(handlers.services.deploy({ ref: helloRef, scale: { web } }));
    await clock.advance(20_000);
  };
  const siteOn = (name: string) =>
    cluster.of(name).host.machine.running().find(({ argv }) => argv[0] === "web")!.env.SITE;
  const pathsOn = (name: string) =>
    Object.keys(cluster.of(name).host.machine.disk.texts()).filter((path) =>
      path.endsWith("/page")
    );
  for (const isHeard of [true, false]) {
    await clock.run(deploy());
    await scale(3);
    const away = names.slice(1).find((name) => !siteOn(name).endsWith("-0"))!;
    const { disk } = cluster.of(away).host.machine;
    disk.append(`${siteOn(away)}/page`, new TextEncoder().encode("one"), 0o644, true);
    disk.syncAll();
    if (isHeard) await scale(1);
    await cluster.powerOff(away);
    await clock.advance(60_000);
    if (!isHeard) await scale(1);
    await clock.run(handlers.services.delete(helloRef, {}));
    await clock.advance(20_000);
    await cluster.boot(away);
    await clock.advance(180_000);
    deepEqual(await clock.run(handlers.services.list()), []);
    const paths = pathsOn(away);
    ok(paths.length > 0 && paths.every((path) => path.includes(".aside-")), paths.join());
  }
  await clock.run(deploy());
  await scale(3);
  equal(cluster.running("web").length, 3, "none waits for what an earlier service had");
  await cluster.close();
});

Deno.test("drain and delete keep data, and only a purge deletes data", async () => {
  const { cluster, clock, home, helper, write, data, pages, settle } = await written();
  const { handlers } = cluster.agent(helper);
  const drained = await clock.run(handlers.hosts.change(home, { drained: true }));
  deepEqual(drained.services.flatMap(({ problems }) => problems.map(({ code }) => code)), [
    "PLAN_DATA_STAYS",
  ]);
  await clock.advance(10_000);
  deepEqual(cluster.running("web"), [home]);
  await clock.run(handlers.hosts.change(home, { cordoned: false }));
  const away = names.find((each) => each !== home)!;
  const empty = { directory: "site-0", empty: true as const, to: away };
  await clock.run(handlers.data.restore(helloRef, empty));
  await clock.advance(10_000);
  await settle();
  deepEqual(cluster.running("web"), [away]);
  write("two ");
  await clock.run(handlers.services.delete(helloRef, {}));
  await clock.advance(10_000);
  deepEqual(await data(), [`site-0 ${away} aside`, `site-0 ${home} aside`].sort());
  deepEqual([pages(home), pages(away)], [["one "], ["two "]]);

  await clock.run(deployAndFollow(cluster.agent("alpha"), { isAlone: true, content: "data" }));
  const { problems: told } = await clock.run(handlers.data.restore(helloRef, {}));
  deepEqual(told.map(({ code, severity }) => [code, severity]), [[
    "AGENT_DATA_SEVERAL",
    "warning",
  ]]);
  match(told[0].what, new RegExp(`^Restoring site-0 from copy .* on host "${away}", in use until`));
  match(told[0].why!, new RegExp(`on host "${home}"`));
  await settle();
  deepEqual([cluster.running("web"), pages(away).includes("two ")], [[away], true]);
  await clock.run(handlers.services.delete(helloRef, {}));
  await clock.advance(10_000);
  clock.stepWall(400 * 24 * 60 * 60 * 1_000);
  deepEqual((await clock.run(handlers.data.purge({ olderThanMs: 60_000 }))).purged, []);
  const { purged, problems } = await clock.run(handlers.data.purge({ service: "hello" }));
  deepEqual([purged.length, problems], [2, []]);
  await clock.advance(5_000);
  deepEqual([pages(home), pages(away)], [[], []]);
  deepEqual(await data(), []);
  await cluster.close();
});

Deno.test("delete with purge removes all data, and no other operation purges", async () => {
  const { cluster, clock, home, helper, data, pages } = await written();
  await clock.run(cluster.agent(helper).handlers.services.delete(helloRef, { purge: true }));
  await clock.advance(10_000);
  deepEqual([pages(home), await data()], [[], []]);
  await cluster.close();
});

Deno.test("data.purge() reports an unreachable host, which keeps its data", async () => {
  const { cluster, clock, home, helper, data } = await written();
  await clock.run(cluster.agent(helper).handlers.services.delete(helloRef, {}));
  await clock.advance(10_000);
  await cluster.powerOff(home);
  await clock.advance(30_000);
  const { purged, problems } = await clock.run(
    cluster.agent(helper).handlers.data.purge({ service: "hello" }),
  );
  deepEqual([purged, problems.map(({ where }) => where?.host)], [[], [home]]);
  deepEqual(await data(), [`site-0 ${home} aside`]);
  await cluster.close();
});

function onHost(host: string) {
  return [{
    name: "here",
    types: ["org.khutulun:1.0::Placement"],
    properties: { hosts: [host] },
    targets: ["web"],
  }];
}

Deno.test("a changed mount path does not cause a directory rename", async () => {
  const { cluster, clock, helper } = await written();
  const { handlers } = cluster.agent(helper);
  const options = { isAlone: true, content: "data", path: "/own/data/site" } as const;
  const request = helloRequest({ ...options, disk: "/dev/sdb1" });
  const { hosts } = await clock.run(handlers.services.plan(request));
  const steps = hosts.flatMap((each) => each.steps.map(({ why }) => why));
  deepEqual(steps.filter((why) => why.startsWith("rename")), []);
  await cluster.close();
});

const keptUpdate = {
  name: "kept",
  types: ["org.khutulun:1.0::Update"],
  properties: { rollback: false },
  targets: ["site", "web"],
};

Deno.test("an instance stays stopped for as long as its data cannot be renamed to the new path", async () => {
  const { cluster, clock, home, helper, pages, settle } = await written();
  await settle();
  const lift = cluster.of(home).life!.faults.add({
    operations: ["rename"],
    subject: /site/,
    fault: { fail: "EXDEV" },
  });
  const options = { isAlone: true, content: "data", path: "/own/data/site" } as const;
  const request = helloRequest({ ...options, policies: [keptUpdate] });
  await clock.run(cluster.agent(helper).handlers.services.deploy(request));
  await clock.advance(120_000);
  deepEqual([cluster.running("web"), pages(home)], [[], ["one "]]);
  lift();
  await clock.advance(300_000);
  deepEqual(cluster.running("web"), [home]);
  equal(cluster.of(home).host.machine.disk.texts()["/own/data/site/page"], "one ");
  await cluster.close();
});

Deno.test("a disk is not mounted over a directory that the service has written to", async () => {
  for (const path of ["/own/data/khutulun.hello.site-0", "/own/data/site"]) {
    const { cluster, clock, home, helper, settle } = await written();
    const { handlers } = cluster.agent(helper);
    await settle();
    const options = { isAlone: true, content: "data", path, disk: "/dev/sdb1" } as const;
    const request = helloRequest({ ...options, policies: [keptUpdate] });
    await clock.run(handlers.services.deploy(request));
    await clock.advance(120_000);
    const { machine } = cluster.of(home).host;
    const sites = () =>
      machine.running().filter(({ argv }) => argv[0] === "web").map(({ env }) => env.SITE);
    deepEqual(sites(), ["/own/data/khutulun.hello.site-0"]);
    const { lines } = await clock.run(handlers.why("hello", "default"));
    match(lines.join(), /the service wrote files to ".*site-0" before the node had a "source"/);
    machine.disk.rename("/own/data/khutulun.hello.site-0", "/elsewhere");
    await clock.advance(300_000);
    deepEqual(sites(), [path]);
    await cluster.close();
  }
});

Deno.test("a directory keeps its files when its path changes, whenever the agent is killed", async () => {
  const { cluster, clock, home, helper, write, pages, settle } = await written();
  const { handlers } = cluster.agent(helper);
  let expected = "one ";
  for (let killMs = 0; killMs < 300; killMs += 35) {
    const path = killMs % 2 === 0 ? "/own/data/site" : undefined;
    const request = helloRequest({ isAlone: true, content: "data", ...(path && { path }) });
    const plan = await clock.run(handlers.services.plan(request));
    const steps = plan.hosts.flatMap((each) => each.steps.map(({ why }) => why));
    match(steps[0], /^rename the directory .* with its contents/);
    deepEqual((await clock.run(handlers.services.deploy(request))).problems, []);
    await clock.advance(killMs);
    await cluster.killAgent(home);
    await cluster.boot(home);
    await clock.advance(5_000);
    await settle();
    write(`${killMs} `);
    expected += `${killMs} `;
    deepEqual(pages(home), [expected], `killed after ${killMs} ms`);
    const { disk } = cluster.of(home).host.machine;
    equal(disk.texts()["/own/data/site/page"], path && expected);
  }
  await cluster.close();
});

Deno.test("a host that returns without its data disk sets the data aside when the disk is mounted", async () => {
  const { cluster, clock, home, helper, data, settle } = await written();
  const { handlers } = cluster.agent(helper);
  const { disk } = cluster.of(home).host.machine;
  const mount = (...places: readonly string[]) => {
    const lines = places.map((at, index) => `${index} 0 8:${index} / ${at} rw - ext4 /dev/sd rw\n`);
    if (disk.find("/proc/self")) disk.removeAll("/proc/self");
    disk.makeDirectory("/proc/self", 0o555, true);
    disk.append("/proc/self/mountinfo", new TextEncoder().encode(lines.join("")), 0o644, true);
  };
  mount("/", "/own/data");
  await clock.run(handlers.services.restart(helloRef, []));
  await settle();
  await cluster.powerOff(home);
  mount("/");
  const site = "/own/data/khutulun.hello.site-0";
  disk.rename(site, "/elsewhere");
  await clock.advance(60_000);
  const to = names.find((each) => each !== home && each !== helper)!;
  await clock.run(handlers.data.restore(helloRef, { directory: "site-0", empty: true, to }));
  await cluster.boot(home);
  await clock.advance(60_000);
  const why = await clock.run(handlers.why("hello", "default"));
  ok(
    why.lines.some((line) => line.includes('"/own/data", which is not mounted')),
    why.lines.join(),
  );
  mount("/", "/own/data");
  disk.rename("/elsewhere", site);
  await clock.advance(300_000);
  deepEqual(await data(), [`site-0 ${to} used web-0`, `site-0 ${home} aside`]);
  await cluster.close();
});

Deno.test("a deleted and redeployed service does not wait for its set-aside data", async () => {
  const { cluster, clock, home, helper, data, settle } = await written();
  const { disk } = cluster.of(home).host.machine;
  await settle();
  const notes = "/own/marks/default/hello.yaml";
  const before = disk.texts()[notes];
  await clock.run(cluster.agent(helper).handlers.services.delete(helloRef, {}));
  await clock.advance(60_000);
  equal(disk.texts()[notes], undefined);
  // Simulates an agent that was killed after setting the directory aside, before updating the record.
  disk.writeNew(notes, new TextEncoder().encode(before), 0o600);
  const policies = [{
    name: "there",
    types: ["org.khutulun:1.0::Placement"],
    properties: { hosts: [home] },
    targets: ["web"],
  }];
  await clock.run(
    deployAndFollow(cluster.agent(helper), { isAlone: true, content: "data", policies }),
  );
  deepEqual([cluster.running("web"), await data()], [[home], [
    `site-0 ${home} used web-0`,
    `site-0 ${home} aside`,
  ]]);
  await cluster.close();
});

Deno.test("a purged and redeployed service does not report its deleted data as missing", async () => {
  const { cluster, clock, home, helper, data, settle } = await written();
  const { disk } = cluster.of(home).host.machine;
  await settle();
  await clock.advance(700_000);
  const notes = "/own/marks/default/hello.yaml";
  let last = "";
  const remove = disk.remove.bind(disk);
  disk.remove = (path) => {
    if (path === notes) last = disk.texts()[notes];
    remove(path);
  };
  await clock.run(cluster.agent(helper).handlers.services.delete(helloRef, { purge: true }));
  await clock.advance(60_000);
  match(last, /hadFiles/);
  // Simulates an agent that was killed after deleting the directory, before updating the record.
  disk.writeNew(notes, new TextEncoder().encode(last), 0o600);
  const request = { isAlone: true, content: "data" as const, policies: onHost(home) };
  await clock.run(deployAndFollow(cluster.agent(helper), request));
  deepEqual([cluster.running("web"), await data()], [[home], [`site-0 ${home} used web-0`]]);
  await cluster.close();
});

Deno.test("data.list() shows the path of data on a host that went down before its instance was scaled up", async () => {
  const cluster = await TestCluster.started(3);
  const { clock } = cluster;
  const { handlers } = cluster.agent("alpha");
  const policies = [{
    name: "many",
    types: ["org.khutulun:1.0::Redundancy"],
    properties: { min: 1, max: 3 },
    targets: ["web"],
  }];
  await clock.run(
    deployAndFollow(cluster.agent("alpha"), { isAlone: true, content: "data", policies }),
  );
  const scale = async (web: number) => {
    await clock.run(handlers.services.deploy({ ref: helloRef, scale: { web } }));
    await clock.advance(20_000);
  };
  const views = async () =>
    (await clock.run(handlers.data.list({}))).map((each) => `${formatData(each)} ${each.path}`);
  await scale(3);
  const used = await views();
  const away = names.slice(1).find((name) => !used[0].includes(name))!;
  await scale(1);
  await cluster.powerOff(away);
  await clock.advance(60_000);
  await scale(3);
  deepEqual(await views(), used);
  await cluster.close();
});

Deno.test("a returning replica does not start empty if its earlier data is missing", async () => {
  const cluster = await TestCluster.started(3);
  const { clock } = cluster;
  const { handlers } = cluster.agent("alpha");
  const policies = [{
    name: "many",
    types: ["org.khutulun:1.0::Redundancy"],
    properties: { min: 1, max: 3 },
    targets: ["web"],
  }];
  await clock.run(
    deployAndFollow(cluster.agent("alpha"), { isAlone: true, content: "data", policies }),
  );
  const scale = async (web: number) => {
    await clock.run(handlers.services.deploy({ ref: helloRef, scale: { web } }));
    await clock.advance(20_000);
    return cluster.running("web").length;
  };
  equal(await scale(3), 3);
  const { host } = cluster.hosts.find(({ host }) =>
    host.machine.running().some(({ env }) => env.SITE?.endsWith("-2"))
  )!;
  const { disk } = host.machine;
  const site = "/own/data/khutulun.hello.site-2";
  disk.append(`${site}/page`, new TextEncoder().encode("one"), 0o644, true);
  equal(await scale(1), 1);
  disk.rename(site, "/elsewhere");
  equal(await scale(3), 2);
  disk.rename("/elsewhere", site);
  await clock.advance(300_000);
  equal(cluster.running("web").length, 3);
  equal(disk.texts()[`${site}/page`], "one");
  await cluster.close();
});
