/** Directed cases for the law "every operation works on every service". */
import { backupFolder } from "../cases/values.ts";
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

export const operationCases: DirectedCases = {
  "purge-removes-a-renamed-directory": tosca(
    {
      n0: node("Process", { links: { n1: "Uses" } }),
      n1: node("Directory", { properties: { path: "/srv/law/b1" } }),
    },
    edit("rename", { "n1.renames": 1 }),
  ),

  "rollback-returns-the-data-of-a-removed-node": tosca(
    {
      n0: node("Process"),
      n1: node("Process", { links: { n2: "Uses" } }),
      n2: node("Directory"),
    },
    edit("remove", { n1: undefined, n2: undefined }, { isRolledBack: true }),
  ),

  "automatic-rollback-returns-the-data-of-a-removed-node": tosca(
    {
      n0: node("Process", { links: { n3: "Reserves" }, policies: checked }),
      n1: node("Process", { links: { n2: "Uses" } }),
      n2: node("Directory", { properties: { path: "/srv/law/b1" } }),
      n3: node("Port"),
    },
    edit("remove", { n1: undefined, n2: undefined }, { breaks: "n0" }),
  ),

  "rollback-returns-the-data-of-a-renamed-directory": tosca(
    { n0: node("Process", { links: { n1: "Uses" } }), n1: node("Directory") },
    edit("rename", { "n1.renames": 1 }, { isRolledBack: true }),
  ),

  "rollback-returns-the-data-of-a-removed-volume": compose(
    {
      n0: node("Container", { links: { n3: "Uses" } }),
      n1: node("Container", {
        links: { n2: link("Uses", { properties: { inside: "/data/a1" } }), n3: "Uses" },
      }),
      n2: node("Directory"),
      n3: node("Network"),
    },
    edit("remove", { n1: undefined, n2: undefined }, { isRolledBack: true }),
  ),

  "backup-runs-after-in-the-restarted-container": tosca({
    n0: node("Container", { links: { n1: "Uses" } }),
    n1: node("Directory", { policies: { Backup: { to: backupFolder, after: ["true"] } } }),
  }, { operation: "backup-restore", node: "n1" }),

  "two-backup-tools-share-a-folder": tosca({
    n0: node("Process", { links: { n1: "Uses", n2: "Uses" } }),
    n1: node("Directory", { policies: { Backup: { to: backupFolder } } }),
    n2: node("Directory", {
      policies: { Backup: { to: backupFolder, tool: "borg", password: "token-a" } },
    }),
  }, { operation: "backup-restore", node: "n2" }),

  "backups-continue-with-another-tool": tosca(
    {
      n0: node("Process", { links: { n1: "Uses" } }),
      n1: node("Directory", { policies: { Backup: { to: backupFolder } } }),
    },
    { operation: "backup-restore", node: "n1" },
    edit("property", {
      "n1.policies.Backup.properties": { to: backupFolder, tool: "borg", password: "token-a" },
    }),
    { operation: "backup-restore", node: "n1" },
  ),

  "rollback-and-scaling-ignore-a-newer-profile": {
    ...tosca(
      { n0: node("Process", { links: { n1: "Reserves" } }), n1: node("Port") },
      edit("rename", { "n0.renames": 1 }, { isRolledBack: true }),
      { operation: "scale", node: "n0", replicas: 2 },
    ),
    packaging: { isSubstituted: true },
  },

  "arriving-replica-waits-for-a-fixed-port": tosca({
    n0: node("Process", {
      policies: { Colocation: { mode: "strict", partner: "n1" } },
    }),
    n1: node("Process", {
      isSlow: true,
      links: { n2: "Reserves" },
      policies: { ...checked, Redundancy: { max: 2 } },
    }),
    n2: node("Port", { properties: { port: 31001 } }),
  }, { operation: "move", node: "n0" }),

  "replicas-swap-their-fixed-ports": tosca({
    n0: node("Container", {
      links: { n1: inside(8000), n2: "Uses" },
      policies: { ...checked, Redundancy: { max: 3 } },
    }),
    n1: node("Port", { properties: { port: 31001 } }),
    n2: node("Network", { properties: { elastic: true } }),
  }, { operation: "move", node: "n0" }),

  "purge-removes-a-volume-that-the-last-deploy-has-dropped": compose(
    {
      n0: node("Network"),
      n1: node("Container", {
        links: { n0: "Uses", n2: link("Uses", { properties: { inside: "/data/b2" } }) },
        policies: { Update: { parallel: 2 } },
      }),
      n2: node("Directory"),
    },
    { operation: "drain", node: "n1" },
    edit("rename", { "n2.renames": 1 }),
  ),

  "purge-leaves-no-copy-of-a-formerly-reloaded-file": tosca({
    n0: node("Container", {
      properties: { reload_signal: "HUP" },
      links: { n1: link("Connections", { lookup: "file" }) },
    }),
    n1: node("Elsewhere"),
  }, edit("property", { "n0.properties.reload_signal": undefined })),

  "purge-leaves-no-drop-in-folder": tosca({
    n0: node("Unit", { properties: { unit: "law-own-n0.service", memory_limit: "300 MiB" } }),
  }),

  "drain-leaves-the-data-of-another-replica-at-the-same-path": tosca(
    {
      n0: node("Process", { links: { n1: "Uses" }, policies: { Redundancy: { max: 2 } } }),
      n1: node("Directory", { properties: { path: "/srv/law/b1" } }),
    },
    { operation: "scale", node: "n0", replicas: 1 },
    { operation: "drain", node: "n0" },
    { operation: "drain", node: "n0" },
  ),

  "exclusive-instance-moves-with-a-dependent": tosca({
    n0: node("Process", { properties: { exclusive: true } }),
    n1: node("Process", {
      links: { n0: "Dependency" },
      policies: { Colocation: { mode: "strict", partner: "n0" } },
    }),
  }, { operation: "drain", node: "n0" }),

  "strict-distribution-allows-an-equally-even-move": tosca(
    {
      n0: node("Process", { policies: { Distribution: { label: "zone", mode: "strict" } } }),
    },
    { operation: "move", node: "n0" },
    { operation: "move", node: "n0" },
  ),

  "purge-leaves-no-active-unit-of-an-adopted-container": tosca({
    n0: node("Unit", { properties: { container: "law-own-n0" } }),
  }),

  "second-rename-needs-a-confirmation-after-a-rollback": tosca(
    { n0: node("Process", { links: { n1: "Uses" } }), n1: node("Directory") },
    edit("rename", { "n0.renames": 1 }, { isRolledBack: true }),
    edit("rename", { "n0.renames": 1 }),
  ),

  "renamed-directory-keeps-its-mount": tosca({
    n0: node("Process", { links: { n1: "Uses", n2: "Reserves" }, policies: checked, isSlow: true }),
    n2: node("Port"),
    n3: node("Process", { links: { n0: "Connection" } }),
    n1: node("Directory", {
      properties: {
        ...{ path: "/srv/law/a1", content: "scratch" },
        ...{ source: "tmpfs", filesystem: "tmpfs", options: "size=4m,mode=777" },
      },
    }),
  }, edit("rename", { "n1.renames": 1 }, { isRolledBack: true })),

  "drain-moves-a-database-and-a-client-that-starts-late": tosca({
    n0: node("Process", { links: { n1: "Uses" } }),
    n1: node("Directory"),
    n2: node("Process", {
      links: { n0: link("Dependency", { scripts: "grant" }) },
      policies: { Colocation: { partner: "n0", mode: "preferred" } },
    }),
  }, { operation: "drain", node: "n0" }),

  "process-moves-together-with-an-exclusive-server": tosca({
    n0: node("Pod", {
      properties: { exclusive: true },
      links: { n1: "Reserves" },
      policies: { Colocation: { partner: "n3" } },
    }),
    n1: node("Port"),
    n2: node("Container", { links: { n0: "Inside" } }),
    n3: node("Process"),
    n4: node("Container", { links: { n0: "Connections" }, policies: { Redundancy: { max: 3 } } }),
  }, { operation: "move", node: "n3" }),

  "rebooted-host-reports-the-removal-of-an-exclusive-pod": tosca(
    {
      n0: node("Pod", { properties: { exclusive: true }, links: { n7: inside(8000) } }),
      n1: node("Container", { links: { n0: "Inside" } }),
      n2: node("Container", {
        links: { n0: link("Connections", { scripts: "register" }) },
        policies: { Redundancy: { min: 2, max: 3 } },
      }),
      n3: node("Pod", { properties: { memory: "32 MiB" } }),
      n4: node("Container", { links: { n3: "Inside" } }),
      n7: node("Port", { properties: { open_to: ["connections"], sites: ["s7.example.org"] } }),
    },
    { operation: "move", node: "n3" },
    { operation: "drain", node: "n4" },
    { operation: "reboot", node: "n1" },
  ),

  "purge-deletes-kept-scratch-directory-of-a-removed-node": tosca(
    {
      n0: node("Process", { links: { n1: "Uses" } }),
      n1: node("Directory", { properties: { keep: true, content: "scratch" } }),
    },
    edit("remove", { n1: undefined }, { isRolledBack: true }),
    edit("remove", { n1: undefined }),
  ),

  "purge-deletes-kept-scratch-directory-of-a-removed-replica": tosca({
    n0: node("Process", { links: { n1: "Uses" }, policies: { Redundancy: { max: 3 } } }),
    n1: node("Directory", { properties: { keep: true, content: "scratch" } }),
  }, { operation: "scale", node: "n0", replicas: 1 }),

  "placement-count-follows-a-moved-replica": tosca(
    {
      n0: node("Process", {
        policies: {
          Redundancy: { max: 3 },
          Distribution: { mode: "strict", label: "zone" },
          Placement: { labels: { zone: ["*"] }, count: 2 },
        },
        scripts: "start",
      }),
      n1: node("Unit", { properties: { container: "law-own-n1" } }),
    },
    { operation: "move", node: "n0" },
    edit("file", { "n0.revision": 1 }),
  ),

  "replicas-that-move-together-keep-their-own-directories": tosca({
    n0: node("Process", {
      links: { n1: "Uses", n2: "Uses" },
      policies: { Redundancy: { max: 2 } },
    }),
    n1: node("Directory", { properties: { mode: "0777", single_copy: true } }),
    n2: node("Directory", { properties: { mode: "0777" } }),
  }, { operation: "drain", node: "n0" }),
};
