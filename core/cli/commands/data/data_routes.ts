import { command, group } from "../../parser/command.ts";
import type { BackupFlags } from "./backups.ts";
import type { DataFlags, PurgeFlags } from "./data.ts";
import type { ExportFlags } from "./export.ts";
import type { RestoreDataFlags } from "./restore.ts";
import {
  copiedDirectoryNames,
  copyNames,
  dataServiceNames,
  hostNames,
  usedDirectoryNames,
} from "../../completion/live_names.ts";
import {
  namespaceFlag,
  outputFlag,
  parseDurationText,
  rootFlag,
  switchFlag,
  textFlag,
  timeoutFlag,
  waitFlag,
  watchFlag,
  type WatchFlags,
} from "../../parser/flags.ts";

const flags = { root: rootFlag, namespace: namespaceFlag, output: outputFlag } as const;
const aliases = { n: "namespace", o: "output" } as const;
const copyFlag = {
  kind: "parsed",
  parse: String,
  proposeCompletions: copyNames,
  optional: true,
  placeholder: "COPY",
  brief: "Use only this copy (see data list -o wide)",
} as const;
const serviceParameter = {
  parse: String,
  proposeCompletions: dataServiceNames,
  placeholder: "SERVICE",
  brief: "Service, as NAME or NAMESPACE/NAME",
} as const;
const directoryParameter = {
  parse: String,
  proposeCompletions: copiedDirectoryNames,
  optional: true,
  placeholder: "DIRECTORY",
  brief: "Directory, as data-0 (default: all directories of the service)",
} as const;

const restore = command<RestoreDataFlags, [string, string?]>({
  brief: "Restore data that was set aside, or data from a backup",
  details: [
    "Instances that use the data stop, and start again on the host that has it. The current data is set",
    "aside, so that you can undo a restore with another one.",
    "If the host with the data will not return, --empty --to HOST starts without data on another host.",
    "If the old host does return, its data is set aside there.",
    "--backup restores a backup made by a Backup policy, even to another host. Use it if a host is lost.",
    "--from takes a folder or a tar file on the host that the data is restored to. If a backup cannot",
    "be read completely, nothing changes.",
  ].join(" "),
  load: async () => (await import("./restore.ts")).restoreData,
  parameters: {
    flags: {
      ...flags,
      copy: copyFlag,
      backup: textFlag("NAME", "Restore this backup of a policy, or latest; needs --confirm"),
      policy: textFlag("POLICY", "With --backup: read from this policy (default: the first)"),
      trial: switchFlag(
        "Test the backup: restore it to a separate directory and check it, without affecting the service",
      ),
      from: textFlag("BACKUP", "Folder or tar file to restore; needs DIRECTORY and --confirm"),
      empty: switchFlag("Start without data; needs DIRECTORY and --confirm"),
      accept: switchFlag("Keep the current data, and end the notice that it may be old"),
      to: {
        kind: "parsed",
        parse: String,
        proposeCompletions: hostNames,
        optional: true,
        placeholder: "HOST",
        brief: "With --empty, --backup or --from: restore to this host",
      },
      confirm: switchFlag("Confirm that the current data is replaced"),
      wait: waitFlag,
      timeout: timeoutFlag,
    },
    aliases,
    positional: { kind: "tuple", parameters: [serviceParameter, directoryParameter] },
  },
});

const exportCommand = command<ExportFlags, [string, string]>({
  brief: "Export a directory of a service as a tar file",
  usage: ["SERVICE DIRECTORY --to FILE"],
  details: [
    "Instances that use the directory stop until it is read, and start again afterwards, even if the",
    "export fails. With --running, nothing stops, but the files may be inconsistent: a database may",
    "not start from them.",
  ].join(" "),
  load: async () => (await import("./export.ts")).exportData,
  parameters: {
    flags: {
      root: rootFlag,
      namespace: namespaceFlag,
      to: {
        kind: "parsed",
        parse: String,
        placeholder: "FILE",
        brief: "Write to this file, as backup.tar; - for standard output",
      },
      running: switchFlag("Export without stopping instances"),
    },
    aliases: { n: "namespace" },
    positional: {
      kind: "tuple",
      parameters: [
        serviceParameter,
        {
          parse: String,
          proposeCompletions: usedDirectoryNames,
          placeholder: "DIRECTORY",
          brief: "Directory, as data-0",
        },
      ],
    },
  },
});

const backup = command<BackupFlags, [string, string?]>({
  brief: "Back up the data of a service now, according to its Backup policies",
  details:
    "Programs that use the data may be stopped during the backup. For the policy: khutulun type show Backup",
  load: async () => (await import("./backups.ts")).createDataBackup,
  parameters: {
    flags: {
      ...flags,
      policy: textFlag("POLICY", "Use only this policy"),
      newRepository: switchFlag(
        "Back up even if the earlier backups are missing from the repository",
      ),
    },
    aliases,
    positional: {
      kind: "tuple",
      parameters: [
        serviceParameter,
        { ...directoryParameter, proposeCompletions: usedDirectoryNames },
      ],
    },
  },
});

const listParameters = {
  flags: { ...flags, watch: watchFlag },
  aliases: { ...aliases, w: "watch" },
  positional: {
    kind: "tuple",
    parameters: [{ ...serviceParameter, optional: true, brief: "Show only this service" }],
  },
} as const;

const purge = command<PurgeFlags, [string?, string?]>({
  brief: "Delete data that was set aside, permanently",
  usage: ["[SERVICE [DIRECTORY]] [--confirm]"],
  details: [
    "Without --confirm, the data is only listed. Give a service, a copy or an age; if you give several,",
    "all must match. Data in use is never deleted.",
  ].join(" "),
  load: async () => (await import("./data.ts")).purgeData,
  parameters: {
    flags: {
      ...flags,
      copy: copyFlag,
      olderThan: {
        kind: "parsed",
        parse: parseDurationText,
        optional: true,
        placeholder: "DURATION",
        brief:
          "Delete only data that was set aside at least this long ago, as 7d (the agent counts ages in whole hours)",
      },
      volumes: switchFlag("Also delete the kept volumes of the service, and then its passwords"),
      confirm: switchFlag("Delete the data instead of listing it"),
    },
    aliases,
    positional: {
      kind: "tuple",
      parameters: [{ ...serviceParameter, optional: true }, directoryParameter],
    },
  },
});

export const dataRoutes = group({
  brief: "Back up, restore and purge the data of services",
  routes: {
    list: command<DataFlags & WatchFlags, [string?]>({
      brief: "List the data of services with its host, state and path",
      load: async () => (await import("./data.ts")).listData,
      parameters: listParameters,
    }),
    backup,
    backups: command<DataFlags & WatchFlags, [string?]>({
      brief: "List backups with their age, and when the next is due",
      load: async () => (await import("./backups.ts")).listBackups,
      parameters: listParameters,
    }),
    export: exportCommand,
    restore,
    purge,
  },
});
