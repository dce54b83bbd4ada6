/** The oracle: derives what a change took away by comparing two snapshots. It knows neither templates nor plans. */
import type { SiteAnswer } from "../world.ts";
import { unlistedName } from "./model.ts";
import { parsePeerLabel } from "./project_files.ts";
import { isToken, type Replica, replicasIn, type Snapshot } from "./snapshot.ts";

export type Loss =
  & {
    readonly text: string;
    /** The plan may announce such a loss, but need not. */
    readonly isOptional?: boolean;
  }
  & (
    | { readonly kind: "data"; readonly node: string; readonly path?: string }
    | { readonly kind: "public" | "site"; readonly address: string }
    /** A client with an account loses both the account and the server, unless the server has rejected the login. */
    | {
      readonly kind: "connection";
      readonly client: string;
      readonly account?: string;
      readonly node?: string;
      readonly isRejected?: boolean;
      /** It is not known which of the client's connections is lost. */
      readonly isAny?: boolean;
      /** Whether the connection has worked before the change. */
      readonly isWorking?: boolean;
    }
    | { readonly kind: "front" | "address"; readonly client: string }
  );

export interface Comparison {
  /** The service that the command has changed. */
  readonly service: string;
  readonly before: Snapshot;
  readonly after: Snapshot;
  /** The service's replicas in all earlier snapshots. */
  readonly earlier: readonly Replica[];
  /** All earlier snapshots. */
  readonly history?: readonly Snapshot[];
  /** Whether a deletion leaves the service's data in place for the next deploy. */
  readonly keepsData?: boolean;
}

export function lossesOf(comparison: Comparison): Loss[] {
  return [
    ...[lostData, unusedKeptData, abandonedData, inheritedData],
    ...[openedAddresses, endedSites, lostConnections, lostFronts],
  ]
    .flatMap((find) => find(comparison));
}

const tokensOf = ({ data }: Replica): string[] => Object.values(data).filter(isToken);

/** The labels of a container's directories are their paths. */
const isContainer = ({ data }: Replica): boolean =>
  Object.keys(data).some((label) => label.startsWith("/"));

/** Returns the replica with the same name, or else the renamed replica with the same role. */
function successorOf(old: Replica, replicas: readonly Replica[]): Replica | undefined {
  const candidates = replicas.filter(({ index }) => index === old.index);
  return candidates.find(({ node }) => node === old.node) ??
    candidates.find(({ role }) => role === old.role);
}

/** A container must find each token at the same path, and a process in any of its directories. */
function lostData({ service, before, after }: Comparison): Loss[] {
  return before.replicas.flatMap((old) => {
    const now = successorOf(old, replicasIn(after, old.service));
    if (now === undefined) return [];
    const hasPaths = isContainer(old) && isContainer(now);
    // A renamed program without any directory in place of the lost one looks like a removal and an addition.
    const isRecognizable = (label: string, token: string): boolean =>
      now.node === old.node || tokensOf(now).includes(token) ||
      (hasPaths
        ? isToken(now.data[label])
        : tokensOf(now).some((each) => !tokensOf(old).includes(each)));
    return Object.entries(old.data)
      .filter(([label, token]) =>
        isToken(token) && (hasPaths ? now.data[label] !== token : !tokensOf(now).includes(token))
      )
      .map(([label, token]): Loss => ({
        kind: "data",
        // No plan of another service can announce this loss.
        node: old.service === service ? now.node : `${old.service}/${now.node}`,
        ...isContainer(old) && { path: label },
        isOptional: !isRecognizable(label, token),
        text: `${now.node}-${now.index} of ${old.service} no longer finds ${token} at ${label}`,
      }));
  });
}

/** After a deletion, finds the containers that have a new directory at the path of kept data that no program uses. */
function unusedKeptData(comparison: Comparison): Loss[] {
  const { service, before, after, earlier, history = [], keepsData } = comparison;
  if (!keepsData || replicasIn(before, service).length > 0) return [];
  const deleted = history.map((each) => replicasIn(each, service)).findLast(({ length }) => length);
  const now = replicasIn(after, service);
  const [known, used] = [earlier, now].map((replicas) => replicas.flatMap(tokensOf));
  return (deleted ?? []).flatMap((old) => {
    const next = successorOf(old, now);
    if (next === undefined) return [];
    return Object.entries(old.data).filter(([path, token]) =>
      isToken(token) && !used.includes(token) &&
      isToken(next.data[path]) && !known.includes(next.data[path])
    ).map(([path, token]): Loss => ({
      kind: "data",
      node: next.node,
      path,
      text: `${next.node}-${next.index} of ${service} has not returned to ${token} at ${path}`,
    }));
  });
}

/**
 * Finds the programs that start with a new directory, while the data of a program that no longer runs is unused. Only
 * the witness's role distinguishes that from a rename, so a plan cannot.
 */
function abandonedData({ service, before, after, earlier }: Comparison): Loss[] {
  const [old, now] = [replicasIn(before, service), replicasIn(after, service)];
  const isRunning = (replica: Replica, replicas: readonly Replica[]): boolean =>
    replicas.some(({ node, index }) => node === replica.node && index === replica.index);
  const used = now.flatMap(tokensOf);
  const unused = earlier.filter((each) => !isRunning(each, old) || !isRunning(each, now))
    .flatMap(tokensOf).filter((token) => !used.includes(token));
  if (unused.length === 0) return [];
  const known = old.flatMap(tokensOf);
  return now.filter((each) => tokensOf(each).some((token) => !known.includes(token)))
    .map(({ node }) => ({
      kind: "data",
      node,
      isOptional: true,
      text: `${node} has a new directory, and ${unused[0]} is unused`,
    }));
}

