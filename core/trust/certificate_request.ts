import { contextNamespacesMax, fail, isContextRole, isDnsLabel, isLimitable } from "../base/mod.ts";
import type { Role } from "./certificate.ts";
import { signingAlgorithm } from "./keys.ts";
import { x509 } from "./_x509.ts";

/** The subject of a certificate. */
export interface Subject {
  readonly role: Role;
  readonly name: string;
  /** The namespaces to which a context is limited. If absent, the role applies to all namespaces. */
  readonly namespaces?: readonly string[];
}

/** A valid certificate signing request has only a few hundred bytes, so much larger input is rejected. */
const requestCharactersMax = 8_192;

/**
 * Creates a certificate signing request (PKCS #10, RFC 2986) in PEM. Its signature proves possession of the private
 * key.
 */
export async function createRequest(pair: CryptoKeyPair, subject: Subject): Promise<string> {
  const { Pkcs10CertificateRequestGenerator } = await x509();
  const request = await Pkcs10CertificateRequestGenerator.create({
    name: nameOf(subject),
    keys: pair,
    signingAlgorithm,
  });
  return request.toString("pem");
}

/**
 * Returns the subject and public key of a certificate signing request. Verifies the signature, so that a client cannot
 * get a certificate for a key that it does not own. Throws `TRUST_REQUEST_INVALID` for an invalid request.
 */
export async function openRequest(
  pem: string,
): Promise<{ readonly subject: Subject; readonly publicKey: CryptoKey }> {
  const { Pkcs10CertificateRequest } = await x509();
  if (pem.length > requestCharactersMax) refuse(`It has ${pem.length} characters`);
  try {
    const request = new Pkcs10CertificateRequest(pem);
    if (!await request.verify()) throw new Error("Its signature does not match its key");
    const [role] = request.subjectName.getField("O");
    const [name] = request.subjectName.getField("CN");
    if (role !== "host" && !isContextRole(role)) {
      throw new Error(`It is for the role "${role}"`);
    }
    if (!isSubjectName(name)) throw new Error(`It is for the name "${name}"`);
    const namespaces = request.subjectName.getField("OU");
    const subject: Subject = { role, name, ...(namespaces.length > 0 && { namespaces }) };
    const why = checkNamespaces(subject);
    if (why !== undefined) throw new Error(why);
    const { algorithm } = request.publicKey;
    if ((algorithm as EcKeyAlgorithm).namedCurve !== "P-256") {
      throw new Error(`Its key uses ${algorithm.name}, but must use ECDSA with P-256`);
    }
    return { subject, publicKey: await request.publicKey.export() };
  } catch (error) {
    refuse((error as Error).message);
  }
}

/** Whether a host or context name is allowed as a certificate's common name. */
function isSubjectName(name: string | undefined): name is string {
  return name !== undefined && /^[A-Za-z0-9]([A-Za-z0-9._@-]{0,61}[A-Za-z0-9])?$/.test(name);
}

/** Returns the distinguished name of a subject. */
export function nameOf(subject: Subject): string {
  const { role, name, namespaces = [] } = subject;
  if (!isSubjectName(name)) refuse(`It is for the name "${name}"`);
  const why = checkNamespaces(subject);
  if (why !== undefined) refuse(why);
  return [`O=${role}`, ...namespaces.map((each) => `OU=${each}`), `CN=${name}`].join(", ");
}

/** Returns the reason why a subject's namespaces are invalid. An empty list is invalid, because no `OU` means all. */
function checkNamespaces({ role, namespaces }: Subject): string | undefined {
  if (namespaces === undefined) return undefined;
  if (!isLimitable(role)) return `The role "${role}" cannot be limited to namespaces`;
  if (namespaces.length === 0 || namespaces.length > contextNamespacesMax) {
    return `It has ${namespaces.length} namespaces, and must have 1 to ${contextNamespacesMax}`;
  }
  const invalid = namespaces.find((each) => !isDnsLabel(each));
  return invalid === undefined ? undefined : `It is for the namespace "${invalid}"`;
}

function refuse(why: string): never {
  fail("TRUST_REQUEST_INVALID", {
    what: "Invalid certificate signing request",
    why,
    fix:
      "Use the same version of Khutulun on both sides; names are letters, digits, dots and dashes",
  });
}
