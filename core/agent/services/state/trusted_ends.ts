import type { ConfiguredSite, JsonObject, ServiceRef } from "../../../base/mod.ts";
import {
  Call,
  type Clout,
  type Edge,
  edgeKey,
  hasType,
  ownNames,
  type Value,
  type Vertex,
} from "../../../clout/mod.ts";
import {
  type CertificateSettings,
  type ExternalNode,
  externalNodeOf,
  isInside,
  isOpenToServices,
  isTrusted,
  isWorkload,
} from "../../../plan/mod.ts";
import { hasTrait } from "../../../plugin/mod.ts";

const presentsType = "org.khutulun:1.0::Presents";

/** The TLS files of one end of a connection, by their attribute names in templates. */
export const trustedFileNames = {
  certificate: "certificate.pem",
  key: "key.pem",
  authority: "authority.pem",
  revoked: "revoked.pem",
} as const;

/** The folder with a program's server certificate. */
const ownFolder = "own";

/** The subfolder in which a Certificate node with `for_sites` has one file for each host name. */
export const sitesFolder = "sites";

/** The subfolder in which such a node has the file `NAMESPACE.SECRET` for each login. */
export const loginsFolder = "logins";

/** The mount point of the certificate directory inside a container. */
const directoryInside = "/run/trusted";

/** One end of a mutual TLS connection. */
export interface TrustedEnd {
  /** The subfolder for this end's files: `own`, or the relationship's key, such as `connection.0`. */
  readonly folder: string;
  readonly side: "source" | "target";
  /** The node whose certificate authority both ends trust. */
  readonly target: ExternalNode;
  /** The target is in another service that currently accepts no connections. No new certificate is issued. */
  readonly isBarred?: true;
  /** The target is the source's own node, so the certificate is also valid for a server. */
  readonly isPeer?: true;
}

/** A Certificate node whose files a program receives. */
export interface CertificateNeed {
  /** The subfolder for the files: the relationship's key, such as `certificate.0`. */
  readonly folder: string;
  readonly node: string;
  /** If `dnsCommand` begins with an artifact name, the name is replaced by the artifact's path. */
  readonly wish: CertificateSettings;
  /** Set for a node with `for_sites`, unless the sites cannot be read. */
  readonly sites?: {
    /** The host names of the cluster's sites. */
    readonly names: readonly string[];
    /** The subfolder with the sites' certificates, as the program sees it. */
    readonly directory: string;
    /** The subfolder with the users of the sites' logins, as the program sees it. */
    readonly logins: string;
    /** The sites that have settings. */
    readonly configured: readonly (ConfiguredSite & ServiceRef)[];
  };
}

export interface TrustedNeeds {
  readonly ends: readonly TrustedEnd[];
  readonly certificates: readonly CertificateNeed[];
  /** The DNS names and addresses for the instance's certificates. */
  readonly names: readonly string[];
  /** The paths that the instance's rendered files may refer to. */
  readonly shown: ShownPaths;
}

/** The paths of an instance's TLS files. */
export interface ShownPaths {
  /** The files for incoming connections. */
  readonly own?: JsonObject;
  /** The files and the expected server name for outgoing connections, by target node. */
  readonly to: Readonly<Record<string, JsonObject>>;
}

export interface TrustedPlace {
  readonly directory: string;
  /** The directory as the program sees it. `directory` is the path on the host. */
  readonly seenAt: string;
}

/** Whether a relationship gives its source key and certificate files. */
export function hasFiles(edge: Pick<Edge, "types">): boolean {
  return isTrusted(edge) || hasType(edge, presentsType);
}

/** Returns a node's mutual TLS ends: its server end, if any, then one client end for each outgoing connection. */
export function trustedEndsOf(
  { clout, service }: { readonly clout: Clout; readonly service: string },
  vertex: Vertex,
): readonly TrustedEnd[] {
  const ends: TrustedEnd[] = [];
  if (trustedTargets(clout).has(vertex.name)) {
    const target = { service, node: vertex.name };
    ends.push({ folder: ownFolder, side: "target", target });
  }
  for (const edge of vertex.edges.filter(isTrusted)) {
    const target = clout.vertexes.get(edge.target);
    if (target === undefined) continue;
    const node = externalNodeOf(target) ?? { service, node: target.name };
    const peer = target.name === vertex.name && { isPeer: true as const };
    ends.push({ folder: edgeKey(edge), side: "source", target: node, ...peer });
  }
  return ends;
}

