import { shellQuote } from "../../base/mod.ts";
import type { Writable, YamlNode } from "../../yaml/mod.ts";
import { literal, looksSecret, type Place, readText, secretLabel } from "../draft/mod.ts";
import { type Assignment, readDotenv } from "./dotenv.ts";
import { piecesOf } from "./pieces.ts";
import type { KeyImports, Service } from "./service.ts";
import { get, isTrue, itemsOf, namedOf, pairsOf, textOf } from "./tree.ts";

export const environmentKeys: KeyImports = {
  environment(it, value) {
    for (const { name: written, value: given, at } of pairsOf(value)) {
      const name = it.key(written, at);
      const text = given ? textOf(given) ?? "" : undefined;
      const place = setVariable(it, name, text, given ?? at);
      it.whole.draft.became(at, place);
    }
    return it.node.at("properties", "environment");
  },

  async env_file(it, value) {
    let place: Place | undefined;
    for (const item of itemsOf(value)) {
      const named = item.kind === "map" ? item.get("path") : item;
      const name = it.whole.variables.settled(named, it.name) ?? "";
      const path = it.path(name, item);
      if (name.startsWith("/")) place = ofHost(it, item, name);
      else if (await it.whole.files.kind(path) === "file") {
        place = await environmentFile(it, item, path);
        it.whole.draft.became(item, place);
      } else if (!/^false$/i.test(textOf(get(item, "required")) ?? "")) {
        const what = "is not there: without its settings the service may not be what it was";
        it.say("decide", item, what, { item: name });
      }
    }
    return place;
  },

  secrets(it, value) {
    for (const { name, value: more, at } of grantsOf(value)) mountSecret(it, name, more, at);
    return it.node.at("properties", "secrets");
  },

  configs(it, value) {
    let place: Place | undefined;
    for (const { name, value: more, at } of grantsOf(value)) {
      place = mountConfig(it, name, it.key(textOf(get(more, "target")) ?? `/${name}`, at), at);
      it.whole.draft.became(at, place);
    }
    return place;
  },
};

/**
 * Sets a container's environment variable, from a secret if `--secret` names the variable. If `text` is `undefined`,
 * compose would take the value from the user's shell.
 */
function setVariable(it: Service, name: string, text: string | undefined, at: YamlNode): Place {
  const { variables, secrets } = it.whole;
  const uses = text === undefined ? [] : usesOf(text);
  for (const each of uses) secrets.seen.add(each);
  // `--secret X=…` also applies to a variable whose whole value is `${X}`.
  const isWhole = uses.length === 1 && /^\$\{?\w+[^}]*\}?$/.test(text!);
  const use = secrets.useFor(name, ...isWhole ? uses : []);
  if (use) {
    it.node.map(use.property).set(use.variable, use.secret);
    return it.node.at("properties", use.property, use.variable);
  }
  const value = text === undefined ? variables.known.get(name) : variables.now(text);
  if (grantedSecrets(it).has(value ?? "")) return it.node.at("properties", "secrets", name);
  const place = it.node.at("properties", "environment", name);
  if (looksSecret(name, value ?? unknownValue)) {
    for (const each of [name, ...uses]) variables.told.add(each);
    it.say("decide", at, `${name} looks like a secret, and would be readable in the state`, {
      place,
      fix: secrets.adviceFor(it.name, name, value ?? uses.join()),
    });
  }
  it.node.map("environment").set(name, variables.text(text ?? `\${${name}-}`, at));
  if (text === undefined && value === undefined) {
    it.say("decide", at, `${name} comes from the shell in which compose runs`, {
      place,
      fix: `Give it with --input ${name}=…`,
    });
  }
  return place;
}

/** Placeholder for a value that is supplied later, and may therefore be a secret. */
const unknownValue = "${}";

function usesOf(text: string): readonly string[] {
  return piecesOf(text).flatMap((piece) => typeof piece === "string" ? [] : [piece.name]);
}

/** Converts an `env_file` with an absolute path, which is read on the host instead of being uploaded. */
function ofHost(it: Service, item: YamlNode, path: string): Place {
  const before = it.node.properties.get("environment_files") as Writable[] | undefined;
  const place = it.set("environment_files", [...before ?? [], literal(path)]);
  const what = "is read on each host that runs it: it has to be there";
  it.say("differs", item, what, { place, item: path });
  return place;
}

