import { parseIp, type Problem, problem, type ProblemParts } from "../../base/mod.ts";
import { type Clout, hasType, usersOf, type Value, type Vertex } from "../../clout/mod.ts";
import { servesSites } from "./sites.ts";
import { durationMs } from "./values.ts";

/** The settings of a Certificate node. */
export interface CertificateSettings {
  /** Lowercased and deduplicated. */
  readonly names: readonly string[];
  /** The node stands for one certificate per host name of the cluster's sites, and has no `names` of its own. */
  readonly forSites?: true;
  /** Absent if the cluster's certificate authority issues the certificate. */
  readonly acme?: {
    readonly directory: string;
    readonly agrees: boolean;
    readonly email?: string;
    readonly port: number;
    /** External account binding (RFC 8555, section 7.3.4): the key identifier, and the name of the secret with the MAC key. */
    readonly externalAccount?: { readonly id: string; readonly secret: string };
    readonly dnsCommand?: readonly string[];
    /** Secret names, by environment variable. */
    readonly secretValues: Readonly<Record<string, string>>;
  };
  readonly lifeMs?: number;
}

const certificateType = "org.khutulun:1.0::Certificate";
const externalAccountProperties = ["external_account_id", "external_account_key"];
const acmeProperties = ["email", "challenge_port", "dns_command", ...externalAccountProperties];
const dnsName = /^(\*\.)?([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)*[a-z]([a-z0-9-]{0,61}[a-z0-9])?$/;

/**
 * Whether a node is a Certificate. A Certificate has no instances; its files are written to the hosts of the nodes that
 * use it.
 */
export function isCertificate(vertex: Pick<Vertex, "types">): boolean {
  return hasType(vertex, certificateType);
}

export function certificateSettingsOf({ properties }: Vertex): CertificateSettings {
  const get = (name: string) => properties.get(name) ?? undefined;
  const [directory, email, secrets] = [get("acme"), get("email"), get("secret_values")];
  const [dnsCommand, lifeMs] = [textsOf(get("dns_command")), durationMs(get("lifetime"))];
  const [id, secret] = [get("external_account_id"), get("external_account_key")];
  const acme = typeof directory === "string" && {
    directory,
    agrees: get("agree_to_terms") === true,
    ...(typeof email === "string" && { email }),
    port: Number(get("challenge_port") ?? 80),
    ...(typeof id === "string" && typeof secret === "string" &&
      { externalAccount: { id, secret } }),
    ...(dnsCommand && { dnsCommand }),
    secretValues: Object.fromEntries(secrets instanceof Map ? secrets : []),
  };
  return {
    names: [...new Set(textsOf(get("names"))?.map((name) => name.toLowerCase()))],
    ...(get("for_sites") === true && { forSites: true }),
    ...(acme && { acme }),
    ...(lifeMs !== undefined && { lifeMs }),
  };
}

export interface NamedCertificate {
  readonly node: string;
  readonly wish: CertificateSettings;
}

export function certificatesIn(clout: Clout | undefined): NamedCertificate[] {
  return [...clout?.vertexes.values() ?? []].filter(isCertificate)
    .map((vertex) => ({ node: vertex.name, wish: certificateSettingsOf(vertex) }));
}

/** Whether a program forwards ACME challenges to this port. The agent listens there only during an order. */
export function isChallengePort({ vertexes }: Clout, port: number): boolean {
  return port !== 80 &&
    vertexes.values().some((each) =>
      isCertificate(each) && Number(each.properties.get("challenge_port")) === port
    );
}

/** Validates the Certificate nodes of a graph. */
export function certificateProblems({ vertexes }: Clout): readonly Problem[] {
  const all = [...vertexes.values()];
  return all.filter(isCertificate).flatMap((vertex) => {
    const where = { subject: vertex.id, ...(vertex.source && { position: vertex.source }) };
    const what = `Certificate "${vertex.id}" cannot be issued`;
    const settings = certificateSettingsOf(vertex);
    const users = usersOf({ vertexes }, vertex.id);
    const invalid = checkResolved(vertex) ?? checkSubject(settings, users) ??
      checkSettings(vertex, settings);
    if (invalid) return [problem("PLAN_CERTIFICATE", { what, where, ...invalid })];
    if (users.length > 0) return [];
    return [problem("PLAN_CERTIFICATE", {
      severity: "warning",
      what: `Certificate "${vertex.id}" is not issued: no node uses it`,
      where,
      fix: `Give a program the requirement: certificate: ${vertex.name}`,
    })];
  });
}

type ValidationError = Pick<ProblemParts, "why" | "fix"> | undefined;

function checkResolved({ properties }: Vertex): ValidationError {
  const isKnown = (name: string) => {
    const value = properties.get(name) ?? "";
    return typeof value !== "object" || textsOf(value) !== undefined;
  };
  const unknown = ["names", "for_sites", "acme", ...acmeProperties].find((name) => !isKnown(name));
  return unknown === undefined ? undefined : {
    why: `The value of "${unknown}" is empty, or is not known before the service runs`,
    fix: "Use a literal value or an input",
  };
}

/** Checks that a certificate has either names or `for_sites`, and that only fronts use the latter. */
function checkSubject(
  { names, forSites }: CertificateSettings,
  users: readonly Vertex[],
): ValidationError {
  if (!forSites) {
    return names.length > 0 ? undefined : {
      why: "The certificate has no names",
      fix:
        'Set "names", such as [ shop.example.org ], or "for_sites" for the certificates of a front',
    };
  }
  if (names.length > 0) {
    return {
      why: 'With "for_sites", the cluster\'s sites determine the names',
      fix: 'Leave out "names", or give the names to a second Certificate node',
    };
  }
  const other = users.find((each) => !servesSites(each));
  return other && {
    why: `The certificate has "for_sites", but its user "${other.name}" is not a front`,
    fix: `Give "${other.name}" the property: serves_sites: true`,
  };
}

function checkSettings(
  { properties }: Vertex,
  { names, forSites, acme, lifeMs }: CertificateSettings,
): ValidationError {
  const invalid = names.find((name) => !dnsName.test(name) && (acme || parseIp(name).length === 0));
  if (invalid !== undefined) {
    return {
      why: `"${invalid}" is not a DNS name`,
      fix: "Use a name such as shop.example.org. Write international names in punycode (xn--…)",
    };
  }
  const has = (name: string) => (properties.get(name) ?? undefined) !== undefined;
  if (acme === undefined) {
    // The template of a front sets the challenge port regardless of its input for the ACME server.
    const needless = acmeProperties.filter((name) => !forSites || name !== "challenge_port").find(
      has,
    );
    return needless === undefined ? undefined : {
      why: `"${needless}" applies only to an ACME server`,
      fix: 'Set "acme" to the directory URL of the server',
    };
  }
  if (!/^https?:$/.test(URL.parse(acme.directory)?.protocol ?? "")) {
    const fix = "Use a directory URL such as https://acme-v02.api.letsencrypt.org/directory";
    return { why: `"${acme.directory}" is not an HTTP or HTTPS URL`, fix };
  }
  if (lifeMs !== undefined) {
    return {
      why: "The ACME server determines the certificate's lifetime",
      fix: 'Leave out "lifetime"',
    };
  }
  if (externalAccountProperties.some(has) && !acme.externalAccount) {
    return {
      why: "An external account binding needs both a key identifier and a key",
      fix: 'Set both "external_account_id" and "external_account_key"',
    };
  }
  if (acme.dnsCommand && has("challenge_port")) {
    return {
      why: "The certificate uses the DNS challenge, which needs no port",
      fix: 'Leave out "challenge_port"',
    };
  }
  if (!acme.dnsCommand && names.some((name) => name.startsWith("*"))) {
    return { why: "A wildcard name requires the DNS challenge", fix: 'Add a "dns_command"' };
  }
}

function textsOf(value: Value | undefined): string[] | undefined {
  const isTexts = Array.isArray(value) && value.length > 0 &&
    value.every((each) => typeof each === "string");
  return isTexts ? [...value as string[]] : undefined;
}
