import { command, group } from "../../parser/command.ts";
import type { PackageFlags, PackageKind, RegisterFlags, TemplateListFlags } from "./packages.ts";
import { libraryNames, packageNames, templateNames } from "../../completion/live_names.ts";
import {
  exactNamespaceFlag,
  type NamespaceFlags,
  outputFlag,
  rootFlag,
  switchFlag,
  textFlag,
  watchFlag,
  type WatchFlags,
} from "../../parser/flags.ts";
import { pack } from "./pack_routes.ts";
import { authorRoutes } from "./plugin_routes.ts";
import type { AgentFlags } from "../../client/with_agent.ts";

const briefs = {
  template: "Manage registered templates, and browse the library",
  profile: "Manage registered TOSCA profiles",
  plugin: "Write, test and register plugins",
} as const;

const flags = { root: rootFlag, namespace: exactNamespaceFlag, output: outputFlag } as const;
const aliases = { n: "namespace", o: "output" } as const;

/** Declares the command group `template`, `profile` or `plugin`. */
export function packageRoutes(kind: PackageKind) {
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
      ...(kind === "template" ? { pack } : {}),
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
      ...(kind === "template" ? libraryRoutes : {}),
    },
  });
}

/** The template commands that include the library. `list` and `show` replace the commands that all packages have. */
const libraryRoutes = {
  list: command<TemplateListFlags, []>({
    brief: "List the registered templates and the library",
    details:
      "The library contains the templates that come with Khutulun. With json, yaml and name, the " +
      "output has only the registered templates, or with --library only the library.",
    load: async () => (await import("./packages.ts")).listTemplates,
    parameters: {
      flags: {
        ...flags,
        watch: watchFlag,
        library: switchFlag("List only the library, which needs no agent"),
      },
      aliases: { ...aliases, w: "watch" },
    },
  }),
  show: command<PackageFlags, [string]>({
    brief: "Show a registered template's files and users, or a library template's inputs",
    load: async () => (await import("./packages.ts")).showPackage("template"),
    parameters: {
      flags,
      aliases,
      positional: {
        kind: "tuple",
        parameters: [{
          parse: String,
          proposeCompletions: templateNames,
          placeholder: "NAME",
          brief: "Name of a registered template, or library/NAME",
        }],
      },
    },
  }),
  copy: command<Record<never, never>, [string, string]>({
    brief: "Copy a library template into a folder, for editing",
    details: "The command needs no agent, and overwrites no file. The name three-hosts copies " +
      "the Ansible playbook and the repair script for GlusterFS.",
    load: async () => (await import("./library.ts")).copyLibraryTemplate,
    parameters: {
      positional: {
        kind: "tuple",
        parameters: [{
          parse: String,
          proposeCompletions: libraryNames,
          placeholder: "NAME",
          brief: "Library template, as library/NAME or NAME, or three-hosts",
        }, { parse: String, placeholder: "FOLDER", brief: "Folder to write; created if missing" }],
      },
    },
  }),
};
