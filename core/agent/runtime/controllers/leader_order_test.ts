import { deepEqual } from "node:assert/strict";
import { leaderOrder, leaderRank } from "./leader_order.ts";

const hosts = ["alpha", "bravo", "charlie", "delta", "echo"];

Deno.test("the leader order is the order that released agents compute", () => {
  const duties = ["alerts", "bravo", { namespace: "default", service: "shop" }];
  deepEqual(duties.map((duty) => leaderOrder(duty, hosts).join()), [
    "bravo,delta,echo,charlie,alpha",
    "delta,charlie,echo,bravo,alpha",
    "alpha,delta,charlie,echo,bravo",
  ]);
});

Deno.test("a host's rank is its position in the leader order, whatever the order of the input", () => {
  const order = leaderOrder("alerts", hosts.toReversed());
  deepEqual([...order, "stranger"].map((host) => leaderRank("alerts", hosts, host)), [
    0,
    1,
    2,
    3,
    4,
    5,
  ]);
});
