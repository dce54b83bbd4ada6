import { shellQuote } from "../../base/mod.ts";
import type { Writable, YamlNode } from "../../yaml/mod.ts";
import { literal, looksSecret, readText, secretLabel, type TemplatePath } from "../draft/mod.ts";
import { type Assignment, readDotenv } from "./dotenv.ts";
import { parseSegments } from "./segments.ts";
import type { KeyImports, ServiceImport } from "./service_import.ts";
import { get, isTrue, itemsOf, namedOf, pairsOf, textOf } from "./tree.ts";

export const environmentKeys: KeyImports = {
  environment(service, value) {
    for (const { name: written, value: given, at } of pairsOf(value)) {
      const name = service.key(written, at);
      const text = given ? textOf(given) ?? "" : undefined;
      const place = setVariable(service, name, text, given ?? at);
      service.context.draft.recordOrigin(at, place);
    }
    return service.node.at("properties", "environment");
  },

  async env_file(service, value) {
    let place: TemplatePath | undefined;
    for (const item of itemsOf(value)) {
      const named = item.kind === "map" ? item.get("path") : item;
      const name = service.context.variables.resolve(named, service.name) ?? "";
      const path = service.path(name, item);
      if (name.startsWith("/")) place = hostEnvFile(service, item, name);
      else if (await service.context.files.kind(path) === "file") {
        place = await environmentFile(service, item, path);
        service.context.draft.recordOrigin(item, place);
      } else if (!/^false$/i.test(textOf(get(item, "required")) ?? "")) {
        const what = "is missing: without its variables the service may behave differently";
        service.addNote("decide", item, what, { item: name });
      }
    }
    return place;
  },

  secrets(service, value) {
    for (const { name, value: more, at } of grantsOf(value)) mountSecret(service, name, more, at);
    return service.node.at("properties", "secrets");
  },

  configs(service, value) {
    let place: TemplatePath | undefined;
    for (const { name, value: more, at } of grantsOf(value)) {
      place = mountConfig(
        service,
        name,
        service.key(textOf(get(more, "target")) ?? `/${name}`, at),
        at,
      );
      service.context.draft.recordOrigin(at, place);
    }
    return place;
  },
};

/**
 * Sets a container's environment variable, from a secret if `--secret` names the variable. If `text` is `undefined`,
 * compose would take the value from the user's shell.
 */
function setVariable(
  service: ServiceImport,
  name: string,
  text: string | undefined,
  at: YamlNode,
): TemplatePath {
  const { variables, secrets } = service.context;
  const uses = text === undefined ? [] : variableNames(text);
  for (const each of uses) secrets.seen.add(each);
  // `--secret X=…` also applies to a variable whose whole value is `${X}`.
  const isWhole = uses.length === 1 && /^\$\{?\w+[^}]*\}?$/.test(text!);
  const use = secrets.useFor(name, ...isWhole ? uses : []);
  if (use) {
    service.node.map(use.property).set(use.variable, use.secret);
    return service.node.at("properties", use.property, use.variable);
  }
  const value = text === undefined ? variables.known.get(name) : variables.evaluate(text);
  if (grantedSecrets(service).has(value ?? "")) {
    return service.node.at("properties", "secrets", name);
  }
  const place = service.node.at("properties", "environment", name);
  if (looksSecret(name, value ?? unknownValue)) {
    for (const each of [name, ...uses]) variables.reported.add(each);
    service.addNote(
      "decide",
      at,
      `${name} looks like a secret, and would be stored unencrypted in the cluster state`,
      {
        place,
        fix: secrets.adviceFor(service.name, name, value ?? uses.join()),
      },
    );
  }
  service.node.map("environment").set(name, variables.text(text ?? `\${${name}-}`, at));
  if (text === undefined && value === undefined) {
    service.addNote("decide", at, `${name} comes from the shell in which compose runs`, {
      place,
      fix: `Set it with --input ${name}=…`,
    });
  }
  return place;
}

/** Placeholder for a value that is supplied later, and may therefore be a secret. */
const unknownValue = "${}";

function variableNames(text: string): readonly string[] {
  return parseSegments(text).flatMap((piece) => typeof piece === "string" ? [] : [piece.name]);
}

/** Converts an `env_file` with an absolute path, which is read on the host instead of being uploaded. */
function hostEnvFile(service: ServiceImport, item: YamlNode, path: string): TemplatePath {
  const before = service.node.properties.get("environment_files") as Writable[] | undefined;
  const place = service.set("environment_files", [...before ?? [], literal(path)]);
  const what = "must exist on every host that runs the service";
  service.addNote("differs", item, what, { place, item: path });
  return place;
}

/**
 * Uploads an env file as an artifact. If podman would parse the file differently, or it has secrets, inlines its
 * variables instead.
 */
