/** Reads the settings of a reverse proxy from a compose file: the labels of the services, and Traefik's own options. */
import type { YamlNode } from "../../yaml/mod.ts";
import { usesOf } from "./load/mod.ts";
import { entriesOf, get, itemsOf, peek } from "./tree.ts";

export interface ProxySetting {
  readonly name: string;
  readonly value: string;
  readonly at: YamlNode;
}

export interface Label extends ProxySetting {
  /** The names of the variables in the label's value. */
  readonly variables: readonly string[];
}

/** Swarm files have the proxy's labels in `deploy.labels`. */
export function labelsOf(service: YamlNode): readonly Label[] {
  return [get(service, "labels"), get(service, "deploy", "labels")].flatMap(entriesOf)
    .map(({ name, value, at }) => {
      const variables = usesOf(value).map((use) => use.name);
      return { name, value: peek(value)?.trim() ?? "", at, variables };
    });
}

/** Returns Traefik's options for entry points and providers, from the command and from `TRAEFIK_` variables. Names are in lower case. */
export function traefikOptionsOf(service: YamlNode): readonly ProxySetting[] {
  const words = ["entrypoint", "command"].flatMap((key) => itemsOf(get(service, key)))
    .flatMap((at) => (peek(at) ?? "").split(/\s+(?=--)/).map((text) => ({ at, text })));
  const flags = words.flatMap(({ at, text }, index) => {
    const [, name, value] = /^--?([^=\s]+)(?:[=\s](.*))?$/s.exec(text.trim()) ?? [];
    const next = words[index + 1]?.text ?? "-";
    return name ? [{ name, value: value ?? (next.startsWith("-") ? "true" : next), at }] : [];
  });
  const variables = entriesOf(get(service, "environment")).flatMap(({ name, value, at }) => {
    const option = /^TRAEFIK_(.+)/i.exec(name)?.[1].replaceAll("_", ".");
    return option ? [{ name: option, value: peek(value) ?? "", at }] : [];
  });
  return [...flags, ...variables].map((each) => ({ ...each, name: each.name.toLowerCase() }))
    .filter(({ name }) => /^(entrypoints|providers)\./.test(name));
}

/** Whether Traefik routes to a service. Traefik reads booleans with Go's `strconv.ParseBool`. */
export function isEnabledInTraefik(service: YamlNode, services: readonly YamlNode[]): boolean {
  const own = labelsOf(service).filter(({ name }) => /^traefik\.enable$/i.test(name));
  const defaults = services.flatMap(traefikOptionsOf)
    .filter(({ name }) => /^providers\.(docker|swarm)\.exposedbydefault$/.test(name));
  return (own.length > 0 ? own : defaults).every(({ value }) => /^(1|t|true)$/i.test(value));
}

/** Returns the settings of a Traefik middleware, with names such as `basicauth.users`. Empty if the project does not define it. */
export function middlewareSettings(name: string, labels: readonly Label[]): readonly Label[] {
  const prefix = `traefik.http.middlewares.${name.replace(/@(docker|swarm)$/, "")}.`.toLowerCase();
  return labels.filter((each) => each.name.toLowerCase().startsWith(prefix))
    .map((each) => ({ ...each, name: each.name.slice(prefix.length).toLowerCase() }));
}

/** An entry point with another name is often reachable only from an internal network. */
export function isPublicEntryPoint(name: string): boolean {
  return /^(https?|web(-?secure)?)$/i.test(name);
}

export function namesIn(list: string): string[] {
  return list.split(/[\s,]+/).filter(Boolean);
}
