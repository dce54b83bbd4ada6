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

  "clients-reach-a-substituted-server-in-another-service": {
    ...tosca({
      n0: node("Process", { links: { n2: "Connection" } }),
      n1: node("Process", { links: { n2: link("Connections", { lookup: "file" }) } }),
      n2: node("Elsewhere"),
    }, edit("property", { "n0.version": 1 })),
    packaging: { isSubstituted: true },
  },

  "site-starts-first-for-the-certificate-of-a-renamed-server": tosca({
    n0: node("Process", { links: { n1: "Reserves", n2: "TrustedWatch" }, policies: checked }),
    n1: site,
    n2: node("Process", { links: { n3: "Reserves" } }),
    n3: node("Port", { properties: { port: 31001 } }),
    n4: node("Process", { links: { n0: "Watch" } }),
  }, edit("rename", { "n2.renames": 1 })),

  "renamed-server-drains-a-single-connection": tosca({
    n0: node("Pod", { policies: { Separation: { mode: "strict", partner: "n2" } } }),
    n1: node("Container", {
      isSlow: true,
      properties: { reload_signal: "HUP" },
      links: { n0: "Inside", n2: link("Trusted", { lookup: "file", scripts: "grant" }) },
    }),
    n2: node("Process", { isSlow: true, links: { n5: "Reserves" }, policies: checked }),
    n5: node("Port"),
  }, edit("rename", { "n2.renames": 1 })),

  "next-replica-waits-for-the-restart-after-a-script": tosca({
    n0: node("Process", {
      isSlow: true,
      scripts: "configure",
      links: { n1: "Reserves", n3: "Uses" },
      policies: { ...checked, Redundancy: { max: 2 } },
    }),
    n1: node("Port"),
    n2: node("Process", {
      properties: { reload_signal: "HUP" },
      links: { n0: link("Connections", { lookup: "file" }) },
    }),
    n3: node("Package"),
  }, edit("package", { "n3.version": 1 })),

  "plan-announces-a-new-port-of-several-replicas": tosca({
    n0: node("Process", {
      links: { n1: "Reserves" },
      policies: { ...checked, Redundancy: { max: 2 }, Update: { order: "stop-first" } },
    }),
    n1: site,
  }, edit("port", { "n1.properties.port": 31001 })),

  "site-survives-the-rename-of-a-fixed-port": tosca({
    n0: node("Container", {
      links: { n1: link("Reserves", { properties: { inside: 8011 } }) },
      policies: checked,
    }),
    n1: node("Port", { properties: { port: 31011, sites: ["s.example.org"] } }),
  }, ...[1, 2, 3].map((renames) => edit("rename", { "n1.renames": renames }))),

  "load-balancer-that-waits-for-its-removal-follows-its-servers": tosca({
    n0: node("Process", {
      links: { n1: "Reserves", n2: "Connections" },
      policies: { ...checked, Redundancy: { max: 2 } },
      isSlow: true,
    }),
    n1: node("Port"),
    n2: node("Process", {
      properties: { reload_signal: "HUP" },
      links: { n3: "Reserves", n0: link("Watch", { lookup: "file" }) },
      policies: { ...checked, Redundancy: { max: 3 } },
    }),
    n3: node("Port"),
  }, edit("count", { "n2.policies.Redundancy": undefined })),

  "site-is-served-while-its-port-is-restricted-again": tosca({
    n0: node("Process", { links: { n1: "Reserves" }, policies: checked }),
    n1: node("Port", { properties: { sites: ["s.example.org"], open_to: ["connections"] } }),
  }, edit("port", { "n1.properties.open_to": undefined }, { isRolledBack: true })),

  "replica-that-watches-its-own-node-is-not-replaced-by-a-surge-replica": tosca({
    n0: node("Process", {
      links: { n1: "Reserves", n0: "Watch" },
      policies: checked,
      isSlow: true,
    }),
    n1: site,
  }, edit("property", { "n0.version": 1 })),

  "load-balancer-in-a-pod-follows-its-servers-until-its-removal": tosca(
    {
      n0: node("Pod", { links: { n6: "Reserves" }, policies: checked }),
      n1: node("Container", {
        properties: { reload_signal: "HUP" },
        links: { n0: "Inside", n4: link("Connections", { lookup: "file" }) },
      }),
      n4: node("Process", {
        links: { n7: "Reserves" },
        policies: { ...checked, Redundancy: { max: 2 } },
      }),
      n6: site,
      n7: node("Port"),
    },
    { operation: "scale", node: "n0", replicas: 3 },
    edit("property", { "n4.version": 1 }),
  ),

  "next-replica-waits-for-the-minimum-uptime-during-a-long-pass": tosca(
    {
      n0: node("Pod", {
        links: { n6: "Reserves" },
        policies: { ...checked, Placement: { hosts: ["h1", "h2"] } },
      }),
      n1: node("Container", {
        properties: { reload_signal: "HUP" },
        links: { n0: "Inside", n4: link("Connections", { lookup: "file" }) },
      }),
      n4: node("Process", {
        links: { n7: "Reserves" },
        policies: { ...checked, Redundancy: { max: 2 }, Placement: { hosts: ["h1", "h3"] } },
      }),
      n6: site,
      n7: node("Port"),
    },
    { operation: "scale", node: "n0", replicas: 2 },
    edit("property", { "n4.version": 1 }),
  ),

  "plan-announces-the-restarts-of-a-load-balancer-without-a-reload-signal": tosca({
    n0: node("Process", {
      links: { n1: "Reserves" },
      policies: { ...checked, Redundancy: { max: 2 } },
    }),
    n1: site,
    n2: node("Process", {
      links: { n3: "Reserves", n0: link("Connections", { lookup: "file" }) },
      policies: checked,
      isSlow: true,
    }),
    n3: node("Port"),
    n4: node("Process", { links: { n2: "Connection" } }),
  }, edit("property", { "n0.version": 1 })),

  "plan-announces-the-downtime-of-a-changed-path": tosca({
    n0: node("Process", {
      links: { n1: "Reserves", n2: "Uses" },
      policies: { ...checked, Redundancy: { max: 2 } },
      isSlow: true,
    }),
    n1: site,
    n2: node("Directory"),
  }, edit("mount", { "n2.properties.path": "/srv/law/a2" })),

  "automatic-rollback-keeps-the-mounts-of-old-replicas": tosca(
    {
      n0: node("Process", {
        links: { n1: "Reserves", n2: "Uses" },
        policies: { ...checked, Placement: { hosts: ["h3"] } },
        isSlow: true,
      }),
      n1: site,
      n2: node("Directory", {
        properties: {
          ...{ content: "scratch", source: "tmpfs" },
          ...{ filesystem: "tmpfs", options: "size=4m,mode=777" },
        },
      }),
    },
    edit("count", {
      "n0.policies.Placement": undefined,
      "n0.policies.Redundancy": { properties: { max: 2 } },
    }),
    edit("mount", { "n0.links.n2": undefined, "n3": node("Process") }, { breaks: "n0" }),
  ),

  "client-with-a-site-starts-first-for-the-endpoints-of-a-renamed-server": tosca({
    n0: node("Container", {
      links: { n1: "Reserves" },
      policies: { ...checked, Placement: { hosts: ["h1"] } },
    }),
    n1: node("Port"),
    n2: node("Process", {
      links: { n3: "Reserves", n0: "Connections" },
      policies: { ...checked, Placement: { hosts: ["h3"] } },
      isSlow: true,
    }),
    n3: site,
  }, edit("rename", { "n0.renames": 1, "n0.policies.Placement.properties.hosts": ["h2"] })),

  "plan-announces-the-downtime-of-changed-mount-options": tosca({
    n0: node("Process", { links: { n1: "Reserves", n2: "Uses" }, policies: checked, isSlow: true }),
    n1: site,
    n2: node("Directory", {
      properties: {
        ...{ content: "scratch", source: "tmpfs" },
        ...{ filesystem: "tmpfs", options: "size=4m,mode=777" },
      },
    }),
  }, edit("mount", { "n2.properties.options": "size=8m,mode=777" })),

  "plan-names-an-interrupted-client-with-an-unrelated-rendered-file": tosca({
    n0: node("Process", {
      properties: { reload_signal: "HUP" },
      links: { n1: "Connections", n3: link("Connection", { lookup: "file" }) },
    }),
    n1: node("Process", { links: { n2: "Reserves" }, policies: checked, isSlow: true }),
    n2: site,
    n3: node("Elsewhere"),
  }, edit("property", { "n1.version": 1 })),

  "plan-announces-a-site-that-moves-to-a-new-port": tosca(
    {
      n0: node("Process", {
        links: { n1: "Reserves" },
        policies: { ...checked, Redundancy: { max: 2 } },
      }),
      n1: node("Port", { properties: { sites: ["s1.example.org"] } }),
    },
    edit("port", {
      "n1.properties.sites": undefined,
      n2: node("Port", { properties: { sites: ["s1.example.org"] } }),
      "n0.links.n2": link("Reserves"),
    }),
  ),

  "plan-announces-the-restart-of-a-balancer-with-certificates": tosca({
    n0: node("Process", {
      links: { n1: "Reserves" },
      policies: { ...checked, Redundancy: { max: 2 } },
    }),
    n1: site,
    n2: node("Process", {
      links: { n0: link("TrustedConnections", { lookup: "file" }), n3: "Reserves" },
      policies: checked,
      isSlow: true,
    }),
    n3: node("Port"),
    n4: node("Process", { links: { n2: "Connection" } }),
  }, edit("property", { "n0.version": 1 })),

  "old-replica-keeps-the-mount-at-its-former-path": tosca({
    n0: node("Process", { links: { n1: "Reserves", n2: "Uses" }, policies: checked, isSlow: true }),
    n1: site,
    n2: node("Directory", {
      properties: { content: "scratch", source: "tmpfs", filesystem: "tmpfs", options: "mode=777" },
    }),
  }, edit("mount", { "n2.properties.path": "/srv/law/a2" }, { isRolledBack: true })),

  "server-waits-for-the-removal-of-a-renamed-balancer": tosca({
    n0: node("Process", {
      links: { n1: "Reserves" },
      policies: { ...checked, Redundancy: { max: 2 } },
      isSlow: true,
    }),
    n1: node("Port"),
    n2: node("Process", {
      properties: { reload_signal: "HUP" },
      links: { n0: link("Connections", { lookup: "file" }), n3: "Reserves" },
      policies: checked,
    }),
    n3: site,
  }, edit("rename", { "n2.renames": 1, "n0.version": 1 })),

  "renamed-balancer-whose-server-is-its-client": tosca({
    n0: node("Process", {
      links: { n1: "Reserves", n2: link("Watch", { lookup: "file" }) },
      policies: { ...checked, Redundancy: { max: 2 } },
      isSlow: true,
    }),
    n1: node("Port"),
    n2: node("Process", {
      properties: { reload_signal: "HUP" },
      links: { n0: link("Connections", { lookup: "file" }), n3: "Reserves" },
      policies: checked,
    }),
    n3: site,
  }, edit("rename", { "n2.renames": 1, "n0.version": 1 })),

  "surge-stays-until-a-watched-server-has-its-new-port": {
    ...tosca({
      n0: node("Process", { links: { n5: "Reserves" }, policies: checked, isSlow: true }),
      n2: node("Process", {
        links: { n3: "Reserves", n4: link("Connection", { lookup: "file" }), n0: "TrustedWatch" },
        policies: checked,
      }),
      n3: node("Port", {
        properties: { port: 31006, sites: ["s3.example.org", "t3.example.org"] },
      }),
      n4: node("Elsewhere"),
      n5: node("Port", { properties: { sites: ["s5.example.org"] } }),
    }, edit("property", { "n5.properties.port": 31011 }, { isRolledBack: true })),
    packaging: { separator: "_" },
  },

  "removed-replica-waits-for-a-peer-that-awaits-a-dependency": tosca(
    {
      n0: node("Process", {
        properties: { reload_signal: "HUP" },
        links: { n0: link("Watch", { lookup: "file" }), n1: "Reserves", n2: "Dependency" },
        policies: { ...checked, Redundancy: { max: 2 }, Placement: { hosts: ["h1", "h3"] } },
      }),
      n1: node("Port"),
      n2: node("Process", {
        links: { n3: "Reserves" },
        policies: { ...checked, Placement: { hosts: ["h2"] } },
        isSlow: true,
      }),
      n3: node("Port"),
    },
    edit("count", {
      "n0.policies.Redundancy": undefined,
      "n0.properties.restart_delay": "2 s",
      "n2.version": 1,
    }),
  ),
};