async function environmentFile(
  service: ServiceImport,
  item: YamlNode,
  path: string,
): Promise<TemplatePath> {
  const assignments = readDotenv(await readText(service.context.files, path));
  const { secrets } = service.context;
  const isChanged = (each: Assignment) =>
    !each.isPlain || secrets.given.has(each.name) || secrets.given.has(`${each.name}_FILE`);
  const artifact = assignments.some(isChanged) ? undefined : service.addArtifact(path);
  if (artifact === undefined) return inlineVariables(service, item, assignments);
  const before = service.node.properties.get("environment_files") as Writable[] | undefined;
  const place = service.set("environment_files", [...before ?? [], artifact]);
  for (const { name, value = "" } of assignments) {
    secrets.seen.add(name);
    if (!looksSecret(name, value)) continue;
    service.addNote(
      "decide",
      item,
      `looks like a secret in ${path}, and would be stored unencrypted in the cluster state`,
      {
        place,
        item: name,
        fix: "Set a secret for it, then import again with --replace --secret VARIABLE=SECRET",
      },
    );
  }
  return place;
}

/** Inlines the variables of an env file. The service's own `environment` takes precedence. */
function inlineVariables(
  service: ServiceImport,
  item: YamlNode,
  assignments: readonly Assignment[],
): TemplatePath {
  const own = new Set(pairsOf(get(service.definition, "environment")).map(({ name }) => name));
  for (const { name, value, isInterpolated: isOpen } of assignments) {
    if (own.has(name)) continue;
    const text = isOpen ? value : value?.replaceAll("$", "$$$$");
    setVariable(service, name, text, item);
  }
  return service.node.at("properties", "environment");
}

/** Normalises a service's `secrets` or `configs`, in short or long syntax. */
function grantsOf(value: YamlNode) {
  return itemsOf(value).flatMap((item) =>
    item.kind === "map"
      ? [{ name: textOf(item.get("source")) ?? "", value: item, at: item }]
      : namedOf(item)
  );
}

/** Returns the names of a service's secrets, keyed by their path in the container. */
function grantedSecrets(service: ServiceImport): ReadonlyMap<string, string> {
  const grants = itemsOf(get(service.definition, "secrets")).length > 0
    ? grantsOf(get(service.definition, "secrets")!)
    : [];
  return new Map(grants.map(({ name, value }) => [secretPath(name, value), name]));
}

function secretPath(name: string, more: YamlNode | undefined): string {
  const target = textOf(get(more, "target")) ?? name;
  return target.startsWith("/") ? target : `/run/secrets/${target}`;
}

/**
 * Mounts a secret as a file. Reuses the service's variable that holds the file's path, or adds a `NAME_FILE` variable.
 */
function mountSecret(
  service: ServiceImport,
  name: string,
  more: YamlNode | undefined,
  at: YamlNode,
): void {
  const { root, variables, secrets } = service.context;
  const path = secretPath(name, more);
  const source = get(root, "secrets", name);
  const given = secrets.useFor(name)?.secret;
  const secret = given ?? secretLabel(textOf(get(source, "name")) ?? name);
  const users = pairsOf(get(service.definition, "environment"))
    .filter(({ value }) => variables.evaluate(textOf(value) ?? "") === path).map((each) =>
      each.name
    );
  const names = users.length > 0 ? users : [`${name.toUpperCase().replaceAll(/\W/g, "_")}_FILE`];
  for (const each of names) service.node.map("secrets").set(each, secret);
  const place = service.node.at("properties", "secrets", names[0]);
  service.context.draft.recordOrigin(at, place);
  if (users.length === 0 && path !== `/run/secrets/${secret}`) {
    const what = `the secret is at /run/secrets/${secret} in the container instead of ${path}`;
    service.addNote("differs", at, what, { place });
  }
  if (given === undefined) {
    service.addNote("decide", source ?? at, `secret "${secret}" has to be set`, {
      place,
      fix: secretSetCommand(service, secret, source),
    });
  }
}

function secretSetCommand(
  service: ServiceImport,
  secret: string,
  source: YamlNode | undefined,
): string {
  const file = textOf(get(source, "file"));
  const variable = textOf(get(source, "environment"));
  if (file) {
    return `khutulun secret set ${secret} --file ${shellQuote(service.path(file, source!))}`;
  }
  return variable
    ? `printf %s "$${variable}" | khutulun secret set ${secret}`
    : `khutulun secret set ${secret}`;
}

function mountConfig(
  service: ServiceImport,
  name: string,
  target: string,
  at: YamlNode,
): TemplatePath {
  const config = get(service.context.root, "configs", name);
  const file = service.context.variables.resolve(get(config, "file"), service.name);
  const path = file === undefined ? undefined : service.path(file, config!);
  const files = service.node.map("files");
  const place = service.node.at("properties", "files", target);
  const artifact = path === undefined ? undefined : service.addArtifact(path);
  if (artifact !== undefined) {
    files.set(target, artifact);
    return place;
  }
  const there = `/srv/${service.context.options.project}/${name}`;
  files.set(target, literal(there));
  const isWritten = get(config, "content") !== undefined;
  const whose = isTrue(get(config, "external")) ? "external" : "not available as a file";
  const what = `config "${name}" is ${whose}: the container mounts ${there} from its host`;
  service.addNote("decide", config ?? at, what, {
    place,
    fix: isWritten ? 'Write its "content" to that file' : "Create that file on the host",
  });
  return place;
}
