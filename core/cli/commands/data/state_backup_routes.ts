import { command, group } from "../../parser/command.ts";
import type { MoveStateFlags } from "./move_state.ts";
import type { RestoreStateFlags } from "./restore_state.ts";
import type { ScheduleFlags } from "./state_backups.ts";
import {
  argument,
  outputFlag,
  type OutputFlags,
  rootFlag,
  textFlag,
  timeoutFlag,
  waitFlag,
} from "../../parser/flags.ts";
import type { AgentFlags } from "../../client/with_agent.ts";

const keepMax = 10_000;

const listed = { flags: { root: rootFlag, output: outputFlag }, aliases: { o: "output" } } as const;

const directory = argument(
  "DIR",
  "Directory for the backups, on the host whose agent runs the command",
);

export const stateBackupRoutes = group({
  brief: "Back up the shared state",
  routes: {
    create: command<AgentFlags & OutputFlags, [string]>({
      brief: "Back up the shared state now",
      load: async () => (await import("./state_backups.ts")).createBackup,
      parameters: { ...listed, positional: directory },
    }),
    schedule: command<ScheduleFlags, [string]>({
      brief: "Back up the shared state now and on a schedule",
      details: "Each host has its own schedule, and this command replaces the schedule of the " +
        "host whose agent runs it. A backup that fails raises an alert.",
      load: async () => (await import("./state_backups.ts")).scheduleBackups,
      parameters: {
        ...listed,
        flags: {
          ...listed.flags,
          at: textFlag("CALENDAR", "Back up at these times, as in systemd (default: hourly)"),
          keep: { ...textFlag("N", "Keep the newest N backups (default: 48)"), parse: parseKeep },
        },
        positional: directory,
      },
    }),
    list: command<AgentFlags & OutputFlags, []>({
      brief: "List the schedules, with their last backups",
      load: async () => (await import("./state_backups.ts")).listSchedules,
      parameters: listed,
    }),
    unschedule: command<AgentFlags, [string]>({
      brief: "Remove the schedule of a host, and keep its backups",
      load: async () => (await import("./state_backups.ts")).unscheduleBackups,
      parameters: { flags: { root: rootFlag }, positional: argument("HOST", "Name of the host") },
    }),
  },
});

export const restoreStateCommand = command<RestoreStateFlags, [string?]>({
  brief: "Restore the shared state to an empty directory",
  details:
    "Run this command on one host. Without FILE, it takes the host's newest automatic backup, " +
    "refuses if any host still uses the state, and switches this host's agent to the directory. " +
    "Services keep running, and each host adds its changes since the backup.",
  load: async () => (await import("./restore_state.ts")).restoreState,
  parameters: {
    flags: {
      root: rootFlag,
      state: textFlag("DIR", "Restore to this directory (default: this host's state directory)"),
      wait: { ...waitFlag, brief: "Without FILE, wait for the services and report their problems" },
      timeout: timeoutFlag,
    },
    positional: {
      kind: "tuple",
      parameters: [{
        parse: String,
        optional: true,
        placeholder: "FILE",
        brief: "Backup of the state, on this machine",
      }],
    },
  },
});

export const moveStateCommand = command<MoveStateFlags, [string]>({
  brief: "Move the shared state to another directory",
  details:
    "Every host must be up, and see the same empty directory at that path. Services keep running. " +
    "The old directory is retired, but not deleted.",
  load: async () => (await import("./move_state.ts")).moveState,
  parameters: {
    flags: { root: rootFlag, timeout: { ...timeoutFlag, default: "1d" } },
    positional: argument("DIR", "New directory of the state"),
  },
});

function parseKeep(text: string): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= keepMax) return Number(text);
  throw new SyntaxError(`"${text}" is not a number from 1 to ${keepMax}`);
}
