/** Groups the commands and options of long help pages by task. Daily tasks come first. Other pages stay flat. */

/** A heading, with its commands or options in the order of the help. */
export interface HelpGroup {
  readonly title: string;
  readonly names: readonly string[];
  /** `--help` lists a rare group's commands in one line, to fit the screen. `--help-all` adds their summaries. */
  readonly isRare?: boolean;
}

/**
 * The groups of each long command list, by the list's command. `""` is the top level. A name of several words is a
 * shortcut to a daily subcommand.
 */
export const commandGroups: ReadonlyMap<string, readonly HelpGroup[]> = new Map([
  ["", [
    { title: "Deploy and run", names: ["service deploy", "service", "apply", "secret", "job"] },
    {
      title: "See status and find problems",
      names: [
        "cluster status",
        "service list",
        "service logs",
        "why",
        "top",
        "dashboard",
        "event",
        "doctor",
      ],
    },
    {
      title: "Maintain the cluster",
      names: ["host", "data", "certificate", "alert", "rehearse", "cluster"],
    },
    { title: "List in detail", names: ["instance", "connection"], isRare: true },
    { title: "Control access", names: ["context", "namespace", "audit"], isRare: true },
    { title: "Migrate workloads", names: ["import", "adopt", "eject"], isRare: true },
    {
      title: "Set up a cluster",
      names: ["seed", "join", "leave", "install", "uninstall", "demo"],
      isRare: true,
    },
    {
      title: "Write templates",
      names: ["template", "type", "tosca", "profile", "plugin"],
      isRare: true,
    },
    { title: "Use this program", names: ["help", "version", "completion"], isRare: true },
  ]],
  ["service", [
    {
      title: "Deploy and change",
      names: ["deploy", "plan", "update", "scale", "rollback", "delete"],
    },
    { title: "See status", names: ["list", "show", "logs", "history", "inputs", "output"] },
    { title: "Control instances", names: ["restart", "stop", "start", "move"] },
    { title: "Debug and run tasks", names: ["exec", "forward", "run", "runs", "script"] },
  ]],
]);

/** The options that nearly every command takes. Flat pages also list them last. */
export const generalOptions: HelpGroup = {
  title: "General options",
  names: ["namespace", "output", "root"],
};

/** The groups of the options that several commands share. A command shows only the options that it has. */
export const sharedOptionGroups: readonly HelpGroup[] = [
  {
    title: "Everyday options",
    names: ["input", "inputs", "envFile", "dryRun", "message", "confirm"],
  },
  { title: "Waiting and progress", names: ["wait", "timeout", "verbose"] },
  { title: "Compose files", names: ["composeFile", "profile", "secret", "ignore", "inPlace"] },
  { title: "Images and builds", names: ["rebuild", "withImages", "platform"] },
  {
    title: "Rolling update",
    names: ["hold", "continue", "parallel", "pause", "minUptime", "rollback"],
  },
  { title: "Saved plans", names: ["save", "plan"] },
  generalOptions,
];

/** The commands that group their options, each with its own options, which start the first group. */
export const ownOptions: ReadonlyMap<string, readonly string[]> = new Map([
  ["service deploy", []],
  ["service plan", []],
  ["service update", []],
  ["service scale", []],
  ["service rollback", ["to", "restoreSecrets"]],
  ["service restart", []],
  ["service delete", ["purge", "volumes", "forget"]],
  ["service script", []],
  ["rehearse", ["lose", "drain", "add", "template", "memory", "ask"]],
  ["template pack", ["to", "name", "withSecrets"]],
]);

/** Returns the option groups of a command such as `service deploy`, or an empty list if its options are not grouped. */
export function optionGroupsOf(command: string): HelpGroup[] {
  const own = ownOptions.get(command);
  if (own === undefined) return [];
  const [first, ...others] = sharedOptionGroups;
  return [{ ...first, names: [...own, ...first.names] }, ...others];
}
