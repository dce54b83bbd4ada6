import { command, group } from "../../parser/command.ts";
import type { PackageFlags, PackageKind, RegisterFlags } from "./packages.ts";
import { packageNames } from "../../completion/live_names.ts";
import {
  exactNamespaceFlag,
  type NamespaceFlags,
  outputFlag,
  rootFlag,
  textFlag,
  watchFlag,
  type WatchFlags,
} from "../../parser/flags.ts";
import { authorRoutes } from "./plugin_routes.ts";
import type { AgentFlags } from "../../client/with_agent.ts";

const briefs = {
  template: "Manage registered templates",
  profile: "Manage registered TOSCA profiles",
  plugin: "Write, test and register plugins",
} as const;

/** Declares the command group `template`, `profile` or `plugin`. */
export function packageRoutes(kind: PackageKind) {
  const flags = { root: rootFlag, namespace: exactNamespaceFlag, output: outputFlag } as const;
  const aliases = { n: "namespace", o: "output" } as const;
  const name = {
    kind: "tuple",
    parameters: [{
      parse: String,
      proposeCompletions: packageNames(kind),
      placeholder: "NAME",
      brief: `Name of the ${kind}`,
    }],
  } as const;
  const actions = () => import("./packages.ts");
  return group({
    brief: briefs[kind],
    routes: {
      register: command<RegisterFlags, [string]>({
        brief: `Register a ${kind} from a file or folder`,
        load: async () => (await actions()).registerPackage(kind),
        parameters: {
          flags: {
            ...flags,
            name: textFlag(
              "NAME",
              `Name of the ${kind} (default: its own name, or that of its file)`,
            ),
          },
          aliases,
          positional: {
            kind: "tuple",
            parameters: [{ parse: String, placeholder: "PATH", brief: "File or folder to upload" }],
          },
        },
      }),
      list: command<PackageFlags & WatchFlags, []>({
        brief: `List ${kind}s`,
        load: async () => (await actions()).listPackages(kind),
        parameters: {
          flags: { ...flags, watch: watchFlag },
          aliases: { ...aliases, w: "watch" },
        },
      }),
      show: command<PackageFlags, [string]>({
        brief: `Show a ${kind}: files, digest, and services that use it`,
        load: async () => (await actions()).showPackage(kind),
        parameters: { flags, aliases, positional: name },
      }),
      remove: command<AgentFlags & NamespaceFlags, [string]>({
        brief: `Remove an unused ${kind}`,
        load: async () => (await actions()).removePackage(kind),
        parameters: {
          flags: { root: rootFlag, namespace: exactNamespaceFlag },
          aliases: { n: "namespace" },
          positional: name,
        },
      }),
      ...(kind === "plugin" ? authorRoutes : {}),
    },
  });
}
