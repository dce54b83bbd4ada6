import { type Message, message, suggest } from "../../base/mod.ts";
import { cleanName } from "./draft.ts";

const secretName =
  /PASS(WORD|WD|PHRASE|WRD)?(_|$)|PASSWORD|SECRET|TOKEN|PRIVATE_?KEY|API_?KEY|ACCESS_?KEY|ENCRYPTION_?KEY|APP_KEY|CREDENTIAL|MASTER_?KEY|(?<!PUBLIC|SITE|PUB)_KEY$|_PWD?$|(^|_)SALT$/i;
/** Matches variables that configure a secret but do not contain one, such as `TOKEN_TTL`. */
const notSecret =
  /_(FILE|PATH|DIR|URL|URI|TTL|LENGTH|LIFETIME|EXPIR\w*|ENABLED?|POLICY|NAME|HEADER|TYPE|ALGORITHM|HASHER|AGE|TIMEOUT|RESET|LIMIT)$|^(ALLOW|DISABLE|ENABLE|REQUIRE|USE)_/i;

/** Matches names that hold a password in some programs, and a mode or an identifier in others. */
const ambiguousName =
  /((^|_)(AUTH|PIN|SEED)|(?<!PUBLIC_?|SITE_?|PUB_?)KEYS?|PW|SALTS?|PEPPER)(_?\d+)?$/i;
const authenticationMethod =
  /^(oauth|saml|ntlm|krb|x509|scram|sha\d|pbkdf|argon|auth0)[\w-]{0,12}$/i;

/** Matches a path that is relative, starts in a standard folder, or ends with a file extension. */
const certainPath =
  /^(\.{1,2}|~|\/(etc|run|var|usr|opt|srv|home|root|mnt|tmp|dev|data|app|config|certs?|secrets?))(\/[\w.-]*)*$|^(\/[\w.-]+)+\.[a-z][a-z0-9]{1,6}$/;
/** Matches an absolute path, but also one in 64 base64 passwords. */
const possiblePath = /^\/[\w./-]*$/;

