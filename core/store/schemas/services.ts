/** The desired state of a service: its request and its graph. */
import type { Json, JsonObject } from "../../base/mod.ts";
import type { Clout } from "../../clout/mod.ts";
import type { RemovedDataSpec } from "./data.ts";
import type { PackageRef } from "./packages.ts";

/** The request for a service: its template, inputs and options. */
export interface ServiceSpec {
  readonly template: PackageRef & { readonly entry: string };
  /** The inputs as given, without defaults, in TOSCA's YAML form. */
  readonly inputs: JsonObject;
  /** The digest of each plugin that the service is pinned to, by plugin name. */
  readonly plugins: Readonly<Record<string, string>>;
  /** Absent if the template requests no substitution, and in requests of older versions. */
  readonly substitutes?: PackagePins;
  /** The imported profiles that users have registered. Absent if there are none, and in requests of older versions. */
  readonly profiles?: PackagePins;
  /** Replica counts that override the template, by node template. */
  readonly scale?: Readonly<Record<string, number>>;
  /** The generation of the last request with `rebuild`. It is an input of all builds. */
  readonly rebuilt?: number;
  /** The `valueId` of each secret that a `once` job reads. The numbers are part of the jobs' versions. */
  readonly jobSecrets?: Readonly<Record<string, number>>;
  /** Rolling update settings that override the template's Update policies. */
  readonly update?: Partial<UpdateSpec>;
  /** Set if this request was restored by the automatic rollback of a failed update. */
  readonly rolledBack?: {
    /** The generation of the graph that failed. */
    readonly from: number;
    readonly item: string;
    readonly why: string;
    /**
     * The failed update was a restart. The template and inputs are unchanged, and instances that had not restarted yet
     * were left running.
     */
    readonly isRestart?: true;
    /** The secrets that the rollback has restored. */
    readonly secrets?: readonly string[];
    /** The secrets whose earlier value the host of the rollback could not read. */
    readonly keptSecrets?: readonly string[];
  };
  /** Set once deletion is requested. The service is removed after every host has acknowledged. */
  readonly deleting?: true;
  /**
   * With `deleting`: the service is ejected, so its hosts leave it running. Stored so that any host can complete the
   * deletion.
   */
  readonly ejects?: true;
  readonly asked: AskedSpec;
}

/** The digest of each registered package of one kind that a service uses, by `NAMESPACE/NAME`. */
export type PackagePins = Readonly<Record<string, string>>;

/** The time (RFC 3339), author and origin of a request. */
export interface AskedSpec {
  readonly at: string;
  readonly by: string;
  /** The reason that the requesting instance gave. */
  readonly why?: string;
  readonly note?: ReleaseNoteSpec;
  /** The names of the parts that differ from the graph that ran before. `files` has paths in the template. */
  readonly changed?: Readonly<
    Partial<
      Record<"added" | "removed" | "images" | "files" | "variables" | "settings", readonly string[]>
    >
  >;
  /** A program of a service made the request. */
  readonly isProposed?: true;
  /** For a rollback, the generation of the request that was restored. */
  readonly rollbackTo?: number;
  /** If this request replaces an incomplete update, the generation of the request before that update. */
  readonly lastComplete?: number;
  /** The request that this one changes, if the requests between them were interrupted deletions or superseded rollbacks. */
  readonly basedOn?: number;
  /** Set if the service is a child of another service. */
  readonly parent?: ParentSpec;
  /** An earlier template allowed child services, so children may exist although the current template forbids them. */
  readonly hadChildren?: true;
  /** The inputs that this request or an earlier request has marked as secret. */
  readonly secretInputs?: readonly string[];
  /** The generation of each secret that deploys of the service have set, by name. */
  readonly secrets?: Readonly<Record<string, number>>;
  /** The earlier generation of each secret whose value this request replaces. */
  readonly replacedSecrets?: Readonly<Record<string, number>>;
  /** The pins of the preceding request, if an older version has stored that request without pins. */
  readonly earlierPins?:
    & { readonly generation: number }
    & Pick<ServiceSpec, "substitutes" | "profiles">;
  /** The recent changes of each input that instances may change, oldest first. */
  readonly inputs?: Readonly<Record<string, readonly InputChange[]>>;
}

