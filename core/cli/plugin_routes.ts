import { command } from "./parser/command.ts";
import type { NewFlags } from "./commands/packages/plugin_project.ts";
import type { TestFlags } from "./commands/packages/test_plugin.ts";
import { switchFlag } from "./parser/flags.ts";

const folderArgument = {
  kind: "tuple",
  parameters: [{
    parse: String,
    optional: true,
    placeholder: "FOLDER",
    brief: "Folder of the plugin (default: this one)",
  }],
} as const;

/** The languages that have a plugin kit. */
const pluginLanguages = ["assemblyscript", "go", "javascript", "rust"] as const;

/** Commands for plugin authors. They work without an agent. */
export const authorRoutes = {
  new: command<NewFlags, [string]>({
    brief: "Begin a plugin: a folder with a working example, its test and a kit",
    load: async () => (await import("./commands/packages/plugin_project.ts")).newPlugin,
    parameters: {
      flags: {
        language: {
          kind: "enum",
          values: pluginLanguages,
          optional: true,
          brief: `Language of the plugin: ${pluginLanguages.join(", ")}`,
        },
        update: switchFlag("Replace only the kit in an existing plugin"),
      },
      aliases: { l: "language" },
      positional: {
        kind: "tuple",
        parameters: [{
          parse: String,
          placeholder: "NAME",
          brief: "Name of the plugin and its folder",
        }],
      },
    },
  }),
  build: command<Record<never, never>, [string?]>({
    brief: "Compile a plugin to WebAssembly, with the tools of its language",
    load: async () => (await import("./commands/packages/plugin_project.ts")).compilePlugin,
    parameters: { flags: {}, positional: folderArgument },
  }),
  test: command<TestFlags, [string?]>({
    brief: "Test a plugin on recorded hosts, without an agent",
    details:
      "Plays the cases of each *.test.yaml in the plugin's folder: what the plugin may find on a host, and the steps that it has to answer. Then tests what every plugin has to do. Steps are not carried out.",
    load: async () => (await import("./commands/packages/test_plugin.ts")).testPlugin,
    parameters: {
      flags: {
        cases: {
          kind: "parsed",
          parse: String,
          variadic: true,
          optional: true,
          placeholder: "FILE",
          brief: "Play these cases instead (repeatable)",
        },
        record: switchFlag(
          "First write into cases that have no host what the plugin finds on this machine",
        ),
      },
      positional: folderArgument,
    },
  }),
} as const;
