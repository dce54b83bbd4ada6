import { command, group } from "../../parser/command.ts";
import type { DrainFlags, HostChangeFlags, HostFlags, LostFlags } from "./hosts.ts";
import type { RebootFlags } from "./reboot.ts";
import { hostNames } from "../../completion/live_names.ts";
import {
  outputFlag,
  rootFlag,
  switchFlag,
  textFlag,
  timeoutFlag,
  waitFlag,
  watchFlag,
  type WatchFlags,
} from "../../parser/flags.ts";
import { dryRunFlag } from "../../parser/service_flags.ts";

const flags = { root: rootFlag, output: outputFlag } as const;
const changeFlags = { ...flags, dryRun: dryRunFlag } as const;
const aliases = { o: "output" } as const;
const hostParameter = {
  parse: String,
  proposeCompletions: hostNames,
  placeholder: "HOST",
  brief: "Name of the host",
} as const;
const host = { kind: "tuple", parameters: [hostParameter] } as const;

const label = command<HostChangeFlags, [string, ...string[]]>({
  brief: "Label a host, so that policies can select it",
  usage: ["HOST LABEL=VALUE...", "HOST LABEL-..."],
  details: "LABEL- removes a label. Instances stay on their hosts until they are next placed.",
  load: async () => (await import("./hosts.ts")).labelHost,
  parameters: {
    flags: changeFlags,
    aliases,
    positional: {
      kind: "array",
      minimum: 2,
      parameter: { parse: String, placeholder: "WORD", brief: "Host, then LABEL=VALUE or LABEL-" },
    },
  },
});

const drain = command<DrainFlags, [string]>({
  brief: "Move all instances off a host, and accept no new ones",
  details: [
    "Each instance keeps running until its replacement is ready. Instances that fit on no other host",
    "stay; the agent retries them as long as the host is drained. Instances with data stay, unless you",
    "give --with-data. To undo a drain: khutulun host uncordon HOST",
  ].join(" "),
  load: async () => (await import("./hosts.ts")).drainHost,
  parameters: {
    flags: {
      ...flags,
      withData: switchFlag("Move instances with data too, and copy their data"),
      leaveData: switchFlag("Leave instances with data on the host"),
      dryRun: dryRunFlag,
      wait: waitFlag,
      timeout: timeoutFlag,
    },
    aliases,
    positional: host,
  },
});

const lost = command<LostFlags, [string]>({
  brief: "Mark a host as lost, and replace its instances at once",
  usage: ["HOST --confirm"],
  details: "Fails while the agent of the host is alive.",
  load: async () => (await import("./hosts.ts")).loseHost,
  parameters: {
    flags: {
      ...flags,
      confirm: switchFlag("Confirm that nothing runs on the host any more"),
    },
    aliases,
    positional: host,
  },
});

const reboot = command<RebootFlags, string[]>({
  brief: "Reboot hosts one at a time, and stop if a host does not recover",
  details: [
    "Previews each drain and asks for confirmation. Then each host is drained, runs the command, reboots, and accepts",
    "instances again; the next host starts when all services are healthy. Instances that fit on no other host stay, and",
    "are down during the reboot; so are instances with data, unless you give --with-data. The agents run the",
    "reboots, so Ctrl-C does not stop them.",
  ].join(" "),
  load: async () => (await import("./reboot.ts")).reboot,
  parameters: {
    flags: {
      ...changeFlags,
      needed: switchFlag("Reboot only hosts with updates that require a reboot"),
      run: textFlag("COMMAND", "First run this shell command on each host, such as an upgrade"),
      withData: switchFlag("Move instances with data too, and copy their data"),
      yes: switchFlag("Do not ask for confirmation"),
      status: switchFlag("Follow the current rolling reboot, or show the last one"),
      cancel: switchFlag("Cancel the rolling reboot, and undo its current drain"),
      wait: waitFlag,
      timeout: {
        ...timeoutFlag,
        default: "20m",
        brief: "Stop the rolling reboot if a drain, command, reboot or recovery takes longer",
      },
    },
    aliases: { ...aliases, y: "yes" },
    positional: {
      kind: "array",
      parameter: { ...hostParameter, brief: "Hosts, in reboot order (default: all)" },
    },
  },
});

export const hostRoutes = group({
  brief: "Manage the hosts of the cluster",
  routes: {
    list: command<HostFlags & WatchFlags, []>({
      brief: "List hosts",
      load: async () => (await import("../status/inventory.ts")).listHosts,
      parameters: {
        flags: { ...flags, watch: watchFlag },
        aliases: { ...aliases, w: "watch" },
      },
    }),
    show: command<HostFlags, [string]>({
      brief: "Show a host and its instances",
      load: async () => (await import("./hosts.ts")).showHost,
      parameters: { flags, aliases, positional: host },
    }),
    label,
    cordon: command<HostChangeFlags, [string]>({
      brief: "Accept no new instances on a host; running ones stay",
      load: async () => (await import("./hosts.ts")).cordonHost,
      parameters: { flags: changeFlags, aliases, positional: host },
    }),
    uncordon: command<HostChangeFlags, [string]>({
      brief: "Accept new instances on a host again",
      load: async () => (await import("./hosts.ts")).uncordonHost,
      parameters: { flags: changeFlags, aliases, positional: host },
    }),
    drain,
    reboot,
    remove: command<LostFlags, [string]>({
      brief: "Remove an empty host whose agent has stopped",
      load: async () => (await import("./hosts.ts")).removeHost,
      parameters: {
        flags: { ...flags, confirm: switchFlag("Give up the data that is kept on the host") },
        aliases,
        positional: host,
      },
    }),
    lost,
  },
});
