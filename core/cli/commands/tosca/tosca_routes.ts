import { command, group } from "../../parser/command.ts";
import type { CompileFlags, GraphFlags, ValidateFlags } from "./tosca.ts";
import {
  composeFlags,
  type ComposeProjectFlags,
  composeProjectFlags,
} from "../../parser/compose_flags.ts";
import { inputFlag, type InputFlags, inputsFlag, switchFlag } from "../../parser/flags.ts";

const path = {
  kind: "tuple",
  parameters: [{
    parse: String,
    placeholder: "PATH",
    brief:
      "Template, archive or compose file: a file, folder, URL or library/NAME, or - for standard input",
  }],
} as const;

/** `khutulun tosca`: template commands that work without an agent. */
export const toscaRoutes = group({
  brief: "Check and compile templates, without an agent",
  routes: {
    validate: command<ValidateFlags, [string]>({
      brief: "List all problems of a template; inputs are not needed",
      details: "With json and yaml, the problems are on standard output.",
      load: async () => (await import("./tosca.ts")).validateTemplate,
      parameters: {
        flags: {
          output: {
            kind: "enum",
            values: ["text", "json", "yaml"],
            default: "text",
            brief: "Output format",
          },
          ...composeFlags,
        },
        aliases: { o: "output" },
        positional: path,
      },
    }),
    lsp: command<{ readonly stdio?: boolean }, []>({
      brief: "Run the language server that editors start",
      details:
        "The manual's Editors page explains how to set up Neovim, VS Code, Emacs, Helix and Kate.",
      load: async () => (await import("./lsp.ts")).runLanguageServer,
      parameters: {
        flags: {
          stdio: switchFlag(
            "Use standard input and output (the default; some editors pass this option)",
          ),
        },
      },
    }),
    graph: command<GraphFlags, [string]>({
      brief: "Draw the graph of a template with its inputs",
      load: async () => (await import("./tosca.ts")).drawTemplate,
      parameters: {
        flags: {
          input: inputFlag,
          inputs: inputsFlag,
          ...composeProjectFlags,
          format: {
            kind: "enum",
            values: ["dot", "mermaid", "svg"],
            default: "mermaid",
            brief: "Drawing format",
          },
        },
        aliases: { i: "input", f: "format" },
        positional: path,
      },
    }),
    explain: command<InputFlags & ComposeProjectFlags, [string, string]>({
      brief: "Show where each value of a node template comes from",
      load: async () => (await import("./tosca.ts")).explainTemplate,
      parameters: {
        flags: { input: inputFlag, inputs: inputsFlag, ...composeProjectFlags },
        aliases: { i: "input" },
        positional: {
          kind: "tuple",
          parameters: [
            ...path.parameters,
            { parse: String, placeholder: "NODE", brief: "Name of a node template" },
          ],
        },
      },
    }),
    compile: command<CompileFlags, [string]>({
      brief: "Print the graph of a template with its inputs",
      load: async () => (await import("./tosca.ts")).compileTemplate,
      parameters: {
        flags: {
          input: inputFlag,
          inputs: inputsFlag,
          ...composeProjectFlags,
          output: {
            kind: "enum",
            values: ["json", "yaml"],
            default: "yaml",
            brief: "Output format",
          },
          format: {
            kind: "enum",
            values: ["clout", "puccini"],
            default: "clout",
            brief: "Graph format of Khutulun, or Clout 1.0 of Puccini",
          },
        },
        aliases: { i: "input", o: "output", f: "format" },
        positional: path,
      },
    }),
  },
});
