/** The cases of the law "no surprises": several services behind a front, and steps that change one service at a time. */
import type { Change } from "../cases/model.ts";

export const frontName = "front";
/** A front on another host than the first front. */
export const secondFrontName = "edge";
export const otherNamespace = "team";

/** Every container looks for data at these paths, whether a volume is mounted there or not. */
export const dataPaths = ["/data/a", "/data/b", "/data/c"] as const;
export const accountNames = ["crm", "wiki", "blog"] as const;
export const passwordSecrets = ["password-a", "password-b"] as const;
export const loginSecret = "staff";
/** The only address that the allow lists admit. */
export const allowedAddress = "127.0.0.2";

export const wildcardName = "*.law.test";
/** A name that only the wildcard matches. */
export const unlistedName = "any.law.test";
/** Only services of one namespace can share a name. */
export const siteNames = {
  default: ["a.law.test", "b.law.test", wildcardName],
  [otherNamespace]: ["team.test"],
} as const;
export const sitePaths = ["", "/admin", "/admin/keys", "/api"] as const;

export type Access = "public" | "allow" | "login";

/** An `Account` node, or an `Elsewhere` node. */
export type Use =
  | { readonly service: string; readonly account: string }
  | { readonly service: string; readonly node: string };

export interface Program {
  readonly type: "Process" | "Container";
  /** The name of the node, or of the compose service. */
  readonly name: string;
  readonly version?: number;
  readonly replicas?: number;
  /** The path of each volume in a container, by the volume's id. A process gets the host's path instead. */
  readonly mounts: Readonly<Record<string, string>>;
  /** The access to each site, by its address. */
  readonly sites: Readonly<Record<string, Access>>;
  /** The servers of other services, by a label. */
  readonly uses: Readonly<Record<string, Use>>;
  /** Whether other services may connect to the program. */
  readonly isOpen?: boolean;
  /** Whether the program is the target of an `Offer` of the project's accounts. */
  readonly hasAccounts?: boolean;
}

export interface Volume {
  readonly name: string;
  /** A named volume of a compose file always has a single copy. */
  readonly isSingle?: boolean;
}

/** The files in one folder. */
export interface Project {
  readonly format: "tosca" | "compose";
  /** By the role of the witness, which a rename keeps. */
  readonly programs: Readonly<Record<string, Program>>;
  readonly volumes: Readonly<Record<string, Volume>>;
  /** The default of the input `accounts`: the name of a secret, by account. */
  readonly accounts: Readonly<Record<string, string>>;
  /** The accounts that the other namespace may use. */
  readonly grants: readonly string[];
}

export type Action =
  /** Edits the service's files, and deploys them. `edit` names the kind of edit. */
  | { readonly verb: "deploy"; readonly edit: string; readonly changes: readonly Change[] }
  /** Deploys the files of another project under the service's name. */
  | { readonly verb: "replace"; readonly from: string }
  | { readonly verb: "update"; readonly accounts: Readonly<Record<string, string>> }
  | { readonly verb: "scale"; readonly role: string; readonly replicas: number }
  | { readonly verb: "delete" | "rollback" | "none" }
  /** Deploys the front without its floating address. */
  | { readonly verb: "forget-address" }
  /** Drains a host on which the service runs. */
  | { readonly verb: "drain" }
  | { readonly verb: "secret"; readonly name: string };

/** A witness cannot report while it does not run, so a step that suspends programs also resumes them. */
export type Pause =
  | { readonly verb: "stop" }
  | { readonly verb: "scale"; readonly role: string; readonly replicas: number };

export interface Step {
  /** `NAME` or `NAMESPACE/NAME`. */
  readonly service: string;
  readonly action: Action;
  /** The action runs during this pause. */
  readonly pause?: Pause;
}

export interface ClusterCase {
  readonly law: "surprises";
  /** The project of each service, in the order of the first deploys. */
  readonly services: Readonly<Record<string, Project>>;
  /** Projects that only a step deploys. */
  readonly spares: Readonly<Record<string, Project>>;
  readonly hasSecondFront?: boolean;
  readonly steps: readonly Step[];
}

export function namespaceOf(service: string): keyof typeof siteNames {
  return service.startsWith(`${otherNamespace}/`) ? otherNamespace : "default";
}

export function serversOf({ programs }: Project): string[] {
  return Object.values(programs).flatMap(({ uses }) => Object.values(uses))
    .map(({ service }) => service);
}

export function isFront(service: string): boolean {
  return service === frontName || service === secondFrontName;
}
