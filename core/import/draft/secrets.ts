import { cleanName } from "./draft.ts";

const secretName =
  /PASS(WORD|WD|PHRASE|WRD)?(_|$)|PASSWORD|SECRET|TOKEN|PRIVATE_?KEY|API_?KEY|ACCESS_?KEY|ENCRYPTION_?KEY|APP_KEY|CREDENTIAL|MASTER_?KEY|(?<!PUBLIC|SITE|PUB)_KEY$|_PWD?$|(^|_)SALT$/i;
/** Matches variables that configure a secret but do not contain one, such as `TOKEN_TTL`. */
const notSecret =
  /_(FILE|PATH|DIR|URL|URI|TTL|LENGTH|LIFETIME|EXPIR\w*|ENABLED?|POLICY|NAME|HEADER|TYPE|ALGORITHM|HASHER|AGE|TIMEOUT|RESET|LIMIT)$|^(ALLOW|DISABLE|ENABLE|REQUIRE|USE)_/i;

/** Matches a file path. The first part must be in lower case, because a base64 password can also start with a slash. */
const path = /^(\.{1,2}|~|\/[a-z0-9_.-]+)(\/[\w.-]*)*$/;

/** Guesses from a variable's name and value whether the value is a secret. */
export function looksSecret(name: string, value: string): boolean {
  if (value === "" || /^(true|false|yes|no|on|off|none|\d{1,3})$/i.test(value)) return false;
  if (/:\/\/[^/\s:@]*:[^@/\s]+@|\b(password|pwd)=[^\s;&$]/i.test(value)) return true;
  return secretName.test(name) && !notSecret.test(name) && !path.test(value);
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
  /** The source and value of each stored secret, by secret name. */
  readonly #identities = new Map<string, string>();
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
   * Records the value of a secret that the project defines, and returns the secret's name. The name comes from the first
   * candidate that no other value uses. `value` is `undefined` if the user must supply the value.
   */
  store(
    kind: string,
    candidates: readonly string[],
    value: Uint8Array | string | undefined,
  ): string {
    const content = value instanceof Uint8Array ? value.toBase64() : value;
    const identity = JSON.stringify([kind, candidates[0], content]);
    const names = [...candidates, `${kind}-${candidates.at(-1)}`].map((each) =>
      scopedLabel(this.project, each)
    );
    const isUsable = (name: string) => (this.#identities.get(name) ?? identity) === identity;
    let name = names.find(isUsable) ?? names[0];
    for (let number = 2; !isUsable(name); number++) {
      name = scopedLabel(this.project, `${candidates.at(-1)}-${number}`);
    }
    this.#identities.set(name, identity);
    if (value !== undefined) this.values.set(name, value);
    return name;
  }

  /** Returns the commands that move a variable's value into a secret. */
  adviceFor(service: string, variable: string, value: string): string {
    const secret = this.nameFor(service, variable, value);
    return `khutulun secret set ${secret}, then import again with --replace --secret ${variable}=${secret}`;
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
  if (name.length <= labelLengthMax) return name;
  let hash = 0x811c9dc5;
  for (const character of name) hash = Math.imul(hash ^ character.charCodeAt(0), 0x01000193) >>> 0;
  return `${name.slice(0, labelLengthMax - 9)}-${hash.toString(16).padStart(8, "0")}`;
}
