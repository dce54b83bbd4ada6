import { hasTrait } from "../../../plugin/mod.ts";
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
import type { JsonObject } from "../../../base/mod.ts";
import {
  type CertificateSettings,
  type ExternalNode,
  externalNodeOf,
  isInside,
  isOpenToServices,
  isWorkload,
} from "../../../plan/mod.ts";

const trustedType = "org.khutulun:1.0::Trusted";
const presentsType = "org.khutulun:1.0::Presents";

/** The files of one end of a connection, by what templates call them. */
export const trustedFileNames = {
  certificate: "certificate.pem",
  key: "key.pem",
  authority: "authority.pem",
  revoked: "revoked.pem",
} as const;

/** The folder of what a program shows those who connect to it. */
const ownFolder = "own";

/** Where containers have the directory with their files. */
const directoryInside = "/run/trusted";

/** What a program needs to prove who it is, or to check others by, at one end of its connections. */
export interface TrustedEnd {
  /** Where its files are among those of the program: `own`, or the relationship as `connection.0`. */
  readonly folder: string;
  readonly side: "source" | "target";
  /** The node whose authority both ends trust. */
  readonly target: ExternalNode;
  /** That node is of another service, which lets nobody connect to it now: no certificate is made, and one that is there stays. */
  readonly isBarred?: true;
}

/** A Certificate node whose files a program has. */
export interface CertificateNeed {
  /** Where they are among those of the program: the relationship, as `certificate.0`. */
  readonly folder: string;
  readonly node: string;
  /** A `dnsCommand` that begins with an artifact has its path. */
  readonly wish: CertificateSettings;
}

/** What an instance needs for its connections over TLS. */
export interface TrustedNeeds {
  readonly ends: readonly TrustedEnd[];
  readonly certificates: readonly CertificateNeed[];
  /** The names and addresses that it is reached by: they are in its certificates. */
  readonly names: readonly string[];
  /** What its rendered files may name. */
  readonly shown: ShownPaths;
}

/** Where an instance finds its files. */
export interface ShownPaths {
  /** Those that it shows to others who connect to it. */
  readonly own?: JsonObject;
  /** Those for its own connections, with the name that is to be at the other end, by node. */
  readonly to: Readonly<Record<string, JsonObject>>;
}

/** Where the files of a program are. */
export interface TrustedPlace {
  /** On the host. */
  readonly directory: string;
  /** As the program finds it. */
  readonly seenAt: string;
}

/** Whether both ends of a relationship prove who they are. */
export function isTrusted(edge: Pick<Edge, "types">): boolean {
  return hasType(edge, trustedType);
}

/** Whether the source of a relationship has files of keys and certificates for it. */
export function hasFiles(edge: Pick<Edge, "types">): boolean {
  return isTrusted(edge) || hasType(edge, presentsType);
}

/** Returns the ends of trusted connections at a node of a service: its own, where others may connect to it so, then those that it makes. */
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
    ends.push({ folder: edgeKey(edge), side: "source", target: node });
  }
  return ends;
}

/** Returns why a program cannot have files for its connections; nothing where it can. */
export function whyNoFiles({ types, edges }: Vertex): string | undefined {
  if (hasTrait({ types }, "groupsWorkloads")) {
    return "a Pod has no files of certificates: let its containers have them";
  }
  return edges.some(isInside)
    ? "what runs inside a container has no files of certificates: let the container have them"
    : undefined;
}

const known = new WeakMap<Clout, ReadonlySet<string>>();

/**
 * Returns the names of the nodes that others may connect to over TLS: those that a relationship of the service leads to, and those that name their
 * files, as programs of other services may connect to them.
 */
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

/** Whether programs of other services may connect to nodes of a graph over TLS. */
export function isTrustedByOthers(clout: Clout): boolean {
  const targets = trustedTargets(clout);
  return [...clout.vertexes.values()].some((each) =>
    targets.has(each.name) && isOpenToServices(each)
  );
}

/** Whether values of a node name the files that it shows to others. */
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
  return tellsOwnFiles(vertex, "trusted") && isNamed(vertex.properties);
}

/** Whether an attribute of a node has the paths of its files, and is not one of the template's own. */
export function tellsOwnFiles(vertex: Vertex, name: string): boolean {
  return name === "trusted" && isWorkload(vertex) && !ownNames(vertex).has(name);
}

/** Returns where the files of an item are; `data` is the directory of what lives as long as an instance. */
export function trustedPlaceOf(
  data: string,
  { name, types }: { readonly name: string; readonly types: readonly string[] },
): TrustedPlace {
  const directory = `${trustedDirectory(data, name)}/files`;
  return { directory, seenAt: hasTrait({ types }, "mountsFiles") ? directoryInside : directory };
}

/** Returns the directory of an item, which keeps others from its files; that of all items where none is named. */
export function trustedDirectory(data: string, item?: string): string {
  return item === undefined ? `${data}/trusted` : `${data}/trusted/${item}`;
}

/** Returns the paths of a node's own files, by name. */
export function ownPaths({ seenAt }: TrustedPlace): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(trustedFileNames).map((
      [name, file],
    ) => [name, `${seenAt}/${ownFolder}/${file}`]),
  );
}

/** Returns the path that an attribute of a relationship has; nothing for other attributes. */
export function pathFor(edge: Edge, name: string, { seenAt }: TrustedPlace): string | undefined {
  if (!hasFiles(edge) || name === "revoked" || !Object.hasOwn(trustedFileNames, name)) {
    return undefined;
  }
  const file = trustedFileNames[name as keyof typeof trustedFileNames];
  return `${seenAt}/${edgeKey(edge)}/${file}`;
}
