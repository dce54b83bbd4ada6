import { adoptCommand, ejectCommand } from "./adopt_routes.ts";
import { alertRoutes } from "./alert_routes.ts";
import { applyCommand } from "./apply_routes.ts";
import { command, group } from "./command.ts";
import {
  type AgentFlags,
  namespaceFlag,
  type NamespaceFlags,
  outputFlag,
  type OutputFlags,
  rootFlag,
  timeoutFlag,
  waitFlag,
  watchFlag,
  type WatchFlags,
} from "./flags.ts";
import { completionRoutes } from "./completion_routes.ts";
import { dashboardCommand } from "./dashboard_routes.ts";
import { dataRoutes } from "./data_routes.ts";
import { serviceNames, subjectNames } from "./completion/live_names.ts";
import { eventRoutes } from "./event_routes.ts";
import { demoCommand, installCommand, seedCommand, uninstallCommand } from "./agent_routes.ts";
import { hostRoutes } from "./host_routes.ts";
import { importCommand } from "./import_routes.ts";
import { jobRoutes } from "./job_routes.ts";
import { packageRoutes } from "./package_routes.ts";
import type { VersionFlags } from "./commands/help.ts";
import { rehearseCommand } from "./rehearse_routes.ts";
import {
  type ChangeFlags,
  serviceOutputAliases,
  serviceOutputFlags,
  serviceParameter,
} from "./service_flags.ts";
import { serviceRoutes } from "./service_routes.ts";
import {
  auditCommand,
  authorityRoutes,
  contextRoutes,
  joinCommand,
  keyRoutes,
  leaveCommand,
  secretRoutes,
  tokenRoutes,
} from "./trust_routes.ts";
import { typeRoutes } from "./type_routes.ts";
import { restoreStateCommand, stateBackupRoutes } from "./state_backup_routes.ts";
import { toscaRoutes } from "./tosca_routes.ts";

const listFlags = {
  flags: { root: rootFlag, output: outputFlag },
  aliases: { o: "output" },
} as const;
const watchedFlags = {
  flags: { ...listFlags.flags, watch: watchFlag },
  aliases: { ...listFlags.aliases, w: "watch" },
} as const;
const watchedFlagsInNamespace = {
  flags: { ...watchedFlags.flags, namespace: namespaceFlag },
  aliases: { ...watchedFlags.aliases, n: "namespace" },
} as const;

type ListFlags = AgentFlags & OutputFlags;
type WatchedFlags = ListFlags & WatchFlags;

const instanceList = command<WatchedFlags & NamespaceFlags, [string?]>({
  brief: "List instances with their host and phase",
  load: async () => (await import("./commands/inventory.ts")).listInstances,
  parameters: { ...watchedFlagsInNamespace, positional: optionalService() },
});

const connectionList = command<WatchedFlags & NamespaceFlags, [string?]>({
  brief: "List connections between instances",
  load: async () => (await import("./commands/inventory.ts")).listConnections,
  parameters: { ...watchedFlagsInNamespace, positional: optionalService() },
});

const certificateRenew = command<ChangeFlags, [string, string?]>({
  brief: "Replace certificates and their keys now, or retry a failed order",
  load: async () => (await import("./commands/certificates.ts")).renewCertificates,
  parameters: {
    flags: { ...serviceOutputFlags, wait: waitFlag, timeout: timeoutFlag },
    aliases: serviceOutputAliases,
    positional: {
      kind: "tuple",
      parameters: [serviceParameter, {
        parse: String,
        optional: true,
        placeholder: "NODE",
        brief: "Certificate node (default: all of the service)",
      }],
    },
  },
});

const why = command<AgentFlags & NamespaceFlags & OutputFlags, [string]>({
  brief: "Explain the phase of a service, instance or connection, and how to fix problems",
  load: async () => (await import("./commands/why.ts")).why,
  parameters: {
    flags: { ...listFlags.flags, namespace: namespaceFlag },
    aliases: { ...listFlags.aliases, n: "namespace" },
    positional: {
      kind: "tuple",
      parameters: [{
        parse: String,
        proposeCompletions: subjectNames,
        placeholder: "NAME",
        brief: "Service, instance or connection",
      }],
    },
  },
});

