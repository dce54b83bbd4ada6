/**
 * The checks of restricted properties. They do not rely on the profile's validation clauses, which apply neither to values from
 * attributes nor to a template's own definition of a built-in name. Messages quote no values, because an input may be secret.
 */

import { parseSite, type ServiceRef } from "../../../base/mod.ts";
import { Call, hasType, type Value, type ValueMap, type Vertex } from "../../../clout/mod.ts";
import { hasTrait } from "../../../plugin/mod.ts";
import type { ConfinementGrants } from "../../../store/mod.ts";
import { qualifiedFolderName, shareOfOwnVolume } from "../../services/users/share_folders.ts";
import {
  dottedVariable,
  inheritableVariable,
  inheritableVariableText,
} from "../../services/state/secret_values.ts";
import { refusedArguments, safeCapabilities } from "./container_options.ts";

export interface CheckContext {
  readonly grants: ConfinementGrants;
  /** All properties of the element. */
  readonly properties: ValueMap;
  /** The service of a node. */
  readonly ref?: ServiceRef;
  /** The names of a node's artifacts. */
  readonly artifacts?: readonly string[];
  /** The nodes that a policy targets. */
  readonly targets?: readonly Vertex[];
}

/** Returns the reason why a value is refused, or `undefined`. Parts of the value that are not known yet pass. */
export type ValueCheck = (value: Value, context: CheckContext) => string | undefined;

/** The range from which a Port gets its number by default. */
const defaultPorts = { from: 20_000, to: 29_999 };
const acmeHttpPort = 80n;

/** Podman gets a longer value, or a value with line breaks, through its own environment instead of a file. */
const containerVariableLengthMax = 16_384;

/**
 * Variables that change the behavior of the dynamic loader, the C library, a shell or systemd's tools. The start script of a unit
 * runs as root, and its shell starts with the unit's variables.
 */
const loaderVariable = new RegExp(
  "^((LD|GLIBC|GCONV|BASH|SYSTEMD|DBUS)_\\w*|BASHOPTS|GETCONF_DIR|HOSTALIASES|IFS|LOCALDOMAIN|LOCPATH|" +
    "MALLOC_TRACE|NIS_PATH|NLSPATH|PS4|RESOLV_HOST_CONF|RES_OPTIONS|SHELLOPTS|TZDIR)$",
);

/** Other variables of restic and borg name commands and files. */
const backupVariable =
  /^(AWS_(ACCESS_KEY_ID|SECRET_ACCESS_KEY|DEFAULT_REGION)|B2_ACCOUNT_(ID|KEY)|RESTIC_REST_(USERNAME|PASSWORD))$/;

/** The first part must look like a host, so that it is neither a transport such as `dir:` nor the local store, `localhost/`. */
const registryImage = /^([a-z0-9][a-z0-9-]*(\.[a-z0-9-]+)+(:\d+)?|localhost:\d+)\/\w[\w./:@-]*$/;

export function hasUserNamespace({ properties }: Pick<CheckContext, "properties">): boolean {
  return properties.get("user_namespace") === true;
}

/** A container with an uploaded image uses its `image` and `pull` only as documentation. */
function unlessShipped(check: ValueCheck): ValueCheck {
  return (value, context) =>
    context.artifacts?.includes("image") ? undefined : check(value, context);
}

function known(check: ValueCheck): ValueCheck {
  return (value, context) => value instanceof Call ? undefined : check(value, context);
}

function text(isValid: RegExp | ((text: string) => boolean), expected: string): ValueCheck {
  const test = isValid instanceof RegExp ? (each: string) => isValid.test(each) : isValid;
  return known((value) =>
    typeof value === "string" && test(value) ? undefined : `The value must be ${expected}`
  );
}

function list(check: ValueCheck): ValueCheck {
  return known((value, context) =>
    Array.isArray(value)
      ? value.map((each) => check(each, context)).find(Boolean)
      : "The value must be a list"
  );
}

function map(
  check: (key: string, value: Value, context: CheckContext) => string | undefined,
): ValueCheck {
  return known((value, context) =>
    value instanceof Map
      ? [...value].map(([key, each]) => check(key, each, context)).find(Boolean)
      : "The value must be a map"
  );
}

const word = text(/^\w[\w.-]*$/, 'a name of letters, digits, "_", "." and "-"');
const path = text(/^\/[\w ./@+=,~-]*$/, "an absolute path without special characters");
const mountPoint = text(
  (each) =>
    /^(\/(?!\.\.?(\/|$))[\w .@+=~-]+)+\/?$/.test(each) && !/^\/(dev|proc|sys)(\/|$)/.test(each),
  "a plain absolute path outside /dev, /proc and /sys",
);

