import { command } from "../../parser/command.ts";
import type { JoinFlags } from "./join.ts";
import { argument, parseLabel, rootFlag, switchFlag, textFlag } from "../../parser/flags.ts";
import type { SeedOptions } from "../../environment.ts";
import type { AgentFlags } from "../../client/with_agent.ts";

const modeFlag = {
  kind: "enum",
  values: ["system", "user"],
  optional: true,
  placeholder: "MODE",
  brief: "Use this systemd manager (default: system for root, user for others)",
} as const;

/** Options that select the installed agent. */
type InstalledFlags = Pick<SeedOptions, "root" | "mode">;

type SeedFlags = SeedOptions & { readonly install?: boolean };

export const seedCommand = command<SeedFlags, []>({
  brief: "Run the agent of this host, and create a cluster if the host has none",
  load: async () => {
    const { seedAndInstall, seedInForeground } = await import("./install.ts");
    return async (env, { install, ...options }) =>
      install ? await seedAndInstall(env, options) : await seedInForeground(env, options);
  },
  parameters: {
    flags: {
      root: rootFlag,
      state: textFlag("DIR", "State directory that all hosts share"),
      name: {
        kind: "parsed",
        parse: parseLabel,
        optional: true,
        placeholder: "NAME",
        brief: "Name of the cluster",
      },
      address: textFlag("ADDRESS", "Address at which other hosts reach this host"),
      mode: modeFlag,
      install: switchFlag("Install the agent as a systemd unit that starts at boot"),
    },
  },
});

export const installCommand = command<InstalledFlags & { readonly names?: boolean }, []>({
  brief: "Upgrade the installed agent to this executable; services keep running",
  load: async () => {
    const { installNames, upgradeAgent } = await import("./install.ts");
    return async (env, { names, ...flags }) =>
      names === undefined ? await upgradeAgent(env, flags) : await installNames(env, flags, names);
  },
  parameters: {
    flags: {
      root: rootFlag,
      mode: modeFlag,
      names: {
        kind: "boolean",
        optional: true,
        brief:
          "Enable or disable DNS resolution of service names on this host, instead of upgrading",
      },
    },
  },
});

export const uninstallCommand = command<InstalledFlags, []>({
  brief: "Uninstall the agent; services keep running",
  load: async () => (await import("./install.ts")).uninstallAgent,
  parameters: { flags: { root: rootFlag, mode: modeFlag } },
});

export const demoCommand = command<{ readonly keep?: boolean }, []>({
  brief: "Run a demo with a cluster of one host in a temporary directory",
  load: () => Promise.resolve((env, { keep = false }) => env.demo({ keep })),
  parameters: {
    flags: {
      keep: switchFlag("Keep the cluster running, and show what to try next"),
    },
  },
});

export const joinCommand = command<JoinFlags, [string]>({
  brief: "Join a cluster, and run the agent of this host",
  details: [
    "Create the token on a host of the cluster: khutulun cluster token create. Both hosts must see the",
    "same state directory. To read the token from a file: khutulun join @FILE",
  ].join(" "),
  load: async () => (await import("./join.ts")).join,
  parameters: {
    flags: {
      root: rootFlag,
      state: textFlag("DIR", "State directory that all hosts share, as mounted on this host"),
      address: textFlag("ADDRESS", "Address at which other hosts reach this host"),
      mode: modeFlag,
      install: {
        kind: "boolean",
        optional: true,
        brief:
          "Install the agent as a systemd unit that starts at boot (default if systemd is available)",
      },
    },
    positional: argument("TOKEN", "Token from khutulun cluster token create"),
  },
});

export const leaveCommand = command<AgentFlags, []>({
  brief: "Leave the cluster; the host must have no instances",
  load: async () => (await import("./join.ts")).leave,
  parameters: { flags: { root: rootFlag } },
});
