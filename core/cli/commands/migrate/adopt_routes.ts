import { command } from "../../parser/command.ts";
import type { AdoptFlags } from "./adopt.ts";
import type { EjectFlags } from "./eject.ts";
import { parseLabel, switchFlag, textFlag, timeoutFlag, waitFlag } from "../../parser/flags.ts";
import {
  dryRunFlag,
  serviceFlags,
  serviceName,
  serviceOutputAliases,
  serviceOutputFlags,
} from "../../parser/service_flags.ts";

export const adoptCommand = command<AdoptFlags, [string]>({
  brief: "Take over a systemd unit or podman container of this host, without a restart",
  details: [
    "Shows what will be done, and asks. The service gets a template, which you can edit and deploy",
    "like any other. The files of the unit stay as they are. To give it back: khutulun eject NAME",
  ].join(" "),
  load: async () => (await import("./adopt.ts")).adopt,
  parameters: {
    flags: {
      ...serviceFlags,
      name: {
        kind: "parsed",
        parse: parseLabel,
        optional: true,
        placeholder: "SERVICE",
        brief: "Name the service (default: the name of the unit or container)",
      },
      to: textFlag("FILE", "Write the template to this file (default: SERVICE.yaml)"),
      yes: switchFlag("Do not ask"),
      dryRun: dryRunFlag,
      timeout: timeoutFlag,
    },
    aliases: { n: "namespace", y: "yes" },
    positional: {
      kind: "tuple",
      parameters: [{
        parse: String,
        placeholder: "UNIT",
        brief: "Unit such as nginx.service, or the name of a container",
      }],
    },
  },
});

export const ejectCommand = command<EjectFlags, [string]>({
  brief: "Take a service out of Khutulun, and leave it on its hosts as it runs",
  details: [
    "Units, files, directories and secrets stay on the hosts and work without Khutulun, also after a",
    "reboot. The answer lists what each host keeps. A host that is down lets go when it is back.",
  ].join(" "),
  load: async () => (await import("./eject.ts")).eject,
  parameters: {
    flags: {
      ...serviceOutputFlags,
      confirm: switchFlag("Eject it though other services connect to it"),
      dryRun: dryRunFlag,
      wait: waitFlag,
      timeout: timeoutFlag,
    },
    aliases: serviceOutputAliases,
    positional: serviceName,
  },
});