function variableName(name: string, pattern: RegExp): string | undefined {
  return pattern.test(name) ? undefined : `${JSON.stringify(name)} is not a valid variable name`;
}

function processVariable(name: string, value: Value): string | undefined {
  // The C library loads a locale from any path.
  const isLocalePath = /^(LANG|LANGUAGE|LC_\w+)$/.test(name) && String(value).includes("/");
  return loaderVariable.test(name) || isLocalePath
    ? `The variable "${name}" would also affect the start script, which runs as root. Set it with env in the command`
    : variableName(name, /^[A-Za-z_]\w*$/);
}

function containerVariable(name: string, value: Value): string | undefined {
  const isOneLine = typeof value !== "string" ||
    name.length + value.length <= containerVariableLengthMax && !/[\r\n]/.test(value);
  return variableName(name, /^[A-Za-z_][\w.-]*$/) ??
    (isOneLine || inheritableVariable.test(name)
      ? undefined
      : `Podman, which runs as root, would inherit the long or multi-line variable "${name}". Use a file, or ${inheritableVariableText}`);
}

function port(value: Value, { grants: { ports } }: CheckContext): string | undefined {
  if (ports === undefined) return "The namespace has no range of fixed ports";
  const isGranted = typeof value === "bigint" && value >= ports.from && value <= ports.to;
  return isGranted ? undefined : `The namespace has the ports ${ports.from} to ${ports.to}`;
}

function portRange(value: Value, context: CheckContext): string | undefined {
  const { properties } = context;
  const isDefault = (["from", "to"] as const).every((end) =>
    (properties.get(end) ?? BigInt(defaultPorts[end])) === BigInt(defaultPorts[end])
  );
  if (isDefault) return undefined;
  return properties.has("from") && properties.has("to")
    ? port(value, context)
    : 'A range needs both "from" and "to"';
}

/** `*.example.org` covers all names below `example.org`. */
export function coversName(granted: string, name: string): boolean {
  return granted === name || granted.startsWith("*.") && name.endsWith(granted.slice(1));
}

function certificateName(value: Value, { grants }: CheckContext): string | undefined {
  const name = String(value).toLowerCase();
  const isGranted = grants.certificateNames.some((each) => coversName(each, name));
  return isGranted ? undefined : describeGrant("certificate names", grants.certificateNames);
}

/** The front gets a certificate for a site's name, so a site needs the same grant as a certificate. */
function site(value: Value, context: CheckContext): string | undefined {
  const parsed = parseSite(String(value));
  return "why" in parsed ? parsed.why : certificateName(parsed.name, context);
}

function backupPlace(value: Value, { grants }: CheckContext): string | undefined {
  return grants.backupPlaces.some((each) => each === value)
    ? undefined
    : `The destination is not one of the namespace's backup places`;
}

/** A volume is directly in a folder that root owns, so no program controls a part of its path. */
function sharedVolumePath(
  value: Value,
  { grants: { shares = [] }, properties, ref }: CheckContext,
): string | undefined {
  if (properties.get("shared_volume") !== true || ref === undefined) {
    return "It gives access to any directory of the host. Only a shared volume may have a path";
  }
  const share = typeof value === "string" ? shareOfOwnVolume(ref, value) : undefined;
  // Root unpacks a backup into such a directory, where a running program could put links in its way.
  if (/\.aside-[^/]*$/.test(String(value))) return "The name is reserved for set-aside data";
  if (share !== undefined && shares.includes(share)) return undefined;
  const allowed = shares.map((each) => `${each}/${qualifiedFolderName(ref)}/NAME`);
  return shares.length === 0
    ? 'The namespace has no shares. An administrator grants one with "namespace confine --share"'
    : `${describeGrant("shares", shares)}, so the volume must be at ${allowed.join(" or ")}`;
}

/** Any program may read the host's time zone, but a mount option could change the file's SELinux label. */
function isTimeZone(path: string, { properties }: CheckContext): boolean {
  const [files, options] = [properties.get("files"), properties.get("mount_options") ?? new Map()];
  return /^\/etc\/(localtime|timezone)$/.test(path) && files instanceof Map &&
    options instanceof Map &&
    ![...files].some(([inside, source]) => source === path && options.has(inside));
}