/** Returns the reason why a node cannot have certificate files, or `undefined` if it can. */
export function whyNoFiles({ types, edges }: Vertex): string | undefined {
  if (hasTrait({ types }, "groupsWorkloads")) {
    return "a Pod cannot have certificate files: give them to its containers";
  }
  return edges.some(isInside) && !hasTrait({ types }, "mountsFiles")
    ? "a program inside a container cannot have certificate files: give them to the container"
    : undefined;
}

const known = new WeakMap<Clout, ReadonlySet<string>>();

/** Returns the mutual TLS servers: targets of trusted relationships, and nodes that refer to their own TLS files. */
function trustedTargets(clout: Clout): ReadonlySet<string> {
  let targets = known.get(clout);
  if (targets === undefined) {
    const vertexes = [...clout.vertexes.values()];
    targets = new Set([
      ...vertexes.flatMap(({ edges }) => edges.filter(isTrusted))
        .flatMap(({ target }) => clout.vertexes.get(target)?.name ?? []),
      ...vertexes.filter(namesTrusted).map(({ name }) => name),
    ]);
    known.set(clout, targets);
  }
  return targets;
}

/** Whether other services may connect to a node of this graph with mutual TLS. */
export function isTrustedByOthers(clout: Clout): boolean {
  const targets = trustedTargets(clout);
  return [...clout.vertexes.values()].some((each) =>
    targets.has(each.name) && isOpenToServices(each)
  );
}

/** Whether a node's properties refer to the node's own certificate files. */
function namesTrusted(vertex: Vertex): boolean {
  const isNamed = (value: Value): boolean => {
    if (value instanceof Map) return [...value.values()].some(isNamed);
    if (Array.isArray(value)) return value.some(isNamed);
    if (!(value instanceof Call)) return false;
    const [path, name] = value.args;
    return value.name === "get_attribute" && name === "trusted" && Array.isArray(path)
      ? path.length === 1 && path[0] === vertex.id
      : value.args.some(isNamed);
  };
  return isTlsPathsAttribute(vertex, "trusted") && isNamed(vertex.properties);
}

/** Whether an attribute is the built-in `trusted` attribute, which holds the paths of a node's certificate files. */
export function isTlsPathsAttribute(vertex: Vertex, name: string): boolean {
  return name === "trusted" && isWorkload(vertex) && !ownNames(vertex).has(name);
}

/** Returns an item's certificate directory. `data` is the host's directory for instance files. */
export function trustedPlaceOf(
  data: string,
  { name, types }: { readonly name: string; readonly types: readonly string[] },
): TrustedPlace {
  const directory = `${trustedDirectory(data, name)}/files`;
  return { directory, seenAt: hasTrait({ types }, "mountsFiles") ? directoryInside : directory };
}

/** Returns the directory that protects an item's TLS files from other users, or the parent of all such directories. */
export function trustedDirectory(data: string, item?: string): string {
  return item === undefined ? `${data}/trusted` : `${data}/trusted/${item}`;
}

export function ownPaths({ seenAt }: TrustedPlace): ReadonlyMap<string, string> {
  const names = Object.entries(trustedFileNames);
  return new Map(names.map(([name, file]) => [name, `${seenAt}/${ownFolder}/${file}`]));
}

/** Returns the path for a relationship's TLS file attribute, or `undefined` for other attributes. */
export function pathFor(edge: Edge, name: string, { seenAt }: TrustedPlace): string | undefined {
  if (!hasFiles(edge) || name === "revoked" || !Object.hasOwn(trustedFileNames, name)) {
    return undefined;
  }
  const file = trustedFileNames[name as keyof typeof trustedFileNames];
  return `${seenAt}/${edgeKey(edge)}/${file}`;
}
