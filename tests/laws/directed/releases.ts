/** Directed cases for the course of a release: its jobs, its order and its rollback. */
import type { Nodes } from "../cases/model.ts";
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

/** The only replica of a site. Its data rules out a surge replica. */
const siteWithData: Nodes = {
  n0: node("Network"),
  n1: node("Container", {
    links: { n0: "Uses", n2: inside(8002), n3: link("Uses", { properties: { inside: "/data" } }) },
    policies: checked,
  }),
  n2: node("Port", { properties: { sites: ["s.example.org"] } }),
  n3: node("Directory"),
};

/** Two servers, of which only `n0` has a site. */
const servers: Nodes = {
  n0: node("Process", { links: { n1: "Reserves" }, policies: checked }),
  n1: node("Port", { properties: { sites: ["s.example.org"] } }),
  n2: node("Process", { links: { n3: "Reserves" }, policies: checked }),
  n3: node("Port"),
};

export const releaseCases: DirectedCases = {
  "once-job-runs-again-for-a-new-value-of-its-secret": tosca({
    n0: node("Process", { properties: { schedule: "once" } }),
    n1: node("Process", { links: { n0: "Dependency" } }),
  }, edit("secret", { "n0.secretVersion": 1 })),

  "release-that-makes-a-site-unreachable-is-rolled-back": compose(
    siteWithData,
    edit("property", { "n1.version": 1 }, { breaks: "n1", fault: "deaf" }),
  ),

  "renamed-container-with-a-closed-site-port-is-rolled-back": compose(
    {
      n0: node("Network"),
      n1: node("Container", {
        links: { n0: "Uses", n2: inside(8002) },
        policies: { Update: { parallel: 1 } },
      }),
      n2: node("Port", { properties: { sites: ["s.example.org"] } }),
    },
    edit("rename", { "n1.renames": 1 }, { breaks: "n1", fault: "deaf" }),
  ),

  "closed-site-port-is-rolled-back-under-any-node-name": tosca(
    servers,
    edit("rename", { "n0.renames": 1 }, { breaks: "n0", fault: "deaf" }),
    edit("rename", { "n1.renames": 1 }, { breaks: "n0", fault: "deaf" }),
    edit("rename", { "n0.renames": 1, "n1.renames": 1 }, { breaks: "n0", fault: "deaf" }),
    edit(
      "property",
      { "n1.properties.sites": undefined, "n3.properties.sites": ["s.example.org"] },
      { breaks: "n2", fault: "deaf" },
    ),
  ),

  "only-replica-gets-no-request-before-its-first-health-check": compose(
    siteWithData,
    edit("property", { "n1.version": 1 }, { breaks: "n1", fault: "unhealthy" }),
  ),

  "client-restarts-after-its-new-indirect-dependency": tosca({
    n0: node("Process", { links: { n1: "Reserves" }, policies: checked, isSlow: true }),
    n1: node("Port"),
    n2: node("Process", { properties: { schedule: "once" }, links: { n0: "Dependency" } }),
    n3: node("Process", { links: { n2: "Dependency" } }),
  }, edit("rename", { "n0.renames": 1, "n3.version": 1 })),
};