/** The client's description of a request. */
export interface ReleaseNoteSpec {
  readonly message?: string;
  /** The Git commit of the deployed files, and whether their work tree differed from it. */
  readonly commit?: string;
  readonly isModified?: boolean;
}

/**
 * The parent of a child service. A program of the parent deployed the child, and the child is deleted with the parent.
 */
export interface ParentSpec {
  /** The parent's name. The parent is in the same namespace. */
  readonly service: string;
  /** The instance that first deployed the child: `shop/operator-0`. */
  readonly by: string;
  /** The latest request from the parent's programs. A user may have changed the child since. */
  readonly wish: ChildRequestSpec;
  /** The latest changes by programs of the parent, oldest first. */
  readonly changes: readonly InputChange[];
}

/** The template and inputs that a parent requests for a child service. */
export interface ChildRequestSpec {
  /** The registered name of the template. `digest` is the version that the name referred to at the time. */
  readonly template: string;
  readonly digest: string;
  readonly inputs: JsonObject;
}

/** One entry in the change history of an input. */
export interface InputChange {
  readonly at: string;
  readonly by: string;
  readonly from: Json;
  readonly to: Json;
  /** An instance of the service requested the change. */
  readonly isProposed?: true;
  /** The change was part of the rollback of a failed update. */
  readonly isRolledBack?: true;
}

/** Rolling update settings. */
export interface UpdateSpec {
  /** The number of instances to update at once. */
  readonly parallel: number;
  /** The pause between one instance becoming ready and the update of the next instance. */
  readonly pauseMs: number;
  /** How long an instance must run without exiting before its update counts as successful. */
  readonly minUptimeMs: number;
  /** Whether the previous request is restored if an instance fails. */
  readonly rollback: boolean;
}

/**
 * The desired graph: the compiled service, and its instances with their hosts and claims.
 *
 * The type of `instances` is defined in `plan/` and is opaque to the store.
 */
export interface GraphSpec<Instances = readonly JsonObject[]> {
  /** The generation of the `service` document that this graph was compiled from. */
  readonly serviceGeneration: number;
  readonly clout: Clout;
  readonly instances: Instances;
  /** The digests of the built-in profiles at compile time, by profile name. */
  readonly profiles?: Readonly<Record<string, string>>;
  /** The last `service` generation that was ready, which is the rollback target if the current update fails. */
  readonly previous?: number;
  /** The `service` generation whose update was still in progress when a program made a newer request. */
  readonly trial?: number;
  /** With `previous`: the vertex ids of the Ports that have a site that worked before the update. */
  readonly workingPorts?: readonly string[];
  /** The `workingPorts` that the preceding graph had without that site. Their programs are checked even if they do not restart. */
  readonly takeoverPorts?: readonly string[];
  /** The generation that last changed each program, by instance id. A later graph omits the changes that hosts have applied. */
  readonly changedIn?: Readonly<Record<string, number>>;
  /** The directories of removed nodes, which get their data back if the nodes return. Oldest first. */
  readonly removedData?: readonly RemovedDataSpec[];
  /**
   * Marks the final generation of a removed service. Only the store sees this marker, and then deletes the remaining
   * files.
   */
  readonly isRemoved?: true;
}

/** Announces a change that moves an instance whose data directory has not been reported. */
export interface RelocationSpec {
  /** The generation of the graph on which the change is based. */
  readonly graph: number;
}

/** Whether a user made the request, rather than a program or an automatic rollback. Deletions are excluded. */
export function isUserRequest({ asked, rolledBack, deleting }: ServiceSpec): boolean {
  // Versions without `isProposed` recorded a reason only for requests from programs.
  const isProposed = asked.isProposed ?? asked.why !== undefined;
  return !isProposed && !rolledBack && !deleting;
}
