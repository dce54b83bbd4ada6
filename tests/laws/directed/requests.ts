/** Directed cases for the law "make before break". */
import { checked, type DirectedCases, edit, link, node, tosca } from "./notation.ts";

const site = node("Port", { properties: { sites: ["s.example.org"] } });

export const requestCases: DirectedCases = {
  "plan-announces-the-restart-of-the-last-replica": tosca({
    n0: node("Process", {
      links: { n1: "Reserves" },
      policies: { ...checked, Redundancy: { max: 2 } },
    }),
    n1: node("Port"),
    n2: node("Process", {
      properties: { reload_signal: "HUP" },
      links: { n0: link("Connections", { lookup: "file" }) },
    }),
  }, edit("count", { "n0.policies.Redundancy": undefined, "n0.version": 1 })),

  "server-keeps-its-address-for-a-client-with-an-unrelated-rendered-file": tosca({
    n0: node("Process", {
      links: { n1: "Connections", n3: link("Connections", { lookup: "file" }) },
      policies: { Redundancy: { max: 3 }, Update: { min_uptime: "6 s" } },
    }),
    n1: node("Process", { links: { n2: "Reserves" }, policies: checked }),
    n2: site,
    n3: node("Elsewhere"),
  }, edit("property", { "n1.version": 1 })),
};
