import type { YamlNode } from "../../yaml/mod.ts";
import { type CommentedFile, looksSecret } from "../draft/mod.ts";
import { usesOf, type VariableUse } from "./load/mod.ts";
import type { Setting } from "./settings.ts";
import { peek } from "./tree.ts";
import { soleUse, valueOf } from "./variable_uses.ts";

/** Matches the text in front of the password in a URL or a connection string. */
const beforePassword = /:\/\/[^/\s:@]*:$|\b(password|pwd)=$/i;

/** Recognises the passwords that come from outside the compose files: from `.env`, the shell or an `env_file`. */
export class Passwords {
  /** Variables whose names are not suspicious, but that are used as a password. */
  readonly #names = new Set<string>();
  readonly #composeFiles: ReadonlySet<string>;
  /** The env files that supplied a value. */
  readonly envFiles = new Set<string>();

  constructor(settings: readonly Setting[], texts: readonly CommentedFile[]) {
    this.#composeFiles = new Set(texts.map(({ file }) => file));
    for (const { node, at, key } of settings) {
      const text = peek(node) ?? "";
      for (const { name, start, end } of usesOf(node)) {
        const before = beforePassword.exec(text.slice(0, start))?.[0];
        if (before?.endsWith("=") || (before && text[end] === "@")) this.#names.add(name);
      }
      if (key !== "environment" || node.kind !== "scalar") continue;
      const use = soleUse(node);
      if (use && looksSecret(peek(at) ?? "", text)) this.#names.add(use.name);
      if (this.isFromEnvFile(node)) this.envFiles.add(node.source.file);
    }
  }

  isFromEnvFile(node: YamlNode): boolean {
    return !this.#composeFiles.has(node.source.file);
  }

  /** Returns the variable uses that put a password into a scalar. */
  usesIn(node: YamlNode): readonly VariableUse[] {
    return usesOf(node).filter((use) => {
      const value = valueOf(use, node);
      const names = isSupplied(use) ? [use.name, ...use.dependsOn] : use.dependsOn;
      return names.some((name) => this.#isPassword(name, value));
    });
  }

  /** Whether a variable with this value is a password. */
  #isPassword(name: string, value: string): boolean {
    return value !== "" && (this.#names.has(name) || looksSecret(name, value));
  }

  /** Whether the value of an environment variable must be stored as a secret. */
  isSecretVariable(name: string, node: YamlNode): boolean {
    if (this.usesIn(node).length > 0) return true;
    const isExternal = this.isFromEnvFile(node) || usesOf(node).some(isSupplied);
    return isExternal && looksSecret(name, peek(node) ?? "");
  }
}

/** Whether a use has the variable's own value, rather than text from the compose file. */
function isSupplied({ origin, operator }: VariableUse): boolean {
  return (origin === "shell" || origin === "file") && !operator?.endsWith("+");
}
