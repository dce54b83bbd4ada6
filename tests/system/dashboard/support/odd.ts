/**
 * Fixture of awkward names and texts: very long names, HTML markup, right-to-left text, and two services with the same
 * name.
 */
import { minutesAgo, type Scene } from "./scene.ts";

const long = "a-service-with-a-name-that-its-owner-has-thought-about-for-long";
export const markup =
  '<img src=x onerror="document.title=1"> <script>document.title=1</script> <b>bold</b>';
const hebrew = "שלום עולם: 25 שגיאות ב-mail.example.test";
const ref = { namespace: "staging", service: "shop" };

export const odd: Scene = {
  cluster: "a-cluster-with-quite-a-long-name",
  hosts: [
    {
      name: "storage-node-in-the-cellar-017.office.example",
      address: "2001:db8:85a3::8a2e:370:7334",
    },
    { name: "b", address: "10.0.7.12", cordoned: true, load: { cpu: 1, memory: 0.97, disk: 0.99 } },
    { name: "gone", address: "10.0.7.13", liveness: "dead" },
  ],
  services: [
    {
      name: "shop",
      namespace: "staging",
      urls: Array.from({ length: 10 }, (_, index) => `https://shop-${index}.example.test/api`),
      outputs: {
        page: "javascript:alert(1)",
        greeting: hebrew,
        more: { deep: [1, 2] },
        site: "https://shop.example.test/a?b=c",
      },
      nodes: {
        "a-node-with-a-long-name-of-its-own": {
          on: ["storage-node-in-the-cellar-017.office.example", "b"],
          dependsOn: ["שרת"],
          overrides: {
            1: { state: "failed", reason: markup, log: [markup], since: minutesAgo(1) },
          },
        },
        "שרת": {
          on: ["b"],
          dependsOn: ["a-node-with-a-long-name-of-its-own"],
          directories: ["נתונים"],
        },
        "nowhere": {
          on: [""],
          overrides: { 0: { state: "waits", phase: "pending", why: "no host has room for it" } },
        },
      },
    },
    { name: "shop", nodes: { web: { on: Array.from({ length: 9 }, () => "b") } } },
    { name: long, namespace: "a-namespace", nodes: { [long]: { on: ["b"] } } },
    {
      name: "resting",
      nodes: {
        web: {
          on: ["b"],
          overrides: { 0: { state: "stopped", phase: "stopped", why: "it was stopped by jane" } },
        },
      },
    },
  ],
  causes: [
    {
      id: "instances-1",
      kind: "instances",
      title: `a-node-with-a-long-name-of-its-own of staging/shop has failed on b`,
      since: minutesAgo(1),
      reason: markup,
      log: [markup, hebrew],
      failed: [{ ref, id: "a-node-with-a-long-name-of-its-own-1", host: "b" }],
      count: 1,
      waiting: [{ ref, node: "שרת" }],
      command: "khutulun why staging/shop/a-node-with-a-long-name-of-its-own-1",
    },
    {
      id: "host-1",
      kind: "host",
      title: "gone is down",
      reason: "database of shop waits for data on this host.",
      fix: "Start gone. If it will not return: khutulun host lost gone --confirm",
      log: [],
      failed: [],
      count: 0,
      waiting: [],
      host: "gone",
      command: "khutulun host show gone",
    },
  ],
  stories: [
    { id: "1", at: minutesAgo(1), state: "failed", title: markup, more: [hebrew], ref },
  ],
  logs: {
    "shop/a-node-with-a-long-name-of-its-own-1": [
      markup,
      hebrew,
      "\x1b[31mred\x1b[0m and \x07 bell",
      "x".repeat(400),
    ],
  },
};
