/** The settings of a site. Their values end up in the configuration files of proxies, so the syntax is strict. */
import { isSubnet } from "./parse_ip.ts";
import { isDnsLabel } from "./names.ts";
import { formatSite, type InvalidSite, isWildcard, parseSite, type Site } from "./sites.ts";

/** The profile's data type `SiteSettings`. A setting that is off is absent. */
export interface SiteSettings {
  readonly allow?: readonly string[];
  /** The name of a secret in the site's namespace. */
  readonly login?: string;
  /** The name of a secret in the site's namespace. */
  readonly certificate?: string;
  readonly redirect?: string;
  readonly strip_prefix?: true;
  readonly hsts_seconds?: number;
  readonly compress?: true;
  readonly http2?: true;
}

export interface ConfiguredSite extends Site {
  /** Absent if the site has no settings. */
  readonly settings?: SiteSettings;
}

/** Returns the settings of a site that keep some clients out. */
export function restrictionsOf(
  { settings }: Pick<ConfiguredSite, "settings">,
): ("allow" | "login")[] {
  return (["allow", "login"] as const).filter((name) => settings?.[name] !== undefined);
}

const siteNetworksMax = 1_000;

/** Returns the expected form if the value is invalid. */
type Check = (value: unknown, site: Site) => string | undefined;

const flag: Check = (value) => typeof value === "boolean" ? undefined : "true or false";
const secret: Check = (value) =>
  typeof value === "string" && isDnsLabel(value)
    ? undefined
    : "the name of a secret: lower-case letters, digits and dashes";

const checks: Readonly<Record<keyof SiteSettings, Check>> = {
  allow(value) {
    if (!Array.isArray(value) || value.length === 0 || value.length > siteNetworksMax) {
      return `a list of 1 to ${siteNetworksMax} addresses or subnets`;
    }
    const invalid = value.findIndex((each) => !isSubnet(each));
    if (invalid < 0) return undefined;
    return `addresses or subnets such as 10.9.0.0/24, which entry ${invalid + 1} is not`;
  },
  login: secret,
  certificate: secret,
  redirect(value, site) {
    const target = typeof value === "string" ? parseSite(value) : undefined;
    const isValid = target && !("why" in target) && !isWildcard(target.name) &&
      formatSite(target) === value && value !== formatSite(site);
    return isValid
      ? undefined
      : "another site such as example.org, without a scheme or a final slash";
  },
  strip_prefix: (value, site) =>
    value === true && site.path === "/" ? "false, or give the site a path" : flag(value, site),
  hsts_seconds: (value) =>
    Number.isSafeInteger(value) && Number(value) >= 0 ? undefined : "a number such as 31536000",
  compress: flag,
  http2: flag,
};

export const siteSettingNames: readonly string[] = /* @__PURE__ */ Object.keys(checks);

/** Validates a site's settings. An unknown setting is invalid, because it may be a restriction of a newer version. */
export function configureSite(
  site: Site,
  given: Readonly<Record<string, unknown>>,
): ConfiguredSite | InvalidSite {
  for (const [name, value] of Object.entries(given)) {
    if (!siteSettingNames.includes(name)) {
      return { why: `There is no setting "${name}"`, fix: `Use ${siteSettingNames.join(", ")}` };
    }
    const expected = checks[name as keyof SiteSettings](value, site);
    if (expected) return { why: `The value of "${name}" is invalid`, fix: `Set it to ${expected}` };
  }
  const active = Object.entries(given).filter(([, value]) => value !== false);
  return active.length > 0 ? { ...site, settings: Object.fromEntries(active) } : site;
}

/** Returns the entries of `site_features` that a site uses and a front lacks. */
export function missingFeatures(site: ConfiguredSite, features: readonly string[]): string[] {
  return [...Object.keys(site.settings ?? {}), ...isWildcard(site.name) ? ["wildcard"] : []]
    .filter((each) => !features.includes(each));
}

/** Whether a site still works, for the same clients, on a front without this feature. */
export function isOptionalFeature(feature: string): boolean {
  return feature === "compress" || feature === "hsts_seconds";
}
