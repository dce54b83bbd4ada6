/** Directed cases for container networks. */
import type { Link, Nodes } from "../cases/model.ts";
import {
  checked,
  compose,
  type DirectedCases,
  edit,
  inside,
  link,
  node,
  tosca,
} from "./notation.ts";

interface Connected {
  /** The client's relationship to the server. */
  readonly type?: "Connection" | "Watch";
  readonly clients?: number;
  readonly servers?: number;
  /** The nodes that are on a second network. */
  readonly onSecond?: readonly string[];
}

/** The client n3 calls the replicated server n1 by name on the network n0. */
function connected(
  { type = "Connection", clients = 1, servers = 3, onSecond = [] }: Connected = {},
): Nodes {
  const networksOf = (id: string): Record<string, Link> => ({
    n0: link("Uses"),
    ...onSecond.includes(id) && { n4: link("Uses") },
  });
  return {
    n0: node("Network"),
    n1: node("Container", {
      links: { ...networksOf("n1"), n2: inside(8000) },
      policies: { ...checked, Redundancy: { max: servers } },
    }),
    n2: node("Port"),
    n3: node("Container", {
      links: { ...networksOf("n3"), n1: link(type, { lookup: "name" }) },
      policies: clients > 1 ? { Redundancy: { max: clients } } : {},
    }),
    ...onSecond.length > 0 && { n4: node("Network") },
  };
}

const sitePort = node("Port", { properties: { sites: ["s2.example.org"] } });

export const networkCases: DirectedCases = {
  "network-becomes-elastic-and-plain-again": tosca(
    connected(),
    edit("network", { "n0.properties.elastic": true }, { isRolledBack: true }),
  ),

  "network-keeps-its-subnet-if-renamed-with-all-members": tosca({
    n0: node("Network", { properties: { subnet: "10.120.0.0/16" } }),
    n1: node("Container", { links: { n0: "Uses" } }),
  }, edit("rename", { "n0.renames": 1, "n1.renames": 1 })),

  "client-follows-its-server-to-a-renamed-network-and-back": tosca(
    connected({ clients: 2 }),
    edit("rename", { "n0.renames": 1 }),
    edit("rename", { "n0.renames": 2 }, { breaks: "n3" }),
  ),

  "client-follows-its-server-to-a-renamed-elastic-network": compose(
    connected({ clients: 2 }),
    edit("rename", { "n0.renames": 1 }),
  ),

  "draining-replica-loses-its-name-while-another-network-is-renamed": compose(
    connected({ type: "Watch", onSecond: ["n1"] }),
    edit("rename", { "n4.renames": 1 }),
  ),

  "containers-move-to-another-network-in-two-deploys": compose(
    connected({ type: "Watch" }),
    edit("network", {
      "n4": node("Network"),
      "n1.links.n4": link("Uses"),
      "n3.links.n4": link("Uses"),
    }),
    edit("remove", { "n0": undefined }),
  ),

  "client-leaves-one-of-two-shared-networks": compose(
    connected({ onSecond: ["n1", "n3"] }),
    edit("network", { "n3.links.n4": undefined }, { isRolledBack: true }),
  ),

  "new-client-waits-for-its-server-on-a-renamed-network": compose(
    connected(),
    edit("rename", { "n0.renames": 1, "n3.policies.Redundancy": { properties: { max: 3 } } }),
  ),

  "clients-follow-a-surge-replica-to-a-renamed-network": compose(
    { ...connected({ clients: 3, servers: 1 }), n2: sitePort },
    edit("rename", { "n0.renames": 1 }),
    edit("count", { "n1.policies.Redundancy.properties.max": 2 }),
    edit("rename", { "n0.renames": 2 }),
  ),

  "client-on-a-further-network-follows-its-server-to-a-renamed-network": compose(
    connected({ clients: 3, onSecond: ["n3"] }),
    edit("rename", { "n0.renames": 1 }),
  ),

  "client-leaves-a-network-that-its-server-is-not-on": compose(
    connected({ clients: 3, servers: 2, onSecond: ["n3"] }),
    edit("network", { "n3.links.n4": undefined, n4: undefined }),
  ),

  "leaving-host-resolves-the-new-replica-of-a-server": compose(
    {
      ...connected({ servers: 1, type: "Watch" }),
      n2: sitePort,
      n3: node("Container", {
        links: { n0: "Uses", n1: link("Watch", { lookup: "name" }), n4: inside(8000) },
      }),
      n4: node("Port", { properties: { sites: ["s4.example.org"] } }),
    },
    { operation: "move", node: "n3" },
    edit("rename", { "n3.renames": 1, "n1.version": 1 }),
  ),

  "two-networks-stay-on-a-host-that-removes-a-third": compose(
    {
      ...connected({ onSecond: ["n1"] }),
      n3: node("Container", {
        links: { n0: "Uses", n4: "Uses", n5: "Uses", n1: link("Connection", { lookup: "name" }) },
      }),
      n5: node("Network"),
      n6: node("Container", { links: { n5: "Uses" }, policies: { Redundancy: { max: 3 } } }),
    },
    edit("remove", { n0: undefined }),
  ),

  "server-stays-on-a-renamed-network-until-a-replaced-client-has-stopped": compose(
    {
      ...connected({ servers: 1 }),
      n2: sitePort,
      n3: node("Container", {
        links: { n0: "Uses", n1: link("Connection", { lookup: "name" }), n4: inside(8000) },
        policies: checked,
      }),
      n4: node("Port", { properties: { sites: ["s4.example.org"] } }),
    },
    edit("rename", { "n0.renames": 1 }),
  ),

  "replaced-client-resolves-a-remote-server-on-a-renamed-network": compose(
    {
      ...connected({ servers: 1 }),
      n2: sitePort,
      n3: node("Container", {
        links: { n0: "Uses", n1: link("Connection", { lookup: "name" }), n4: inside(8000) },
        policies: checked,
      }),
      n4: node("Port", { properties: { sites: ["s4.example.org"] } }),
    },
    { operation: "move", node: "n1" },
    edit("rename", { "n0.renames": 1 }),
  ),
};
