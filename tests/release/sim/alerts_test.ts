/** Tests of the alerts that a simulated cluster sends to receivers. */
import { deepEqual, equal, match, ok } from "node:assert/strict";
import { TestCluster } from "../../support/simulation/test_cluster.ts";
import { testSize } from "../../support/test_size.ts";

const minuteMs = 60_000;

/** Starts three hosts that deliver mail to one shared list. Sending fails on the hosts in `down`. */
async function started(receiver = {}) {
  const cluster = new TestCluster();
  const mails: string[] = [];
  const down = new Set<string>();
  cluster.surroundingsOf = (name) => ({
    commands: {
      sendmail: (_argv, _machine, { stdin }) =>
        down.has(name) ? { exit: 75, stderr: "refused" } : (mails.push(String(stdin)), {}),
    },
  });
  for (let count = 0; count < 3; count++) await cluster.add();
  const { clock } = cluster;
  await clock.advance(15_000);
  const { alerts } = cluster.agent("alpha").handlers;
  await clock.run(alerts.add({ name: "ops", mail: ["ops@example.org"], ...receiver }));
  await clock.advance(2 * minuteMs);
  const subjects = () => mails.map((each) => /^Subject: \[\w+\] (.*)$/m.exec(each)![1]);
  return { cluster, clock, mails, down, subjects };
}

const names = ["alpha", "bravo", "charlie"];

for (const name of testSize({ sample: ["alpha"], full: names })) {
  Deno.test(`an alert is sent when ${name} goes down, while it stays down, and when it returns`, async () => {
    const { cluster, clock, mails, subjects } = await started();
    await cluster.powerOff(name);
    await clock.advance(2 * minuteMs);
    deepEqual(subjects(), [`${name} is down`]);
    match(mails[0], /Fix: Start \w+\. If it will not return/);
    await clock.advance(62 * minuteMs);
    await cluster.boot(name);
    await clock.advance(6 * minuteMs);
    deepEqual(subjects(), ["", "Still: ", "Resolved: "].map((word) => `${word}${name} is down`));
    await cluster.close();
  });

  Deno.test(`at most three alerts are sent if ${name} flaps 50 times`, async () => {
    const { cluster, clock, subjects } = await started();
    for (let flap = 0; flap < 50; flap++) {
      await cluster.powerOff(name);
      await clock.advance(11_000);
      await cluster.boot(name);
      await clock.advance(1_000);
    }
    await clock.advance(15 * minuteMs);
    deepEqual(subjects(), [`${name} is down`, `Resolved: ${name} is down`]);
    await cluster.close();
  });
}

Deno.test("no alerts are lost while the mail server is down, even if all agents restart", async () => {
  const { cluster, clock, mails, down } = await started();
  for (const name of names) down.add(name);
  await cluster.powerOff("bravo");
  await clock.advance(3 * minuteMs);
  await cluster.boot("bravo");
  await clock.advance(5 * minuteMs);
  const [{ waiting, why }] = await clock.run(cluster.agent("alpha").handlers.alerts.list());
  deepEqual([waiting, why], [2, "sendmail exited with code 75: refused"]);
  for (const name of names) {
    await cluster.killAgent(name);
    await cluster.startAgent(name);
  }
  down.delete("charlie"); // one host that can send is enough
  await clock.advance(45 * minuteMs);
  equal(mails.length, 1);
  match(mails[0], /New: bravo is down[^]*Resolved: bravo is down/);
  await cluster.close();
});

Deno.test("exactly one host alerts that the cluster has lost shared storage, even during quiet hours", async () => {
  const { cluster, clock, subjects } = await started({
    quiet: { from: 0, to: 1_439, zone: "UTC" },
  });
  for (const host of cluster.hosts) host.isStoreAway = true;
  await clock.advance(5 * minuteMs);
  deepEqual(subjects(), ["The cluster cannot reach shared storage"]);
  for (const host of cluster.hosts) host.isStoreAway = false;
  await clock.advance(5 * minuteMs);
  deepEqual(subjects().slice(1), ["Resolved: The cluster cannot reach shared storage"]);
  await cluster.close();
});

Deno.test("a host sends an alert if it alone loses shared storage", async () => {
  for (const name of names) {
    const { cluster, clock, subjects } = await started();
    cluster.of(name).isStoreAway = true;
    await clock.advance(3 * minuteMs);
    deepEqual(subjects(), [`${name} cannot write to shared storage`]);
    await cluster.close();
  }
});

Deno.test("the last surviving host alerts that it is alone, batched with the alerts for the lost hosts", async () => {
  const { cluster, clock, mails } = await started();
  await cluster.powerOff("alpha");
  await cluster.powerOff("charlie");
  await clock.advance(5 * minuteMs);
  const all = mails.join("");
  ok(mails.length <= 2, all);
  for (const said of ["bravo is the only host left", "alpha is down", "charlie is down"]) {
    equal(all.split(`New: ${said}`).length, 2, all);
  }
  await cluster.close();
});

Deno.test("alerts are held until quiet hours end", async () => {
  const { cluster, clock, subjects } = await started();
  const minute = Math.floor(clock.nowMs() / minuteMs);
  const quiet = { from: minute % 1_440, to: (minute + 20) % 1_440, zone: "UTC" };
  await clock.run(
    cluster.agent("alpha").handlers.alerts.add({ name: "ops", mail: ["ops"], quiet }),
  );
  await cluster.powerOff("bravo");
  await clock.advance(18 * minuteMs);
  deepEqual(subjects(), []);
  await clock.advance(3 * minuteMs);
  deepEqual(subjects(), ["bravo is down"]);
  await cluster.close();
});