/**
 * Uploads an env file as an artifact. If podman would parse the file differently, or it has secrets, inlines its
 * variables instead.
 */
async function environmentFile(it: Service, item: YamlNode, path: string): Promise<Place> {
  const assignments = readDotenv(await readText(it.whole.files, path));
  const { secrets } = it.whole;
  const isChanged = (each: Assignment) =>
    !each.isPlain || secrets.given.has(each.name) || secrets.given.has(`${each.name}_FILE`);
  const artifact = assignments.some(isChanged) ? undefined : it.bring(path);
  if (artifact === undefined) return taken(it, item, assignments);
  const before = it.node.properties.get("environment_files") as Writable[] | undefined;
  const place = it.set("environment_files", [...before ?? [], artifact]);
  for (const { name, value = "" } of assignments) {
    secrets.seen.add(name);
    if (!looksSecret(name, value)) continue;
    it.say("decide", item, `looks like a secret in ${path}, and would be readable in the state`, {
      place,
      item: name,
      fix: "Set a secret for it, then import again with --replace --secret VARIABLE=SECRET",
    });
  }
  return place;
}

/** Inlines the variables of an env file. The service's own `environment` takes precedence. */
function taken(it: Service, item: YamlNode, assignments: readonly Assignment[]): Place {
  const own = new Set(pairsOf(get(it.written, "environment")).map(({ name }) => name));
  for (const { name, value, isOpen } of assignments) {
    if (own.has(name)) continue;
    const text = isOpen ? value : value?.replaceAll("$", "$$$$");
    setVariable(it, name, text, item);
  }
  return it.node.at("properties", "environment");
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
function grantedSecrets(it: Service): ReadonlyMap<string, string> {
  const grants = itemsOf(get(it.written, "secrets")).length > 0
    ? grantsOf(get(it.written, "secrets")!)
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
function mountSecret(it: Service, name: string, more: YamlNode | undefined, at: YamlNode): void {
  const { root, variables, secrets } = it.whole;
  const path = secretPath(name, more);
  const source = get(root, "secrets", name);
  const given = secrets.useFor(name)?.secret;
  const secret = given ?? secretLabel(textOf(get(source, "name")) ?? name);
  const users = pairsOf(get(it.written, "environment"))
    .filter(({ value }) => variables.now(textOf(value) ?? "") === path).map((each) => each.name);
  const names = users.length > 0 ? users : [`${name.toUpperCase().replaceAll(/\W/g, "_")}_FILE`];
  for (const each of names) it.node.map("secrets").set(each, secret);
  const place = it.node.at("properties", "secrets", names[0]);
  it.whole.draft.became(at, place);
  if (users.length === 0 && path !== `/run/secrets/${secret}`) {
    const what = `the secret is at /run/secrets/${secret} in the container, no longer at ${path}`;
    it.say("differs", at, what, { place });
  }
  if (given === undefined) {
    it.say("decide", source ?? at, `secret "${secret}" has to be set`, {
      place,
      fix: settingOf(it, secret, source),
    });
  }
}

function settingOf(it: Service, secret: string, source: YamlNode | undefined): string {
  const file = textOf(get(source, "file"));
  const variable = textOf(get(source, "environment"));
  if (file) return `khutulun secret set ${secret} --file ${shellQuote(it.path(file, source!))}`;
  return variable
    ? `printf %s "$${variable}" | khutulun secret set ${secret}`
    : `khutulun secret set ${secret}`;
}

function mountConfig(it: Service, name: string, target: string, at: YamlNode): Place {
  const config = get(it.whole.root, "configs", name);
  const file = it.whole.variables.settled(get(config, "file"), it.name);
  const path = file === undefined ? undefined : it.path(file, config!);
  const files = it.node.map("files");
  const place = it.node.at("properties", "files", target);
  const artifact = path === undefined ? undefined : it.bring(path);
  if (artifact !== undefined) {
    files.set(target, artifact);
    return place;
  }
  const there = `/srv/${it.whole.options.project}/${name}`;
  files.set(target, literal(there));
  const isWritten = get(config, "content") !== undefined;
  const whose = isTrue(get(config, "external")) ? "one of another project" : "no file here";
  const what = `config "${name}" is ${whose}: the container gets ${there} of its host`;
  it.say("decide", config ?? at, what, {
    place,
    fix: isWritten ? 'Write its "content" to that file' : "Put it there",
  });
  return place;
}
