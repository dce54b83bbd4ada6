/** Fixture of a small cluster: three hosts and five services. One process has failed and blocks another process. */
import { minutesAgo, type Scene } from "./scene.ts";

const shop = { namespace: "default", service: "shop" };
const mailerLog = [
  "reading /etc/mailer.toml",
  "cannot reach relay mail.example.test:25: no such host",
];
const reason =
  'It ended with exit code 3, and is not started again: policy "patience" allows 3 starts within 5m';
const fix = "Fix the error in its log, then restart it";

export const office: Scene = {
  cluster: "office",
  hosts: [
    { name: "alpha", address: "10.0.7.11", load: { cpu: 0.22, memory: 0.41, disk: 0.62 } },
    { name: "bravo", address: "10.0.7.12", load: { cpu: 0.48, memory: 0.57, disk: 0.91 } },
    {
      name: "charlie",
      address: "10.0.7.13",
      load: { cpu: 0.04, memory: 0.12, disk: 0.35 },
      labels: { room: "cellar" },
    },
  ],
  services: [
    {
      name: "shop",
      changed: minutesAgo(74),
      outputs: { url: "http://10.0.7.11:22960/" },
      nodes: {
        web: { on: ["alpha", "bravo", "alpha"], ports: [22960, 28147, 22252], dependsOn: ["api"] },
        api: { on: ["bravo", "alpha"], ports: [20150, 22101], dependsOn: ["database", "queue"] },
        database: { on: ["bravo"], ports: [29604], directories: ["tables"] },
        queue: { on: ["alpha"], ports: [20658] },
        mailer: {
          on: ["bravo"],
          ports: [26887],
          dependsOn: ["queue"],
          overrides: {
            0: {
              state: "failed",
              since: minutesAgo(127),
              reason,
              exitCode: 3,
              log: mailerLog,
              fix,
              attributes: { address: "10.0.7.12", unit: "khutulun.shop.mailer-0" },
            },
          },
        },
        letters: {
          on: ["charlie"],
          dependsOn: ["mailer"],
          overrides: {
            0: { state: "waits", phase: "pending", why: "it waits for mailer-0, which has failed" },
          },
        },
      },
    },
    { name: "clock", nodes: { clock: { on: ["bravo"], ports: [22958] } } },
    {
      name: "hello",
      nodes: {
        web: { on: ["bravo"], ports: [24001] },
        visitor: { on: ["alpha"], dependsOn: ["web"] },
      },
    },
    {
      name: "metrics",
      nodes: { metrics: { on: ["alpha", "bravo", "charlie"], ports: [9100, 9100, 9100] } },
    },
    { name: "wiki", nodes: { wiki: { on: ["alpha", "bravo"], directories: ["pages"] } } },
  ],
  causes: [{
    id: "instances-1",
    kind: "instances",
    title: "mailer of shop has failed on bravo",
    since: minutesAgo(127),
    reason,
    log: mailerLog,
    failed: [{ ref: shop, id: "mailer-0", host: "bravo" }],
    count: 1,
    waiting: [{ ref: shop, node: "letters" }],
    command: "khutulun why shop/mailer-0",
  }],
  stories: [
    {
      id: "9",
      at: minutesAgo(74),
      state: "ready",
      title: "shop was changed",
      more: ["4 of 19 instances"],
      ref: shop,
      by: "admin:jane",
    },
    {
      id: "8",
      at: minutesAgo(127),
      state: "failed",
      title: "mailer of shop failed",
      more: [mailerLog[1]],
      ref: shop,
      item: "mailer-0",
    },
    ...["metrics", "wiki"].map((service, at) => ({
      id: `7${at}`,
      at: minutesAgo(300 + at * 13),
      state: "ready" as const,
      title: `${service} was deployed`,
      more: [],
      ref: { namespace: "default", service },
    })),
    {
      id: "6",
      at: minutesAgo(347),
      until: minutesAgo(321),
      state: "moved",
      title: "charlie was down for 26 min",
      more: ["shop/database-0 moved to bravo", "shop/web-0 moved to alpha"],
      host: "charlie",
    },
    ...["shop", "clock", "hello"].map((service, at) => ({
      id: `5${at}`,
      at: minutesAgo(560 + at * 20),
      state: "ready" as const,
      title: `${service} was deployed`,
      more: [],
      ref: { namespace: "default", service },
    })),
  ],
  logs: {
    "shop/mailer-0": Array.from({ length: 8 }, () => mailerLog).flat(),
    "shop/web-0": ["listening on 22960", "GET / 200 3 ms", "GET /basket 200 11 ms"],
  },
};