function describeGrant(plural: string, granted: readonly string[]): string {
  return granted.length === 0
    ? `The namespace has no ${plural}`
    : `The namespace has the ${plural} ${granted.join(", ")}`;
}

function checkCommand(_: Value, { targets = [] }: CheckContext): string | undefined {
  const other = targets.find((each) =>
    !hasType(each, "org.khutulun:1.0::Process") && !hasTrait(each, "mountsFiles")
  );
  return other && `The target "${other.name}" has no program whose user could run the command`;
}

/** The checks by the names that `profiles/confinement.json` uses. */
export const valueChecks: Readonly<Record<string, ValueCheck>> = {
  backupPlace,
  boolean: (value) => typeof value === "boolean" ? undefined : "The value must be true or false",
  buildSecrets: map((id, name, context) => word(id, context) ?? word(name, context)),
  capabilities: list(
    text(
      (each) => safeCapabilities.includes(each.toUpperCase().replace(/^CAP_/, "")),
      `one of ${safeCapabilities.join(", ")}`,
    ),
  ),
  containerUser: text(/^(\w[\w.-]*(:\w[\w.-]*)?)?$/, "USER or USER:GROUP"),
  engineArguments: (value, { grants }) => refusedArguments(value, grants)[0]?.why,
  mountOptions: map((_, options, context) =>
    list(text(/^(z|Z|nocopy|noexec|nosuid|nodev)$/, "z, Z, nocopy, noexec, nosuid or nodev"))(
      options,
      context,
    )
  ),
  serviceUser: (value, context) =>
    value === true || value === false && hasUserNamespace(context)
      ? undefined
      : 'Set "user_namespace" or "service_user" to true',
  backupVariables: map((name) =>
    backupVariable.test(name)
      ? undefined
      : `The backup tool runs as root, and "${name}" is not a variable for credentials of S3, B2 or a REST server`
  ),
  certificateNames: list(certificateName),
  challengePort: (value, context) => value === acmeHttpPort ? undefined : port(value, context),
  checkCommand,
  clients: list(text(/^(all|cluster|connections|[0-9a-fA-F:.]+(\/\d+)?)$/, "a client or a subnet")),
  // systemd reads "+", "!" and other characters before the program as options.
  command: known((value, context) =>
    text(/^([\w/.]|$)/, "a list that starts with a program")(
      Array.isArray(value) ? value[0] ?? null : null,
      context,
    )
  ),
  containerSecretFiles: map((name, value, context) =>
    containerVariable(name, "") ?? word(value, context)
  ),
  containerSecretMounts: map((inside, name, context) =>
    mountPoint(inside, context) ?? word(name, context)
  ),
  containerSecretValues: map((name, value, context) =>
    inheritableVariable.test(name) || dottedVariable.test(name) ||
      hasUserNamespace(context) && /^[A-Za-z_]\w*$/.test(name)
      ? word(value, context)
      : `Podman, which runs as root, would inherit the variable "${name}". Use "secrets", or ${inheritableVariableText}`
  ),
  containerVariables: map(containerVariable),
  content: text(/^(data|scratch)$/, '"data" or "scratch"'),
  files: map((inside, name, context) =>
    mountPoint(inside, context) ??
      text(
        (each) => context.artifacts?.includes(each) || isTimeZone(each, context),
        "the name of an artifact",
      )(
        name,
        context,
      )
  ),
  httpsUrl: text(/^https:\/\/\S+$/, "an HTTPS URL"),
  image: unlessShipped(
    text(
      registryImage,
      "an image with its registry, whose host name needs a dot, such as docker.io/library/redis:7",
    ),
  ),
  inlineFiles: map((inside, _, context) => mountPoint(inside, context)),
  mode: text(/^0?[0-7]{3}$/, "a mode without setuid, setgid and sticky bits"),
  mountPoint,
  path,
  port,
  portRange,
  processSecrets: map((name, value, context) => processVariable(name, "/") ?? word(value, context)),
  processVariables: map(processVariable),
  pull: unlessShipped(text(/^(missing|always)$/, '"missing" or "always"')),
  secretName: word,
  sharedVolumePath,
  siteSettings: map((key, _, context) => site(key, context)),
  sites: list(site),
  true: (value) => value === true ? undefined : "The value must be true",
  urlPath: text(/^\/\S*$/, 'a path that starts with "/"'),
  service: text(/^([a-z\d-]+\/)?[a-z\d-]+$/, "a service, as NAME or NAMESPACE/NAME"),
  word,
  words: list(word),
};
