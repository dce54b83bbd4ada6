/** Reads, checks and writes the settings of a compose service's sites. */
import {
  configureSite,
  type InvalidSite,
  parseLogins,
  parseSite,
  sameJson,
  siteSettingNames,
} from "../../base/mod.ts";
import type { Writable, YamlNode } from "../../yaml/mod.ts";
import type { TemplatePath } from "../draft/mod.ts";
import { noteSecretValue } from "./environment.ts";
import { useSecret } from "./granted_files.ts";
import { overlap } from "./proxy_restrictions.ts";
import type { ServiceImport } from "./service_import.ts";
import type { RequestedSettings, SiteRequest } from "./site_request.ts";
import { entriesOf, get, itemsOf, textOf } from "./tree.ts";

const secretSettings = ["login", "certificate"] as const;

/** Reads an entry of `x-sites`, for `checkRequest`. Numbers and booleans are text if they come from variables. */
export function readSettings(item: YamlNode): RequestedSettings {
  const entries = entriesOf(item).filter(({ name }) => siteSettingNames.includes(name)).map(
    ({ name, value }) => {
      if (name === "allow") return [name, itemsOf(value).map(textOf)];
      const text = textOf(value) ?? "";
      if (name === "hsts_seconds") return [name, /^\d+$/.test(text) ? Number(text) : text];
      return [name, /^(true|false)$/i.test(text) ? /^t/i.test(text) : text];
    },
  );
  return Object.fromEntries(entries);
}

/** Returns why the front cannot serve a site with its settings. */
export function checkRequest(
  service: ServiceImport,
  request: SiteRequest,
): InvalidSite | undefined {
  const { users, ...settings } = request.settings ?? {};
  // The project's secrets get valid names later.
  for (const key of secretSettings) if (definitionOf(service, settings[key])) delete settings[key];
  const site = parseSite(request.site);
  const results = [
    "why" in site ? site : configureSite(site, settings),
    ...users === undefined ? [] : [parseLogins(users)],
  ];
  return results.find((each) => "why" in each);
}

/** Returns a request that repeats an earlier site with other settings. */
export function findRepeated(requests: readonly SiteRequest[]): SiteRequest | undefined {
  const first = new Map<string, RequestedSettings>();
  return requests.find(({ site, settings = {} }) =>
    !sameJson(first.getOrInsert(site.replace(/\/$/, ""), settings), settings)
  );
}

/** Returns a request that overlaps one with other restrictions. The proxies choose between such routes by other rules than the front. */
export function findMixedRestriction(requests: readonly SiteRequest[]): SiteRequest | undefined {
  const restrictionOf = ({ settings }: SiteRequest): string =>
    JSON.stringify([settings?.allow, settings?.users]);
  return requests.find((a) =>
    requests.some((b) => overlap(a.site, b.site) && restrictionOf(a) !== restrictionOf(b))
  );
}

/** Returns the entry for `site_settings`, and records the secrets that the project supplies. */
export async function writeSettings(
  service: ServiceImport,
  { site, at, settings: { users, ...settings } = {} }: SiteRequest,
  place: TemplatePath,
): Promise<Writable> {
  for (const key of secretSettings) {
    const name = settings[key];
    if (!definitionOf(service, name)) continue;
    await useSecret(service, { name: name!, at: get(at, key)! }, (secret) => {
      settings[key] = secret;
      return place;
    });
  }
  if (users !== undefined) {
    service.addNote(
      "decide",
      at,
      "the password hashes of the login's label are also stored in clear text",
      {
        key: "password-in-file",
        fix: 'Move them to a secret, and replace the labels with "login" in x-sites',
      },
    );
    settings.login = service.context.secrets.store(
      `login-${site.replace(/\W+/g, "-").replace(/-$/, "")}`,
      ["login", site],
      users,
    );
    noteSecretValue(
      service,
      at,
      place,
      settings.login,
      "the login's label, with one user on each line",
    );
  }
  return settings;
}

function definitionOf({ context }: ServiceImport, name: unknown): YamlNode | undefined {
  return typeof name === "string" ? get(context.root, "secrets", name) : undefined;
}