/** Matches a password in a URL, in a list of `key=value` pairs, or in a Go DSN such as `user:password@tcp(db)/shop`. */
const connectionString =
  /:\/\/[^/\s:@]*:[^@/\s]+@|\b(password|pwd)=[^\s;&$]|(^|[\s=])[\w.-]+:(?!\/\/)\S{1,256}@((tcp[46]?|unix)?\(|\/)/i;
/** Matches `user:password@host`, but neither an image with a digest nor a mail address. */
const userAndHost = /^(?!mailto:|sips?:)[\w.-]+:[^\s@/]+@(?!sha\d+:)[\w[]/i;

/** Whether a value is a connection string with a password. Its other parts, such as the host, are not secret. */
export function hasCredentials(value: string): boolean {
  return connectionString.test(value);
}

/** A `possible` secret is worth encrypting, but the evidence is too weak to block a deployment. */
export type Secrecy = "likely" | "possible" | undefined;

/** Guesses from a variable's name and value whether the value is a secret. */
export function secrecyOf(name: string, value: string): Secrecy {
  if (value === "" || /^(true|false|yes|no|on|off|none|\d{1,3})$/i.test(value)) return undefined;
  if (hasCredentials(value)) return "likely";
  const isNamed = secretName.test(name);
  if (notSecret.test(name) || !(isNamed || ambiguousName.test(name))) {
    return userAndHost.test(value) ? "possible" : undefined;
  }
  if (certainPath.test(value)) return undefined;
  if (possiblePath.test(value)) return isNamed && /[A-Z\d]/.test(value) ? "likely" : "possible";
  if (isNamed) return "likely";
  const looksRandom = /^[^\s:,]{6,}$/.test(value) && /\d/.test(value) && /[a-z]/i.test(value);
  return looksRandom && !authenticationMethod.test(value) ? "likely" : "possible";
}

export function looksSecret(name: string, value: string): boolean {
  return secrecyOf(name, value) === "likely";
}

/** Guesses from an input's name whether its value is a secret. Returns `undefined` if the name mentions no credential. */
export function isSecretInput(name: string): boolean | undefined {
  return secretName.test(name) ? !notSecret.test(name) : undefined;
}

/** How a variable gets its value from a secret. */
export interface SecretUse {
  readonly property: "secrets" | "secret_values";
  readonly variable: string;
  readonly secret: string;
}

/** Tracks which variables come from secrets, and suggests secret names. Equal values get the same name. */
export class SecretNames {
  readonly #names = new Map<string, string>();
  /** The sources and values that claimed each secret name. */
  readonly #claims = new Map<string, Set<string>>();
  /** The `--secret` variables that matched a variable of a service. */
  readonly used = new Set<string>();
  /** All variable names, for suggestions after a typo in `--secret`. */
  readonly seen = new Set<string>();
  /** The secret values that the imported files contain, by secret name. */
  readonly values = new Map<string, Uint8Array | string>();

  constructor(
    readonly project: string,
    /** The `--secret` options: variable name to secret name. */
    readonly given: ReadonlyMap<string, string>,
    /** The result of `contestedNames()` after a trial conversion. */
    readonly contested: ReadonlySet<string> = new Set(),
  ) {}

  /** Returns the secret that `--secret` assigns to a variable, or to one of the variables that its value refers to. */
  useFor(variable: string, ...others: readonly string[]): SecretUse | undefined {
    for (const name of [variable, ...others, `${variable}_FILE`]) {
      this.seen.add(name.replace(/_FILE$/, ""));
      const secret = this.given.get(name);
      if (secret === undefined) continue;
      this.used.add(name);
      if (name === `${variable}_FILE`) return { property: "secrets", variable: name, secret };
      return { property: "secret_values", variable, secret };
    }
    return undefined;
  }

  /**
   * Records the value of a secret that the project defines, and returns the secret's name. `value` is `undefined` if the
   * user must supply the value. `source` identifies the value, and starts with its kind, such as `["config", "app"]`.
   *
   * If several sources or values claim a name, none gets it, because the order of the services would choose the winner.
   * Each name then ends with a hash of `source` and of `reader`, which separates different values of one source.
   */
  store(
    label: string,
    source: readonly string[],
    value: Uint8Array | string | undefined,
    reader: readonly string[] = [],
  ): string {
    const plain = scopedLabel(this.project, label);
    const content = value instanceof Uint8Array ? value.toBase64() : value;
    const claims = this.#claims.get(plain) ?? new Set();
    this.#claims.set(plain, claims.add(JSON.stringify([source, content])));
    const name = this.contested.has(plain)
      ? withHash(plain, JSON.stringify([source, reader]))
      : plain;
    if (value !== undefined) this.values.set(name, value);
    return name;
  }

  /** Returns the names that several sources or values have claimed. */
  contestedNames(): ReadonlySet<string> {
    return new Set([...this.#claims].filter(([, { size }]) => size > 1).map(([name]) => name));
  }

  /** Returns the commands that move a variable's value into a secret. */
  adviceFor(service: string, variable: string, value: string): Message {
    const secret = this.nameFor(service, variable, value);
    return message(
      suggest(`secret set ${secret}`),
      `, then import again with --replace --secret ${variable}=${secret}`,
    );
  }

  nameFor(service: string, variable: string, value: string): string {
    const known = this.#names.get(value);
    if (known) return known;
    const taken = new Set(this.#names.values());
    const candidates = service === this.project ? [variable] : [service, variable];
    const names = [...candidates, `${service}-${variable}`].map((each) =>
      secretLabel(`${this.project}-${each}`)
    );
    const name = names.find((each) => !taken.has(each)) ?? `${names.at(-1)}-${taken.size}`;
    this.#names.set(value, name);
    return name;
  }
}

/** Converts text to a valid secret name: at most 63 lower-case letters, digits and dashes. */
export function secretLabel(text: string): string {
  const name = cleanName(text.toLowerCase().replaceAll("_", "-")).replaceAll(/-+/g, "-");
  return name.slice(0, 63).replaceAll(/^-+|-+$/g, "");
}

const labelLengthMax = 63;

/**
 * Returns the name of a secret that belongs to a service. The two dashes keep `shop` with `DB_PASSWORD` apart from
 * `shop-db` with `PASSWORD`. A long name ends with a hash, so that shortened names stay distinct.
 */
function scopedLabel(project: string, text: string): string {
  const own = cleanName(text.toLowerCase().replaceAll("_", "-")).replaceAll(/-+/g, "-");
  const name = `${project}--${own}`;
  return name.length <= labelLengthMax ? name : withHash(name, name);
}

/** Appends the FNV-1a hash of a text to a name, and shortens the name if necessary. */
function withHash(name: string, text: string): string {
  let hash = 0x811c9dc5;
  for (const character of text) hash = Math.imul(hash ^ character.charCodeAt(0), 0x01000193) >>> 0;
  return `${name.slice(0, labelLengthMax - 9)}-${hash.toString(16).padStart(8, "0")}`;
}
