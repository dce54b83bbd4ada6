/** Fixture of a large service: 22 nodes and about 200 processes, three of which are unhealthy. */
import { minutesAgo, type Scene, type SceneNode } from "./scene.ts";
import { office } from "./office.ts";

const hosts = office.hosts.map(({ name }) => name);
const on = (count: number) => Array.from({ length: count }, (_, at) => hosts[at * 7 % 3]);

/** One line per node, in the format `node count > dependency dependency`. */
const nodes = `
edge 1 > admin cart
web 8 > cart price
stock 3 > mail
admin 30 > search price
cart 2 > image
tax 8 > index orders
mail 2 > index store
search 8 > pay image
price 1 > pay image
index 2 > store users
pay 30 > users
image 30 > orders
store 30 > feed
orders 2 > users feed
users 3 > vault audit
feed 3 > vault ledger
vault 2 > disk
audit 1 > disk
ledger 8 > disk
disk 12
report 20 > ledger
cron 1 > report
`.trim().split("\n").map((line): [string, SceneNode] => {
  const [[name, count], dependsOn = []] = line.split(" > ").map((part) => part.split(" "));
  return [name, { on: on(Number(count)), dependsOn }];
});

const failures: Readonly<Record<string, SceneNode["overrides"]>> = {
  stock: {
    1: {
      state: "failed",
      since: minutesAgo(63),
      reason: "It ended with exit code 1",
      log: ["cannot read prices: connection reset by peer"],
      fix: "Fix the error in its log",
    },
  },
  cart: { 0: { state: "waits", phase: "starting" } },
  web: { 0: { state: "waits", phase: "pending", why: "it waits for cart-0, which is starting" } },
};

export const mall: Scene = {
  ...office,
  services: [{
    name: "mall",
    nodes: Object.fromEntries(
      nodes.map((
        [name, node],
      ) => [name, { ...node, ...failures[name] && { overrides: failures[name] } }]),
    ),
  }],
  causes: [],
  logs: { "mall/stock-1": ["cannot read prices: connection reset by peer"] },
};
