import { equal, rejects } from "node:assert/strict";
import { StatusNotifications } from "./status_notifications.ts";

/** Returns the hosts whose statuses a pass would read. */
async function hostsRead(notifications, nowMs, meanwhile) {
  const hosts = ["a", "b", "c"];
  let read;
  await notifications.read(nowMs, (unchanged) => {
    const isPartlyRead = unchanged?.generation === 1;
    read = hosts.filter((host) => !isPartlyRead || !unchanged.hosts.has(host));
    meanwhile?.();
    return { graph: { generation: 1 }, observed: new Map(hosts.map((it) => [it])), isPartlyRead };
  });
  return read.join("");
}

Deno.test("a notified pass reads only the notified hosts, until a complete read is due", async () => {
  const notifications = new StatusNotifications();
  equal(await hostsRead(notifications, 0, () => notifications.record("a")), "abc");
  equal(await hostsRead(notifications, 1_000), "a");
  notifications.record("b");
  equal(await hostsRead(notifications, 4_000), "b");
  equal(notifications.dueInMs(4_000), 1_000);
  notifications.record("b");
  equal(await hostsRead(notifications, 5_000), "abc");
});

Deno.test("a poll, and a pass after a reset or a failed read, read all statuses", async () => {
  const notifications = new StatusNotifications();
  await hostsRead(notifications, 0);
  equal(await hostsRead(notifications, 1, () => notifications.reset()), "abc");
  notifications.record("a");
  equal(await hostsRead(notifications, 2), "abc");
  notifications.record("a");
  await rejects(notifications.read(3, () => Promise.reject(new Error())));
  notifications.record("b");
  equal(await hostsRead(notifications, 4), "abc");
});
