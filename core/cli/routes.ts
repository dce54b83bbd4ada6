import { type Application, type ApplicationText, buildApplication, text_en } from "@stricli/core";
import {
  type CliContext,
  command,
  type CommandGroup,
  group,
  type RoutingTarget,
} from "./parser/command.ts";
import type { VersionFlags } from "./commands/about.ts";
import { outputFlag, switchFlag } from "./parser/flags.ts";
import { helpFlags } from "./parser/help_flags.ts";

const adopt = () => import("./commands/migrate/adopt_routes.ts");
const agent = () => import("./commands/agent/agent_routes.ts");
const packages = () => import("./commands/packages/package_routes.ts");
const security = () => import("./commands/security/security_routes.ts");
const status = () => import("./commands/status/status_routes.ts");

/** The top-level commands; `help/groups.ts` orders them for the help. Loading all declarations would slow down every command. */
const topics: Readonly<Record<string, () => RoutingTarget | Promise<RoutingTarget>>> = {
  seed: async () => (await agent()).seedCommand,
  join: async () => (await agent()).joinCommand,
  leave: async () => (await agent()).leaveCommand,
  install: async () => (await agent()).installCommand,
  uninstall: async () => (await agent()).uninstallCommand,
  demo: async () => (await agent()).demoCommand,
  dashboard: async () => (await import("./commands/status/dashboard_routes.ts")).dashboardCommand,
  top: async () => (await status()).topCommand,
  service: async () => (await import("./commands/service/service_routes.ts")).serviceRoutes,
  apply: async () => (await import("./commands/apply/apply_routes.ts")).applyCommand,
  instance: async () => (await status()).instanceRoutes,
  connection: async () => (await status()).connectionRoutes,
  job: async () => (await import("./commands/service/job_routes.ts")).jobRoutes,
  data: async () => (await import("./commands/data/data_routes.ts")).dataRoutes,
  certificate: async () => (await security()).certificateRoutes,
  cluster: clusterRoutes,
  context: async () => (await security()).contextRoutes,
  secret: async () => (await security()).secretRoutes,
  audit: async () => (await security()).auditCommand,
  host: async () => (await import("./commands/hosts/host_routes.ts")).hostRoutes,
  namespace: async () => (await status()).namespaceRoutes,
  rehearse: async () => (await import("./commands/hosts/rehearse_routes.ts")).rehearseCommand,
  event: async () => (await import("./commands/status/event_routes.ts")).eventRoutes,
  alert: async () => (await import("./commands/status/alert_routes.ts")).alertRoutes,
  why: async () => (await status()).whyCommand,
  doctor: async () => (await status()).doctorCommand,
  template: async () => (await packages()).packageRoutes("template"),
  profile: async () => (await packages()).packageRoutes("profile"),
  plugin: async () => (await packages()).packageRoutes("plugin"),
  type: async () => (await import("./commands/packages/type_routes.ts")).typeRoutes,
  tosca: async () => (await import("./commands/tosca/tosca_routes.ts")).toscaRoutes,
  import: async () => (await import("./commands/migrate/import_routes.ts")).importCommand,
  adopt: async () => (await adopt()).adoptCommand,
  eject: async () => (await adopt()).ejectCommand,
  version: versionCommand,
};

const about = {
  brief: "Run services on clusters of machines, as a good sysadmin would have done by hand",
  details: "For help with a command: khutulun COMMAND --help. For the cause and fix of an error: " +
    "khutulun help CODE. For a remote cluster: --context NAME, see khutulun context --help",
};

/**
 * Returns the root of the command tree. If `firstWord` names a top-level command other than `help` or `completion`, the tree has
 * only that command.
 */
export async function loadRoutes(firstWord = ""): Promise<CommandGroup> {
  if (Object.hasOwn(topics, firstWord)) {
    return group({ ...about, routes: { [firstWord]: await topics[firstWord]() } });
  }
  const [{ completionRoutes }, { helpCommand }, ...loaded] = await Promise.all([
    import("./completion/completion_routes.ts"),
    import("./help/help_routes.ts"),
    ...Object.entries(topics).map(async ([name, load]) => [name, await load()] as const),
  ]);
  const root: CommandGroup = group({
    ...about,
    routes: {
      ...Object.fromEntries(loaded),
      completion: completionRoutes(() => buildKhutulun(root)),
      help: helpCommand(() => root),
    },
  });
  return root;
}

/** Builds the argument parser for a command tree. `text` replaces the parser's built-in messages. */
export function buildKhutulun(root: CommandGroup, text?: ApplicationText): Application<CliContext> {
  return buildApplication<CliContext>(root, {
    name: "khutulun",
    scanner: { caseStyle: "allow-kebab-for-camel", allowArgumentEscapeSequence: true },
    documentation: { onlyRequiredInUsageLine: true, disableAnsiColor: true },
    ...(text && { localization: { text } }),
  }, helpFlags(text ?? text_en));
}

async function clusterRoutes(): Promise<RoutingTarget> {
  const [{ clusterStatusCommand }, { authorityRoutes, keyRoutes, tokenRoutes }, backups] =
    await Promise.all([status(), security(), import("./commands/data/state_backup_routes.ts")]);
  return group({
    brief: "Show the cluster; back up and restore its state",
    routes: {
      status: clusterStatusCommand,
      backup: backups.stateBackupRoutes,
      restore: backups.restoreStateCommand,
      "move-state": backups.moveStateCommand,
      token: tokenRoutes,
      key: keyRoutes,
      authority: authorityRoutes,
    },
  });
}

function versionCommand(): RoutingTarget {
  return command<VersionFlags, []>({
    brief: "Print the version",
    load: async () => (await import("./commands/about.ts")).printVersion,
    parameters: {
      flags: {
        output: outputFlag,
        licences: switchFlag("Print the licences of the program and its bundled software instead"),
      },
      aliases: { o: "output" },
    },
  });
}
