import { relativePath, shellQuote, suggest } from "../../base/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import { literal, looksSecret, type TemplatePath } from "../draft/mod.ts";
import { usesOf } from "./load/mod.ts";
import type { KeyImports, ServiceImport } from "./service_import.ts";
import { entriesOf, ignore, isNull, peek } from "./tree.ts";
import { soleUse } from "./variable_uses.ts";

export const environmentKeys: KeyImports = {
  environment(service, value) {
    for (const { name, value: given, at } of entriesOf(value)) {
      const place = setVariable(service, name, given);
      if (place) service.context.draft.recordOrigin(at, place);
    }
    return service.node.at("properties", "environment");
  },
};

/** Sets a container's environment variable, from a secret if `--secret` names the variable or it holds a password. */
function setVariable(service: ServiceImport, name: string, node: YamlNode): TemplatePath | void {
  const { inputs, passwords, secrets, isCompose } = service.context;
  for (const use of usesOf(node)) secrets.seen.add(use.name);
  // `--secret X=…` also applies to a variable whose whole value is `${X}`.
  const source = soleUse(node)?.name;
  const given = secrets.useFor(name, ...source ? [source] : []);
  if (given) {
    ignore(node);
    service.node.map(given.property).set(given.variable, given.secret);
    return service.node.at("properties", given.property, given.variable);
  }
  // The variable is left out, so that the image's own value applies. An input of this name could not set it.
  if (isNull(node)) return inputs.exclude(name);
  const value = peek(node);
  if (value === undefined) return;
  const place = service.node.at("properties", "environment", literal(name));
  const secrecy = passwords.secrecyOfVariable(name, node);
  if (secrecy) {
    const obstacle = whyNoContainerSecret(name, value);
    if (obstacle === undefined) return setSecretValue(service, name, node, source);
    const what = `${name} would be stored in clear text, because ${obstacle}`;
    if (secrecy === "likely") {
      service.addNote("lost", node, what, { place, key: "clear-text-password" });
    } else service.addNote("decide", node, what, { place, key: "possible-password" });
  } else if (looksSecret(name, value)) {
    const fix = isCompose
      ? `To store it as a secret, move the value to .env and write \${${source ?? name}} here`
      : secrets.adviceFor(service.name, name, value);
    const what =
      `${name} looks like a secret, and would be stored unencrypted in the cluster state`;
    service.addNote("decide", node, what, { place, fix, key: "password-in-file" });
  }
  service.node.map("environment").set(literal(name), inputs.text(node));
  return place;
}

/** The size limit of a cluster secret. */
export const secretBytesMax = 64 * 1024;

/** Returns the reason why `secret_values` cannot pass a variable, or `undefined`. Tabs and line feeds are safe. */
export function whyNoSecretValue(name: string, value: string): string | undefined {
  if (!/^[A-Za-z_]\w*$/.test(name)) {
    return "the name of a secret variable may contain only letters, digits and underscores";
  }
  if (/(?![\t\n\x80-\x9f])\p{Cc}|\p{Noncharacter_Code_Point}/u.test(value)) {
    return "a secret variable cannot contain control characters";
  }
  const isLarge = new TextEncoder().encode(value).length > secretBytesMax;
  return isLarge ? "it exceeds the size limit of a secret" : undefined;
}

/** A container also accepts names with dots and hyphens, from a file that has one line for each variable. */
function whyNoContainerSecret(name: string, value: string): string | undefined {
  if (/^[A-Za-z_]\w*$/.test(name)) return whyNoSecretValue(name, value);
  if (!/^\w[\w.-]*$/.test(name)) {
    return "the name of a secret variable may contain only letters, digits, underscores, dots and hyphens";
  }
  return value.includes("\n")
    ? "a secret variable with such a name cannot have several lines"
    : whyNoSecretValue("_", value);
}

function setSecretValue(
  service: ServiceImport,
  name: string,
  node: YamlNode,
  source: string | undefined,
): TemplatePath {
  const { secrets, passwords, files, folder } = service.context;
  ignore(node);
  const file = passwords.isFromEnvFile(node)
    ? relativePath(folder, files.absolute(node.source.file))
    : undefined;
  // Containers that get the same variable from the same file share one secret.
  const shared = file === undefined ? source : name;
  const scope = shared === undefined ? service.name : file === ".env" ? undefined : file;
  const parts = [...scope === undefined ? [] : [scope], shared ?? name];
  const reader = [service.name, name];
  const secret = secrets.store(parts.join("-"), ["variable", ...parts], peek(node)!, reader);
  service.node.map("secret_values").set(name, secret);
  const place = service.node.at("properties", "secret_values", name);
  noteSecretValue(service, node, place, secret, parts.toReversed().join(" in "));
  return place;
}

/** Adds the note on how to set a secret whose value the project contains. A direct deployment sets the secret itself. */
export function noteSecretValue(
  service: ServiceImport,
  at: YamlNode,
  place: TemplatePath,
  secret: string,
  source: string | { readonly file: string },
): void {
  const value = typeof source === "string" ? `the value of ${source}` : "the file's content";
  const option = typeof source === "string" ? "" : ` --file ${shellQuote(source.file)}`;
  const unless = service.context.isCompose
    ? ", unless you have deployed the compose file before"
    : "";
  const what = `set secret "${secret}" to ${value}${unless}`;
  const fix = suggest(`secret set ${secret}${option}`);
  service.addNote("decide", at, what, { place, fix, key: "secret-value", isImportOnly: true });
}
