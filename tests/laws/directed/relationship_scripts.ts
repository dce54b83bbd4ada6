/** Cases for the scripts of relationships. */
import type { Nodes } from "../cases/model.ts";
import { breakingScripts } from "../cases/relationship_faults.ts";
import { type DirectedCases, edit, link, node, tosca } from "./notation.ts";

/** Three clients, of which one shares the server's host. */
const granted: Nodes = {
  n0: node("Process", { policies: { Placement: { hosts: ["h2"] } } }),
  n1: node("Process", {
    links: { n0: link("Dependency", { scripts: "grant" }) },
    policies: { Redundancy: { max: 3 }, Scattering: { mode: "strict" } },
  }),
};

export const relationshipScriptCases: DirectedCases = {
  "failing-relationship-script-fails-the-deploy": tosca(
    granted,
    breakingScripts(edit("file", { "n1.revision": 1 }), "n1"),
  ),

  "relationship-scripts-run-in-the-turn-of-their-source": tosca(
    granted,
    edit("file", { "n1.revision": 1 }),
    edit("property", { "n1.version": 1 }),
  ),

  "revocation-leaves-the-grants-of-other-sources": tosca(
    {
      ...granted,
      n1: { ...granted.n1, links: { n0: link("Dependency", { scripts: "login" }) } },
    },
    edit("property", { "n1.version": 1 }),
    edit("file", { "n1.revision": 1 }, { isRolledBack: true }),
    edit("count", { "n0.version": 1, "n1.policies.Redundancy.properties.max": 2 }),
    { operation: "scale", node: "n1", replicas: 1 },
  ),

  "rollback-of-a-renamed-server-restores-a-shared-login": tosca(
    {
      n0: node("Process", {
        links: { n2: "Reserves" },
        policies: { Placement: { hosts: ["h2"] } },
      }),
      n1: node("Process", {
        links: { n0: link("Connection", { lookup: "file", scripts: "login" }) },
        policies: { Redundancy: { max: 2 } },
      }),
      n2: node("Port", { properties: { port: 31004 } }),
    },
    breakingScripts(edit("rename", { "n0.renames": 1 }), "n1"),
  ),

  "moved-source-keeps-its-grant-until-it-stops": tosca(
    {
      n0: node("Process", { policies: { Placement: { hosts: ["h3"] } } }),
      n1: node("Process", { links: granted.n1.links }),
    },
    { operation: "drain", node: "n1" },
    { operation: "move", node: "n1" },
  ),

  "moved-target-keeps-its-grants-until-it-stops": tosca(
    { n0: node("Process"), n1: granted.n1 },
    { operation: "move", node: "n0" },
    { operation: "drain", node: "n0" },
  ),

  "revocation-that-needs-a-moved-server-is-given-up": tosca({
    n0: node("Process", { links: { n1: "Uses" } }),
    n1: node("Directory"),
    n2: node("Process", { links: { n0: link("Dependency", { scripts: "account" }) } }),
  }, { operation: "move", node: "n0" }),

  "revocation-precedes-the-stop-of-its-own-server-replica": tosca({
    n0: node("Process", { links: { n1: "Reserves" } }),
    n1: node("Port"),
    n2: node("Container", {
      links: { n0: link("Connection", { lookup: "file", scripts: "account" }) },
    }),
  }, { operation: "scale", node: "n0", replicas: 3 }),
};
