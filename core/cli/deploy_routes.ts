import { command } from "./command.ts";
import { generationNames, hostNames } from "./completion/live_names.ts";
import {
  inputFlag,
  type InputFlags,
  inputsFlag,
  parseCount,
  parseLabel,
  timeoutFlag,
  waitFlag,
} from "./flags.ts";
import {
  confirmEmptyFlag,
  type DeleteFlags,
  type DeployFlags,
  dryRunFlag,
  nameAndTemplate,
  type PlanFlags,
  type PlannedFlags,
  plannedFlags,
  type RollbackFlags,
  rolloutFlags,
  serviceAliases,
  type ServiceFlags,
  serviceFlags,
  serviceName,
  serviceOutputAliases,
  serviceOutputFlags,
  templateAliases,
  templateFlags,
  type UpdateFlags,
} from "./service_flags.ts";

export const plan = command<PlanFlags, [string, string?]>({
  brief: "Show the steps of a deploy on each host, without running them",
  usage: ["NAME [TEMPLATE] [--input NAME=VALUE]..."],
  load: async () => (await import("./commands/plan.ts")).planService,
  parameters: {
    flags: {
      ...templateFlags,
      save: {
        kind: "parsed",
        parse: String,
        optional: true,
        placeholder: "FILE",
        brief: "Save the plan to a file for service deploy --plan",
      },
    },
    aliases: templateAliases,
    positional: nameAndTemplate,
  },
});

export const deploy = command<DeployFlags, [string, string?]>({
  brief: "Deploy a new service, or change an existing one",
  usage: ["NAME [TEMPLATE] [--input NAME=VALUE]..."],
  details: [
    "TEMPLATE is the name of a registered template, or a path. From a path, only the files that the",
    "template needs are uploaded: the template, its imports and its artifacts. Without TEMPLATE, the",
    "service keeps its template, and inputs that you do not set keep their values. With TEMPLATE,",
    "they get their defaults.",
    "New instances start at once. Running instances change in turn; if one fails or does not stay up,",
    "the service rolls back automatically. Options override the Update policies of the template.",
  ].join(" "),
  load: async () => (await import("./commands/deploy.ts")).deployService,
  parameters: {
    flags: {
      ...templateFlags,
      dryRun: dryRunFlag,
      plan: {
        kind: "parsed",
        parse: String,
        optional: true,
        placeholder: "FILE",
        brief: "Deploy a plan from service plan --save; fails if anything has changed since",
      },
      ...rolloutFlags,
      confirm: confirmEmptyFlag,
      wait: waitFlag,
      timeout: timeoutFlag,
    },
    aliases: templateAliases,
    positional: nameAndTemplate,
  },
});

export const update = command<UpdateFlags, [string, string?]>({
  brief: "Update a service to a newer template or other inputs, instance by instance",
  usage: ["NAME [TEMPLATE] [--input NAME=VALUE]..."],
  details: [
    "Without TEMPLATE, the service updates to the newest version of its registered template. Inputs",
    "and counts that you do not set stay the same. If an instance fails or is not ready in time, the",
    "update rolls back automatically. Options override the Update policies of the template.",
  ].join(" "),
  load: async () => (await import("./commands/deploy.ts")).updateService,
  parameters: {
    flags: {
      ...templateFlags,
      dryRun: dryRunFlag,
      ...rolloutFlags,
      confirm: confirmEmptyFlag,
      wait: waitFlag,
      timeout: timeoutFlag,
    },
    aliases: templateAliases,
    positional: nameAndTemplate,
  },
});

export const scale = command<PlannedFlags, [string, ...string[]]>({
  brief: "Set the number of instances for each node",
  usage: ["NAME NODE=COUNT..."],
  details: "The counts stay until you deploy the service from a template again.",
  load: async () => (await import("./commands/deploy.ts")).scaleService,
  parameters: {
    flags: plannedFlags,
    aliases: serviceOutputAliases,
    positional: {
      kind: "array",
      minimum: 2,
      parameter: { parse: String, placeholder: "WORD", brief: "Service, then NODE=COUNT" },
    },
  },
});

export const rollback = command<RollbackFlags, [string]>({
  brief: "Deploy an earlier request again",
  details: [
    "This creates a new generation with the template, inputs and plugins of that request. Without",
    "--to, it deploys the newest request that differs from the current one.",
  ].join(" "),
  load: async () => (await import("./commands/history.ts")).rollbackService,
  parameters: {
    flags: {
      ...serviceOutputFlags,
      to: {
        kind: "parsed",
        parse: parseCount,
        proposeCompletions: generationNames,
        optional: true,
        placeholder: "REQUEST",
        brief: "Deploy the request with this number (see service history)",
      },
      confirm: confirmEmptyFlag,
      dryRun: dryRunFlag,
      wait: waitFlag,
      timeout: timeoutFlag,
    },
    aliases: serviceOutputAliases,
    positional: serviceName,
  },
});

export const script = command<ServiceFlags & InputFlags, [string, string?]>({
  brief: "Print the first deploy of a service as a shell script",
  usage: ["NAME [TEMPLATE] [--input NAME=VALUE]..."],
  load: async () => (await import("./commands/plan.ts")).scriptService,
  parameters: {
    flags: { ...serviceFlags, input: inputFlag, inputs: inputsFlag },
    aliases: { ...serviceAliases, i: "input" },
    positional: nameAndTemplate,
  },
});

export const remove = command<DeleteFlags, [string]>({
  brief: "Delete a service, and set its data aside",
  details: [
    "The data is kept on its hosts for at least 30 days, and can be restored until then. To list it:",
    "khutulun data list",
  ].join(" "),
  load: async () => (await import("./commands/deploy.ts")).deleteService,
  parameters: {
    flags: {
      ...serviceOutputFlags,
      forget: {
        kind: "parsed",
        parse: parseLabel,
        proposeCompletions: hostNames,
        optional: true,
        variadic: true,
        placeholder: "HOST",
        brief: "Do not wait for this host, because it will not return (repeatable)",
      },
      purge: {
        kind: "boolean",
        optional: true,
        withNegated: false,
        brief: "Delete its data too, permanently",
      },
      confirm: {
        kind: "boolean",
        optional: true,
        withNegated: false,
        brief: "Delete it though other services connect to it",
      },
      dryRun: dryRunFlag,
      wait: waitFlag,
      timeout: timeoutFlag,
    },
    aliases: serviceOutputAliases,
    positional: serviceName,
  },
});
