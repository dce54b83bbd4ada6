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
    "Shows a plan and asks for confirmation. The service gets a template, which you can edit and deploy",
    "like any other. The unit's files are not changed. To undo the adoption: khutulun eject NAME",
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
      yes: switchFlag("Do not ask for confirmation"),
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
  brief: "Stop managing a service, and leave it running on its hosts",
  details: [
    "Units, files, directories and secrets stay on the hosts and work without Khutulun, also after a",
    "reboot. The output lists them for each host. A host that is down releases the service when it returns.",
  ].join(" "),
  load: async () => (await import("./eject.ts")).eject,
  parameters: {
    flags: {
      ...serviceOutputFlags,
      confirm: switchFlag(
        "Eject the service even if other services depend on it, or a restricted path becomes public",
      ),
      dryRun: dryRunFlag,
      wait: waitFlag,
      timeout: timeoutFlag,
    },
    aliases: serviceOutputAliases,
    positional: serviceName,
  },
});
