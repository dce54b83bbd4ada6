import type { YamlNode } from "../../yaml/mod.ts";
import { hasCredentials, type Secrecy, secrecyOf } from "../draft/mod.ts";
import { usesOf, type VariableUse } from "./load/mod.ts";
import type { Project, Setting } from "./settings.ts";
import { peek } from "./tree.ts";
import { soleUse, valueOf } from "./variable_uses.ts";

/** Matches the text in front of the password in a URL or a connection string. */
const beforePassword = /:\/\/[^/\s:@]*:$|\b(password|pwd)=$/i;
/** Matches the text after the password in a Go DSN. */
const afterPassword = /^@(tcp[46]?|unix)?\(/;
/** The settings whose values are paths. */
const pathKey =
  /^(volumes\.(source|target|driver_opts)|(secrets|configs)\.(file|target)|devices\.(source|target)|build\.(context|dockerfile)|working_dir|tmpfs)$/;

/** Recognises the passwords that come from outside the compose files: from `.env`, the shell or an `env_file`. */
export class Passwords {
  /** Variables that are used as a password, whatever their names are. */
  readonly #likely = new Set<string>();
  /** Variables that are part of a password, or that are used as a possible password. */
  readonly #possible = new Set<string>();
  /** Variables that are used as an absolute path, such as the source of a mount. */
  readonly #paths = new Set<string>();
  readonly composeFiles: ReadonlySet<string>;
  /** The files that must not be uploaded in clear text: env files, and the files of top-level `secrets`. */
  readonly files: Set<string>;

  constructor(settings: readonly Setting[], { texts, envFiles }: Project) {
    this.composeFiles = new Set(texts.map(({ file }) => file));
    this.files = new Set(envFiles);
    for (const { node, at, key } of settings) {
      const text = peek(node);
      if (text === undefined) continue;
      // `EnvironmentFile` comes from a quadlet.
      if (key === "secrets.file" || key === "EnvironmentFile") this.files.add(text);
      for (const { name, start, end } of usesOf(node)) {
        const before = beforePassword.exec(text.slice(0, start))?.[0];
        const isInDsn = text[start - 1] === ":" && afterPassword.test(text.slice(end));
        if (before?.endsWith("=") || (before && text[end] === "@") || isInDsn) {
          this.#likely.add(name);
        }
        if (pathKey.test(key) && start === 0 && text.startsWith("/")) this.#paths.add(name);
      }
      if (key === "environment") this.#addVariablesOf(peek(at) ?? "", node, text);
    }
  }

  /** Records the variables that make up an entry of `environment`, if the entry is a password. */
  #addVariablesOf(name: string, node: YamlNode, text: string): void {
    const secrecy = secrecyOf(name, text);
    const use = soleUse(node);
    if (use && secrecy) (secrecy === "likely" ? this.#likely : this.#possible).add(use.name);
    if (!secrecy || hasCredentials(text)) return;
    for (const part of usesOf(node).flatMap(suppliedNames)) this.#possible.add(part);
  }

  isFromEnvFile(node: YamlNode): boolean {
    return !this.composeFiles.has(node.source.file);
  }

  /** The origin of a nested variable is not recorded, so it counts too. */
  dependsOnEnvFile(node: YamlNode): boolean {
    return this.isFromEnvFile(node) ||
      usesOf(node).some(({ origin, dependsOn }) => origin === "file" || dependsOn.length > 0);
  }

  /** Returns the variable uses that put a likely password into a scalar. */
  usesIn(node: YamlNode): readonly VariableUse[] {
    return usesOf(node).filter((use) => this.#secrecies(use, node).includes("likely"));
  }

  /** Returns the variable uses that put a likely or a possible password into a scalar. */
  suspectedUsesIn(node: YamlNode): readonly VariableUse[] {
    return usesOf(node).filter((use) => this.#secrecies(use, node).some(Boolean));
  }

  #secrecies(use: VariableUse, node: YamlNode): readonly Secrecy[] {
    const value = valueOf(use, node);
    return suppliedNames(use).map((name) => {
      if (value === "" || (this.#paths.has(name) && value.startsWith("/"))) return undefined;
      if (this.#likely.has(name)) return "likely";
      return secrecyOf(name, value) ?? (this.#possible.has(name) ? "possible" : undefined);
    });
  }

  /** Whether the value of an environment variable is a secret from outside the compose files. */
  secrecyOfVariable(name: string, node: YamlNode): Secrecy {
    if (this.usesIn(node).length > 0) return "likely";
    const isExternal = this.isFromEnvFile(node) || usesOf(node).some(isSupplied);
    const own = isExternal ? secrecyOf(name, peek(node) ?? "") : undefined;
    return own ?? (this.suspectedUsesIn(node).length > 0 ? "possible" : undefined);
  }
}

/** Returns the variables whose own values are in a use. */
function suppliedNames(use: VariableUse): readonly string[] {
  const names = isSupplied(use) ? [use.name, ...use.dependsOn] : use.dependsOn;
  return names.filter((name) => name !== "COMPOSE_PROJECT_NAME");
}

/** Whether a use has the variable's own value, rather than text from the compose file. */
function isSupplied({ origin, operator }: VariableUse): boolean {
  return (origin === "shell" || origin === "file") && !operator?.endsWith("+");
}
