/** Directed cases for pods. */
import type { Nodes, Properties } from "../cases/model.ts";
import { checked, type DirectedCases, edit, inside, link, node, tosca } from "./notation.ts";

const replicated = { ...checked, Redundancy: { min: 2, max: 2 } };

function pod(policies: Readonly<Record<string, Properties>>, port: Properties = {}): Nodes {
  return {
    n0: node("Pod", { links: { n2: inside(8000) }, policies }),
    n1: node("Container", { links: { n0: "Inside" }, isSlow: true }),
    n2: node("Port", { properties: port }),
  };
}

export const podCases: DirectedCases = {
  "checked-pod-is-ready-before-its-client-starts": tosca(
    { ...pod(checked), n3: node("Process", { links: { n0: "Connection" } }) },
    { operation: "reboot", node: "n0" },
  ),

  "site-of-a-pod-loses-no-request-in-an-update": tosca(
    pod(replicated, { sites: ["s2.example.org"] }),
    edit("property", { "n1.version": 1 }),
    edit("property", { "n0.properties.podman_arguments": ["--label=tier=pod"] }),
  ),

  "restarts-of-a-pod-are-no-crashes-of-its-container": tosca(
    pod({}),
    ...[1, 2, 3].map((at) =>
      edit("property", { "n0.properties.podman_arguments": [`--label=a=${at}`] })
    ),
  ),

  "client-does-not-wait-for-a-pod-that-needs-the-client": tosca({
    ...pod(checked),
    n1: node("Container", { links: { n0: "Inside", n3: "Dependency" } }),
    n3: node("Process", { links: { n0: "Dependency" } }),
  }),

  "container-in-a-pod-gets-certificate-files": tosca({
    n0: node("Pod"),
    n1: node("Container", { links: { n0: "Inside", n2: "Presents" } }),
    n2: node("Certificate", { properties: { names: ["a.example.net"] } }),
  }),

  "plan-names-the-clients-of-a-restarting-pod-member": tosca(
    { ...pod(replicated), n3: node("Process", { links: { n0: "Connection" } }) },
    edit("property", { "n1.version": 1 }),
  ),

  "container-moves-into-a-new-pod": tosca(
    { n1: node("Container", { policies: { Redundancy: { max: 2 } } }) },
    edit("add", {
      n0: node("Pod", { links: { n2: inside(8000) }, policies: replicated }),
      "n1.policies.Redundancy": undefined,
      n2: node("Port", { properties: { sites: ["s2.example.org"] } }),
      "n1.links.n0": link("Inside"),
    }),
  ),

  "pod-restarts-first-although-its-member-depends-on-its-client": tosca({
    n0: node("Process", { links: { n1: "Connection" } }),
    n1: node("Pod", { links: { n3: inside(8000) }, policies: checked }),
    n2: node("Container", { links: { n1: "Inside", n0: "Dependency" } }),
    n3: node("Port", { properties: { sites: ["s.example.org"] } }),
  }, { operation: "restart", node: "n2" }),

  "members-of-two-pods-depend-on-each-others-pod": tosca({
    n0: node("Pod", { links: { n1: inside(8000) }, policies: checked }),
    n1: node("Port"),
    n2: node("Container", { links: { n0: "Inside", n3: "Connection" } }),
    n3: node("Pod", { links: { n4: inside(8000) }, policies: checked }),
    n4: node("Port"),
    n5: node("Container", { links: { n3: "Inside", n0: "Connection" } }),
  }, { operation: "restart", node: "n2" }),
};
