import { command, group } from "./command.ts";
import { outputNames } from "./completion/live_names.ts";
import { deploy, plan, remove, rollback, scale, script, update } from "./deploy_routes.ts";
import type { AgentFlags, NamespaceFlags, OutputFlags, WatchFlags } from "./flags.ts";
import { exec, logs, move, restart, start, stop } from "./instance_routes.ts";
import { run, runs } from "./run_routes.ts";
import {
  type ServiceFlags,
  serviceName,
  serviceOutputAliases,
  serviceOutputFlags,
  serviceParameter,
  watchedService,
} from "./service_flags.ts";

export const serviceRoutes = group({
  brief: "Deploy and manage services",
  routes: {
    list: command<AgentFlags & NamespaceFlags & OutputFlags & WatchFlags, []>({
      brief: "List services",
      load: async () => (await import("./commands/services.ts")).listServices,
      parameters: watchedService,
    }),
    show: command<ServiceFlags & OutputFlags, [string]>({
      brief: "Show a service: instances, connections, inputs, outputs, history",
      load: async () => (await import("./commands/services.ts")).showService,
      parameters: {
        flags: serviceOutputFlags,
        aliases: serviceOutputAliases,
        positional: serviceName,
      },
    }),
    plan,
    deploy,
    update,
    scale,
    move,
    stop,
    start,
    restart,
    history: command<ServiceFlags & OutputFlags & WatchFlags, [string]>({
      brief: "List the requests for a service, oldest first",
      load: async () => (await import("./commands/history.ts")).showHistory,
      parameters: { ...watchedService, positional: serviceName },
    }),
    rollback,
    run,
    runs,
    inputs: command<ServiceFlags & OutputFlags, [string]>({
      brief: "Show the inputs of a service, and which nodes can be scaled",
      load: async () => (await import("./commands/inputs.ts")).showInputs,
      parameters: {
        flags: serviceOutputFlags,
        aliases: serviceOutputAliases,
        positional: serviceName,
      },
    }),
    output: command<ServiceFlags & OutputFlags, [string, string?]>({
      brief: "Show the outputs of a service, or the value of one",
      load: async () => (await import("./commands/services.ts")).showOutputs,
      parameters: {
        flags: serviceOutputFlags,
        aliases: serviceOutputAliases,
        positional: {
          kind: "tuple",
          parameters: [serviceParameter, {
            parse: String,
            proposeCompletions: outputNames,
            optional: true,
            placeholder: "OUTPUT",
            brief: "Print only the value of this output",
          }],
        },
      },
    }),
    logs,
    exec,
    script,
    delete: remove,
  },
});
