import { confinementCommands } from "../security/namespace_routes.ts";
import { command, group } from "../../parser/command.ts";
import { subjectNames } from "../../completion/live_names.ts";
import {
  namespaceFlag,
  type NamespaceFlags,
  outputFlag,
  type OutputFlags,
  type QueryFlags,
  rootFlag,
  watchFlag,
  type WatchFlags,
} from "../../parser/flags.ts";
import {
  optionalService,
  serviceAliases,
  type ServiceFlags,
  serviceFlags,
  serviceParameter,
  watchedService,
} from "../../parser/service_flags.ts";
import type { AgentFlags } from "../../client/with_agent.ts";

const listFlags = {
  flags: { root: rootFlag, output: outputFlag },
  aliases: { o: "output" },
} as const;

const watchedFlags = {
  flags: { ...listFlags.flags, watch: watchFlag },
  aliases: { ...listFlags.aliases, w: "watch" },
} as const;

type WatchedFlags = QueryFlags & WatchFlags;

const instanceList = command<WatchedFlags & NamespaceFlags, [string?]>({
  brief: "List instances with their host and phase",
  load: async () => (await import("./inventory.ts")).listInstances,
  parameters: { ...watchedService, positional: optionalService },
});

export const instanceRoutes = group({
  brief: "List instances: the running replicas of nodes",
  routes: { list: instanceList },
});

const connectionList = command<WatchedFlags & NamespaceFlags, [string?]>({
  brief: "List connections between instances",
  load: async () => (await import("./inventory.ts")).listConnections,
  parameters: { ...watchedService, positional: optionalService },
});

export const connectionRoutes = group({
  brief: "List connections between instances",
  routes: { list: connectionList },
});

export const namespaceRoutes = group({
  brief: "List and confine namespaces of services and packages",
  routes: {
    list: command<WatchedFlags, []>({
      brief: "List namespaces",
      load: async () => (await import("./inventory.ts")).listNamespaces,
      parameters: watchedFlags,
    }),
    ...confinementCommands,
  },
});

export const clusterStatusCommand = command<QueryFlags, []>({
  brief: "Show hosts, services and problems of the cluster",
  load: async () => (await import("./cluster_status.ts")).showCluster,
  parameters: listFlags,
});

export const whyCommand = command<AgentFlags & NamespaceFlags & OutputFlags, [string]>({
  brief: "Explain the phase of a service, instance or connection, and how to fix problems",
  load: async () => (await import("./why.ts")).why,
  parameters: {
    flags: { ...listFlags.flags, namespace: namespaceFlag },
    aliases: { ...listFlags.aliases, n: "namespace" },
    positional: {
      kind: "tuple",
      parameters: [{
        parse: String,
        proposeCompletions: subjectNames,
        placeholder: "NAME",
        brief: "Service, instance (web-0 or shop/web-0) or connection",
      }],
    },
  },
});

export const doctorCommand = command<QueryFlags & { readonly report?: string }, []>({
  brief: "Check this host and the state directory",
  details: "Also checks for files that were edited by hand. Exits with 1 if a check fails. " +
    "--report writes versions, checks, recent events and this host's agent log, without secrets, input values or the output of " +
    "workloads. It also works if the agent is down, and exits with 0 if the file was written.",
  load: async () => (await import("./doctor.ts")).doctor,
  parameters: {
    ...listFlags,
    flags: {
      ...listFlags.flags,
      report: {
        kind: "parsed",
        parse: String,
        optional: true,
        placeholder: "FILE",
        brief: "Write a bug report to this file, or with - to standard output",
      },
    },
  },
});

export const topCommand = command<ServiceFlags, [string?]>({
  brief: "Show hosts, problems and services in this terminal, until q or Ctrl-C",
  details:
    "j and k or the arrow keys select a row, Enter explains it, and / filters by name, phase or host. " +
    "With NAME, prints the CPU, memory, restarts and volume sizes of that service's instances once.",
  load: async () => (await import("../top/top.ts")).top,
  parameters: {
    flags: {
      ...serviceFlags,
      namespace: { ...serviceFlags.namespace, brief: "Namespace of NAME" },
    },
    aliases: serviceAliases,
    positional: { kind: "tuple", parameters: [{ ...serviceParameter, optional: true }] },
  },
});
