/** Directed cases for the laws "a service runs as declared" and "history does not matter". */
import { confinedPackaging } from "../cases/confinement.ts";
import { compose, type DirectedCases, edit, inside, link, node, tosca } from "./notation.ts";

const scratchMount = {
  ...{ mode: "0777", content: "scratch" },
  ...{ source: "tmpfs", filesystem: "tmpfs", options: "mode=777" },
};

const secretCheck = { command: ["true", { $secret: "token-b" }], interval: "1 s" };

export const declaredCases: DirectedCases = {
  "rendered-file-is-no-build-input": tosca({
    n0: node("Container", {
      isBuilt: true,
      properties: { reload_signal: "HUP" },
      links: { n1: inside(8000), n0: link("Watch", { lookup: "file" }) },
      policies: { Redundancy: { max: 2 } },
    }),
    n1: node("Port"),
  }),

  "secret-is-added-to-a-command": tosca(
    {
      n0: node("Container", { policies: { HealthCheck: secretCheck } }),
      n1: node("Process", { secretArgument: "token-b", links: { n0: "Inside" } }),
      n2: node("Process", { secretArgument: "token-a", policies: { HealthCheck: secretCheck } }),
    },
    edit("property", { "n0.secretArgument": "token-a", "n2.secretArgument": "token-b" }),
  ),

  "containers-pull-one-image-with-different-logins": tosca({
    n0: node("Container", {
      properties: { registry_login: "registry-login" },
      policies: { Placement: { hosts: ["h2"] } },
    }),
    n1: node("Container", { policies: { Placement: { hosts: ["h2"] } } }),
  }),

  "process-that-becomes-a-job-runs": tosca(
    { n0: node("Process") },
    edit("property", { "n0.properties.schedule": "once" }),
  ),

  "unit-is-replaced-after-the-package-is-installed": tosca({
    n0: node("Process", {
      properties: { replaces: "law-old-0.service" },
      links: { n1: "Uses", n2: "Connection" },
    }),
    n1: node("Package"),
    n2: node("Account"),
  }),

  "renamed-node-keeps-its-port-until-a-remote-job-has-run": tosca(
    {
      n0: node("Container", {
        properties: { secret_files: { "/etc/law/secret": "token-b" } },
        links: { n1: "Reserves", n2: "Dependency" },
        policies: { Redundancy: { max: 3 } },
      }),
      n1: node("Port", { properties: { port: 31001, open_to: ["connections"] } }),
      n2: node("Process", { artifact: "File", properties: { schedule: "once" } }),
    },
    { operation: "drain", node: "n0" },
    edit("rename", { "n0.renames": 1 }),
  ),

  "container-reaches-its-own-published-port": tosca({
    n0: node("Container", { links: { n1: inside(8000), n0: "Watch" } }),
    n1: node("Port"),
  }),

  "job-becomes-ready-after-it-has-waited-for-a-teardown": tosca({
    n0: node("Process"),
    n2: node("Process", { properties: { schedule: "by-hand" }, scripts: "all" }),
  }, edit("rename", { "n2.renames": 1 })),

  "scripted-process-replaces-the-unit-of-its-package": tosca({
    n0: node("Process", {
      properties: { replaces: "law-old-0.service" },
      links: { n1: "Uses" },
      scripts: "all",
    }),
    n1: node("Package"),
  }),

  "container-that-gets-a-service-user-may-listen-on-low-ports": tosca(
    { n0: node("Container") },
    edit("property", { "n0.properties.service_user": true }),
  ),

  "mount-starts-while-the-client-of-a-deferred-process-is-postponed": tosca({
    n0: node("Process", {
      properties: { replaces: "law-old-0.service" },
      links: { n1: "Uses", n2: "Uses" },
      policies: { Placement: { hosts: ["h3"] } },
      scripts: "configure",
    }),
    n1: node("Package"),
    n2: node("Directory", {
      properties: {
        ...{ content: "scratch", source: "tmpfs" },
        ...{ filesystem: "tmpfs", options: "size=4m,mode=777" },
      },
    }),
    n3: node("Process", {
      links: { n0: "Dependency" },
      policies: { Placement: { hosts: ["h3"] } },
    }),
  }),

  "directory-with-an-escaped-name-gets-a-mount": {
    ...tosca(
      {
        n0: node("Process", { links: { n1: "Uses" } }),
        n1: node("Directory", { properties: { mode: "1777", content: "scratch" } }),
      },
      edit("mount", {
        "n1.properties.source": "tmpfs",
        "n1.properties.filesystem": "tmpfs",
        "n1.properties.options": "mode=777",
      }),
    ),
    packaging: { separator: "." },
  },

  "rollback-uncovers-the-data-below-a-scratch-mount": tosca(
    {
      n0: node("Process", { links: { n1: "Uses" }, policies: { Redundancy: { max: 2 } } }),
      n1: node("Directory", { properties: { mode: "0777" } }),
    },
    edit("mount", { "n1.properties": scratchMount }, { breaks: "n0" }),
    edit("mount", { "n1.properties": scratchMount }, { isRolledBack: true }),
  ),

  "purge-forgets-the-former-local-directory-of-a-shared-volume": tosca({
    n0: node("Process", { links: { n1: "Uses" } }),
    n1: node("Directory", { properties: { mode: "1777" } }),
  }, edit("property", { "n1.properties.shared_volume": true })),

  "confined-replicas-share-a-volume-on-several-hosts": {
    ...tosca({
      n1: node("Directory", { properties: { shared_volume: true }, isInOwnFolder: true }),
      n0: node("Container", {
        policies: { Redundancy: { max: 2 } },
        properties: { user_namespace: true },
        links: { n1: link("Uses", { properties: { inside: "/data/a1" } }) },
      }),
    }, { operation: "drain", node: "n0" }),
    packaging: confinedPackaging,
  },

  "replicas-create-their-shared-volume-at-once": compose({
    n0: node("Container", {
      links: { n1: link("Uses", { properties: { inside: "/data/a1" } }), n2: "Uses" },
      policies: { Redundancy: { max: 2 } },
    }),
    n1: node("Directory"),
    n2: node("Network"),
  }),

  "rollback-returns-a-replica-to-its-running-teardown": {
    ...tosca(
      {
        n0: node("Container", { links: { n2: "Dependency" } }),
        n2: node("Process", {
          policies: { Redundancy: { max: 3 }, Scattering: { mode: "strict" } },
          scripts: "all",
        }),
        n3: node("Process"),
      },
      { operation: "scale", node: "n0", replicas: 2 },
      edit("count", { "n2.policies.Redundancy": undefined }, { breaks: "n2" }),
    ),
    packaging: { namespace: "team" },
  },

  "container-with-a-user-namespace-has-a-device-at-another-path": tosca({
    n0: node("Container", {
      properties: { devices: ["/dev/null:/dev/law"], user_namespace: true },
    }),
    n1: node("Process"),
  }),
};
