/** The input of `computeImpact`: the state of the affected part of the cluster before and after a change, as plain data. */
import type { ConfiguredSite, Problem, ProblemParts, ServiceRef } from "../../base/mod.ts";

/** The facts of one side of a change. */
export interface Facts {
  readonly programs: readonly ProgramFact[];
  readonly directories: readonly DirectoryFact[];
  /** The sites of the changed service, and the sites of other services with overlapping names. */
  readonly routes: readonly RouteFact[];
  readonly ports: readonly PortFact[];
  readonly provisions: readonly Provision[];
  /** The addresses from which the changed service's front accepts a client's address in a header. */
  readonly trustedProxies: readonly string[];
  /** The backups of the directory nodes that have instances. */
  readonly backups: readonly {
    readonly node: string;
    readonly to: string;
    readonly isScheduled: boolean;
    /** The tool that the policy names. Without a name, the password determines the tool. */
    readonly tool?: string;
    readonly hasPassword: boolean;
  }[];
}

/** One feature's contribution to the input. */
export interface FactsChange {
  readonly before?: Partial<Facts>;
  readonly after?: Partial<Facts>;
  readonly needs?: readonly Need[];
  /** A sentence for each check that could not run. */
  readonly unknown?: readonly string[];
}

/** A program of the changed service. */
export interface ProgramFact {
  /** An instance id, or the node's name for an entry that represents all present and future replicas. */
  readonly id: string;
  readonly node: string;
  /** The pod or container in which the program runs, or else its own node. */
  readonly outermost: string;
  /** The image without its tag, by which a renamed container is recognised. */
  readonly image?: string;
  /** The words of the program's settings that contain a path, each after the name of its setting. */
  readonly pathWords: readonly string[];
  /** The kind of value of each environment variable. */
  readonly variables?: ReadonlyMap<string, "secret" | "plain" | "empty">;
}

export interface DirectoryFact {
  /** An instance id, or the node's name for a directory on shared storage. */
  readonly id: string;
  readonly vertex: string;
  readonly index: number;
  readonly host?: string;
  readonly users: readonly DirectoryUser[];
  /** Identifies the data in the directory. After a change, the list is empty if the directory has none of the earlier data. */
  readonly data: readonly string[];
  /** Its files are deleted when its instance moves or is removed. */
  readonly isScratch?: boolean;
  /** Before a change: the change deletes the data, and does not set it aside. */
  readonly isPurged?: boolean;
  /** Before a change: the path of the data on its host, if known. */
  readonly location?: string;
  /** Before a change: the parts of the problem that reports the loss of this data, if they differ from the default. */
  readonly loss?: Partial<Pick<Problem, "code"> & Pick<ProblemParts, "what" | "why" | "fix">>;
  /** After a change: a renamed program may get this directory instead of its own. An `earlier` directory has older data. */
  readonly replacement?: "empty" | "earlier";
}

export interface DirectoryUser {
  /** The id of a `ProgramFact`. */
  readonly program: string;
  /** The path at which the program finds the directory. Absent if Khutulun passes the path to the program. */
  readonly path?: string;
  /** The path is a mount point in a container. */
  readonly isMounted?: boolean;
  /** The folder of the directory that is mounted, such as `/uploads`. Absent if the whole directory is mounted. */
  readonly subpath?: string;
}

export interface RouteFact extends ConfiguredSite {
  readonly owner: ServiceRef;
  /** The nodes of the changed service that serve the site. */
  readonly nodes?: readonly string[];
  /** No replica of the site is meant to run. */
  readonly isDown?: boolean;
}

export interface PortFact {
  readonly node: string;
  /** The node that reserves the port. */
  readonly program: string;
  /** The protocol with the fixed number, or with the number inside the container, by which a renamed port is recognised. */
  readonly number?: string;
  /** Absent if only the host's own firewall applies. */
  readonly openTo?: readonly string[];
}

/** Something that other services can depend on. */
export interface Provision {
  readonly key: string;
  /** An address, or the identity of a password. Clients keep an earlier value until they restart or are deployed. */
  readonly value?: string;
  /** Set if the provision exists but does not work, as in "stops". */
  readonly pause?: string;
  /** For a port with `open_to`: its entries, and the hosts of the port, which are always allowed. */
  readonly firewall?: { readonly openTo: readonly string[]; readonly hosts: readonly string[] };
}

/** A dependency on the provisions with the given keys. */
export interface Need {
  readonly kind: "account" | "server" | "front" | "address" | "secret";
  readonly keys: readonly string[];
  /** Absent if no service has the need, as for a secret that an administrator has set. */
  readonly client?: ServiceRef;
  /** The node of the changed service that provides it. */
  readonly node?: string;
  readonly account?: string;
  /** Set if the client needs the server as a plugin on this host. */
  readonly plugin?: { readonly name: string; readonly host: string };
  /** The name of the secret, or the floating address. */
  readonly name?: string;
  /** The floating address that the changed service has instead. Only a deliberate change sets another address. */
  readonly replacement?: string;
  /** The origin of a secret, for a need without a client. */
  readonly why?: string;
  readonly sites?: readonly string[];
  /** The keys are those of the account's URL, of which the client has a copy. */
  readonly copiesUrl?: boolean;
  /** The hosts from which the client connects. */
  readonly sources?: readonly {
    readonly host: string;
    readonly address?: string;
    readonly isContainer?: boolean;
  }[];
  /** The client has the server's address in its settings, so the client restarts if the address changes. */
  readonly readsAddress?: boolean;
  /** The replicas whose restart interrupts the client, because the client cannot switch to another replica. */
  readonly boundTo?: readonly string[];
}

/** Combines the contributions to one side of a change. */
export function mergeFacts(parts: readonly (Partial<Facts> | undefined)[]): Facts {
  const all = <Key extends keyof Facts>(key: Key): Facts[Key][number][] =>
    parts.flatMap((each): readonly Facts[Key][number][] => each?.[key] ?? []);
  return {
    programs: all("programs"),
    directories: all("directories"),
    routes: all("routes"),
    ports: all("ports"),
    provisions: all("provisions"),
    trustedProxies: all("trustedProxies"),
    backups: all("backups"),
  };
}
