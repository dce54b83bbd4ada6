import { command } from "./command.ts";
import { parseLabel, rootFlag } from "./flags.ts";
import type { SeedOptions } from "./surroundings.ts";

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
    const { seedAndInstall, seedInForeground } = await import("./commands/install.ts");
    return async (it, { install, ...options }) =>
      install ? await seedAndInstall(it, options) : await seedInForeground(it, options);
  },
  parameters: {
    flags: {
      root: rootFlag,
      state: {
        kind: "parsed",
        parse: String,
        optional: true,
        placeholder: "DIR",
        brief: "State directory that all hosts share",
      },
      name: {
        kind: "parsed",
        parse: parseLabel,
        optional: true,
        placeholder: "NAME",
        brief: "Name of the cluster",
      },
      address: {
        kind: "parsed",
        parse: String,
        optional: true,
        placeholder: "ADDRESS",
        brief: "Address at which other hosts reach this host",
      },
      mode: modeFlag,
      install: {
        kind: "boolean",
        optional: true,
        withNegated: false,
        brief: "Install the agent as a systemd unit that starts at boot",
      },
    },
  },
});

export const installCommand = command<InstalledFlags & { readonly names?: boolean }, []>({
  brief: "Upgrade the installed agent to this executable; services keep running",
  load: async () => {
    const { installNames, upgradeAgent } = await import("./commands/install.ts");
    return async (it, { names, ...flags }) =>
      names === undefined ? await upgradeAgent(it, flags) : await installNames(it, flags, names);
  },
  parameters: {
    flags: {
      root: rootFlag,
      mode: modeFlag,
      names: {
        kind: "boolean",
        optional: true,
        brief: "Instead of an upgrade, have programs on this host resolve DNS names of services",
      },
    },
  },
});

export const uninstallCommand = command<InstalledFlags, []>({
  brief: "Uninstall the agent; services keep running",
  load: async () => (await import("./commands/install.ts")).uninstallAgent,
  parameters: { flags: { root: rootFlag, mode: modeFlag } },
});

export const demoCommand = command<{ readonly keep?: boolean }, []>({
  brief: "Run a demo with a cluster of one host in a temporary directory",
  load: () => Promise.resolve((it, { keep = false }) => it.demo({ keep })),
  parameters: {
    flags: {
      keep: {
        kind: "boolean",
        optional: true,
        withNegated: false,
        brief: "Keep the cluster running, and show what to try next",
      },
    },
  },
});