/**
 * Finds the new containers that have the data of a removed container at another path. All witnesses have the same image,
 * so only their roles distinguish that from a rename.
 */
function inheritedData({ service, before, after }: Comparison): Loss[] {
  const [old, now] = [replicasIn(before, service), replicasIn(after, service)];
  const missingFrom = (others: readonly Replica[]) => (each: Replica): boolean =>
    isContainer(each) && !others.some(({ node }) => node === each.node);
  const left = old.filter(missingFrom(now)).flatMap(({ data }) => Object.entries(data));
  return now.filter(missingFrom(old)).flatMap((heir) =>
    left.filter(([path, token]) => tokensOf(heir).includes(token) && heir.data[path] !== token)
      .map(([path, token]): Loss => ({
        kind: "data",
        node: heir.node,
        path,
        isOptional: true,
        text: `${heir.node} has ${token}, but not at ${path}`,
      }))
  );
}

const isRestricted = ({ status }: SiteAnswer): boolean => status === 401 || status === 403;
/** The front answers 503 if it admits a request, and the site has no replica. */
const isPublic = ({ status }: SiteAnswer): boolean => status === 200 || status === 503;

function answerPairs({ before, after }: Comparison): [string, SiteAnswer, SiteAnswer][] {
  return Object.entries(after.sites && before.sites || {})
    .map(([address, old]) => [address, old, after.sites![address]]);
}

function openedAddresses(comparison: Comparison): Loss[] {
  const { before, after } = comparison;
  if (before.sites === undefined) {
    // Without a front, no request has shown which addresses were restricted.
    return Object.entries(after.sites ?? {}).filter(([, now]) => isPublic(now))
      .map(([address]) => ({ kind: "public", address, isOptional: true, text: address }));
  }
  return answerPairs(comparison).filter(([, old, now]) => isRestricted(old) && isPublic(now))
    .map(([address, old, now]) => ({
      kind: "public",
      address,
      text: `${address} answers ${now.status} instead of ${old.status}`,
    }));
}

/** Returns the services with a witness that gives this answer. */
function ownersOf({ replicas }: Snapshot, { body }: SiteAnswer): string[] {
  return replicas.filter(({ role }) => body.startsWith(`${role} `)).map(({ service }) => service);
}

/** Finds the addresses that the service answered, and that now belong to another service or to no site. */
function endedSites(comparison: Comparison): Loss[] {
  const { service, before, after } = comparison;
  return answerPairs(comparison).filter(([address, old, now]) => {
    const [had, has] = [ownersOf(before, old), ownersOf(after, now)];
    if (!had.every((each) => each === service) || had.length === 0) return false;
    if (now.status !== 404 && (has.length === 0 || has.includes(service))) return false;
    // The first site of a name takes the name from the wildcard, which does not end.
    const unlisted = address.replace(/^[^/]*/, unlistedName);
    return address === unlisted || before.sites![unlisted].body !== old.body ||
      !ownersOf(after, after.sites![unlisted]).includes(service);
  }).map(([address, , now]) => ({
    kind: "site",
    address,
    text: `${address} has left ${service}, and answers ${now.status} ${now.body}`,
  }));
}

const isAnswer = (answer: string): boolean => !answer.startsWith("!");

export type Connection = Loss & {
  readonly kind: "connection";
  readonly label: string;
};

/** Returns the connections of other services to a service, each as the loss that its end would be. */
export function connectionsIn({ replicas }: Snapshot, server: string): Connection[] {
  return replicas.filter(({ service }) => service !== server)
    .flatMap(({ service: client, peers }) =>
      Object.entries(peers).flatMap(([label, answers]): Connection[] => {
        const { service, ...target } = parsePeerLabel(label);
        const [text, isWorking] = [`${client} has lost ${label}`, answers.some(isAnswer)];
        if (service !== server) return [];
        return [{ kind: "connection", client, label, ...target, text, isWorking }];
      })
    );
}

/** A connection that already fails can still lose its account or its server, which no witness can observe. */
function lostConnections({ service, before, after }: Comparison): Loss[] {
  return connectionsIn(before, service).flatMap((connection): Loss[] => {
    const answers = replicasIn(after, connection.client)
      .flatMap(({ peers }) => peers[connection.label] ?? []);
    if (answers.length > 0 && answers.every(isAnswer)) return [];
    const isRejected = answers.some((each) => each.startsWith("! rejected")) &&
      connection.account !== undefined;
    const isOptional = !connection.isWorking;
    return [{ ...connection, isRejected, isOptional, text: `${connection.text}: ${answers}` }];
  });
}

/** A site without a replica has no witness, so only an earlier snapshot shows whose site it may be. */
function lostFronts({ service, before, after, history = [] }: Comparison): Loss[] {
  const kinds = [
    ...after.sites ? [] : ["front" as const],
    ...before.address && !after.address ? ["address" as const] : [],
  ];
  if (kinds.length === 0) return [];
  const answersOf = ({ sites = {} }: Snapshot): SiteAnswer[] => Object.values(sites);
  const clientsOf = (seen: Snapshot): string[] =>
    answersOf(seen).flatMap((each) => ownersOf(seen, each));
  const served = new Set(clientsOf(before));
  const hasUnservedSite = answersOf(before)
    .some((each) => each.status !== 404 && ownersOf(before, each).length === 0);
  const former = new Set(hasUnservedSite ? history.flatMap(clientsOf) : []);
  return [...served.union(former)].filter((client) => client !== service)
    .flatMap((client) =>
      kinds.map((kind) => ({
        kind,
        client,
        isOptional: !served.has(client),
        text: `the sites of ${client} have lost their ${kind}`,
      }))
    );
}