/** The root of the command tree. */
export const routes = group({
  brief: "Run services on clusters of machines, as a good sysadmin would have done by hand",
  details:
    "For help with a command: khutulun COMMAND --help. For a remote cluster: --context NAME, " +
    "see khutulun context --help",
  routes: {
    seed: seedCommand,
    join: joinCommand,
    leave: leaveCommand,
    install: installCommand,
    uninstall: uninstallCommand,
    demo: demoCommand,
    dashboard: dashboardCommand,
    top: command<AgentFlags, []>({
      brief: "Show hosts, problems and services in this terminal, until q or Ctrl-C",
      details:
        "j and k or the arrows choose a row, Enter explains it, and / filters by name, phase or host.",
      load: async () => (await import("./commands/top.ts")).top,
      parameters: { flags: { root: rootFlag } },
    }),
    service: serviceRoutes,
    apply: applyCommand,
    instance: group({
      brief: "List instances: the running copies of nodes",
      routes: { list: instanceList },
    }),
    connection: group({
      brief: "List connections between instances",
      routes: { list: connectionList },
    }),
    job: jobRoutes,
    data: dataRoutes,
    certificate: group({
      brief: "Show and renew the TLS certificates of services",
      details: "To give a program one: khutulun type show Certificate",
      routes: {
        list: command<WatchedFlags & NamespaceFlags, [string?]>({
          brief: "List certificates with their names, end and next renewal",
          load: async () => (await import("./commands/certificates.ts")).listCertificates,
          parameters: { ...watchedFlagsInNamespace, positional: optionalService() },
        }),
        renew: certificateRenew,
        authority: command<AgentFlags, []>({
          brief: "Print the certificate of the cluster's own authority, for clients to trust",
          load: async () => (await import("./commands/certificates.ts")).printAuthority,
          parameters: { flags: { root: rootFlag } },
        }),
      },
    }),
    cluster: group({
      brief: "Manage the cluster as a whole",
      routes: {
        status: command<ListFlags, []>({
          brief: "Show hosts, services and problems of the cluster",
          load: async () => (await import("./commands/cluster_status.ts")).showCluster,
          parameters: listFlags,
        }),
        backup: stateBackupRoutes,
        restore: restoreStateCommand,
        token: tokenRoutes,
        key: keyRoutes,
        authority: authorityRoutes,
      },
    }),
    context: contextRoutes,
    secret: secretRoutes,
    audit: auditCommand,
    host: hostRoutes,
    namespace: group({
      brief: "List namespaces of services and packages",
      routes: {
        list: command<WatchedFlags, []>({
          brief: "List namespaces",
          load: async () => (await import("./commands/inventory.ts")).listNamespaces,
          parameters: watchedFlags,
        }),
      },
    }),
    rehearse: rehearseCommand,
    event: eventRoutes,
    alert: alertRoutes,
    why,
    doctor: command<ListFlags, []>({
      brief: "Check this host and the state directory",
      load: async () => (await import("./commands/doctor.ts")).doctor,
      parameters: listFlags,
    }),
    template: packageRoutes("template"),
    profile: packageRoutes("profile"),
    plugin: packageRoutes("plugin"),
    type: typeRoutes,
    tosca: toscaRoutes,
    import: importCommand,
    adopt: adoptCommand,
    eject: ejectCommand,
    version: command<VersionFlags, []>({
      brief: "Print the version",
      load: async () => (await import("./commands/help.ts")).printVersion,
      parameters: {
        flags: {
          output: outputFlag,
          licences: {
            kind: "boolean",
            optional: true,
            withNegated: false,
            brief: "Print the licences of the program and of all that it contains instead",
          },
        },
        aliases: { o: "output" },
      },
    }),
    completion: completionRoutes,
    help: group({
      brief: "Show more help",
      routes: {
        exitCodes: command<Record<never, never>, []>({
          brief: "Explain the exit codes",
          load: async () => (await import("./commands/help.ts")).helpExitCodes,
          parameters: {},
        }),
      },
    }),
  },
});

function optionalService() {
  return {
    kind: "tuple",
    parameters: [{
      parse: String,
      proposeCompletions: serviceNames,
      optional: true,
      placeholder: "SERVICE",
      brief: "Show only this service",
    }],
  } as const;
}
