/** Directed cases for releases that spread replicas. The replicas share a host after a drain, or because of a Placement policy that the release removes. */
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

const replicated = { ...checked, Redundancy: { max: 3 } };
const crowded = { ...replicated, Placement: { hosts: ["h2"] } };
const drain = { operation: "drain", node: "n0" } as const;
const release = { "n0.policies.Placement": undefined, "n0.version": 1 };
const nextRelease = edit("property", { "n0.version": 2 });

const balanced = {
  n0: node("Process", { isSlow: true, links: { n1: "Reserves" }, policies: crowded }),
  n1: node("Port"),
  n2: node("Process", {
    properties: { reload_signal: "HUP" },
    links: { n0: link("Connections", { lookup: "file" }) },
  }),
};

const networked = {
  n0: node("Container", {
    isSlow: true,
    links: { n2: "Uses", n1: inside(8000) },
    policies: replicated,
  }),
  n1: node("Port", { properties: { sites: ["s.example.org"] } }),
  n2: node("Network"),
  n3: node("Container", { links: { n2: "Uses", n0: link("Watch", { lookup: "name" }) } }),
};

export const spreadingCases: DirectedCases = {
  "rolling-update-spreads-replicas": tosca(balanced, edit("policy", release), nextRelease),

  "failed-update-undoes-the-spreading": tosca(balanced, edit("policy", release, { breaks: "n0" })),

  "rollback-follows-the-spreading": tosca(
    balanced,
    edit("policy", release, { isRolledBack: true }),
  ),

  "surge-replica-spreads-a-site-over-a-network": compose(
    networked,
    drain,
    nextRelease,
  ),

  "rolling-update-spreads-containers-that-are-called-by-name": compose(
    { ...networked, n1: node("Port") },
    drain,
    { ...nextRelease, breaks: "n0" },
    nextRelease,
  ),
};
