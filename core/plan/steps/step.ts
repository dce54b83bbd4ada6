/** A host resource that belongs to an instance: `unit:khutulun.shop.web-0.service`, `file:/…`, `claim:tcp/9001`. */
export type ResourceId = `${
  | "unit"
  | "file"
  | "directory"
  | "process"
  | "claim"
  | "container"
  | "pod"
  | "network"
  | "machine"
  | "domain"
  | "mount"
  | "rule"
  | "other"}:${string}`;

/**
 * One change to a host. `plan` prints this value, and `deploy` executes the same value.
 *
 * Steps are idempotent.
 */
export interface Step {
  /** Unique within a host plan. Steps with equal keys are merged. */
  readonly key: string;
  /** The item that the step belongs to: an instance (`web-0`) or an edge (`client-0.server.0`). */
  readonly item: string;
  /** A description for users: `write the systemd unit for web-0`. */
  readonly why: string;
  /** The keys of the steps that must run first. */
  readonly needs: readonly string[];
  /** The resources that the step creates. They are recorded in the ledger before the step runs. */
  readonly owns: readonly ResourceId[];
  /**
   * `start` delays the step until the item's dependencies are ready. `stop` delays the step until the item's dependents
   * have stopped. Without a gate, the step runs as soon as its `needs` have run.
   */
  readonly gate?: "start" | "stop";
  /**
   * A shared resource that the step removes. The step runs only if no other item on the host owns the resource. The
   * item gives up its ownership in either case, so the last owner removes the resource.
   */
  readonly sole?: ResourceId;
  /** The plugin's advice to the user if the command fails. */
  readonly fix?: string;
  /** The other items that requested the same step. Recorded only for `sole` and long-running steps. */
  readonly besides?: readonly string[];
  readonly timeoutMs: number;
  readonly do: Effect;
}

/** Returns a step's description, including the condition of a `sole` step. */
export function stepText({ why, sole }: Pick<Step, "why" | "sole">): string {
  return sole === undefined ? why : `${why}, if nothing else uses it`;
}

/** Whether a step's command may take minutes or hours. */
export function isLongRunning({ do: effect }: Pick<Step, "do">): boolean {
  return "exec" in effect && effect.exec.lasting === true;
}

/**
 * Whether a step is a long download that does not affect running programs, such as an image pull. Long-running scripts
 * are excluded by their gate.
 */
export function isLongDownload(step: Pick<Step, "do" | "gate">): boolean {
  return isLongRunning(step) && step.gate === undefined;
}

/** The complete list of step effects. */
export type Effect =
  | { readonly exec: ExecEffect }
  | { readonly write: WriteEffect }
  | { readonly remove: RemoveEffect }
  | { readonly spawn: SpawnEffect }
  | { readonly end: EndEffect };

/** Runs a command. An exit code outside `okExit` (default `[0]`) is a failure. */
export interface ExecEffect {
  readonly argv: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  readonly stdin?: string;
  readonly okExit?: readonly number[];
  /**
   * Commands that differ only in their last argument may be batched, as in `systemctl start a b c`. If the batch fails,
   * each command is retried separately.
   */
  readonly joinable?: boolean;
  /**
   * The command may take minutes or hours, and runs in the background without blocking other instances. It continues if
   * a newer plan replaces the current plan, and an identical step then waits for the running command.
   */
  readonly lasting?: boolean;
  /**
   * The command is atomic: it creates all of the step's `owns` or none. If it fails, the item does not own the
   * resources, so a resource created later under the same name is not mistaken for the item's.
   */
  readonly whole?: boolean;
}

/** Replaces a file atomically. The content is a literal text, an artifact from the service's package, or a secret. */
export interface WriteEffect {
  readonly path: string;
  /** In the octal form of chmod(1): `0644`. */
  readonly mode: string;
  /** `user[:group]`. Defaults to the agent's user. */
  readonly owner?: string;
  readonly text?: string;
  readonly artifact?: ArtifactSource;
  readonly secret?: SecretSource;
  /**
   * A command that must accept the new file before it replaces the old file. `%s` stands for the path of the new file.
   */
  readonly check?: readonly string[];
}

/** A package file in the state directory. The step fails if the file's digest differs. */
export interface ArtifactSource {
  /** Absolute path in the state directory. */
  readonly path: string;
  /** In the form `sha256:…`. */
  readonly digest: string;
}

/** A reference to a cluster secret. Steps never contain the value; the executor decrypts the secret. */
export interface SecretSource {
  readonly namespace: string;
  readonly name: string;
  /** A command that encrypts the value from stdin to stdout. If absent, the value is written as plain text. */
  readonly through?: readonly string[];
}

/** Removes a file, or a whole directory if `recursive` is set. A missing path is not an error. */
export interface RemoveEffect {
  readonly path: string;
  readonly recursive?: boolean;
  /**
   * Preserves data: the directory is renamed to this sibling path instead, unless it contains only the files in
   * `brought`.
   */
  readonly aside?: string;
  /** The files in the directory that earlier steps wrote. */
  readonly brought?: readonly string[];
}

/** Starts a detached process (hosts without systemd), recording its pid and start time in `pidPath`. */
export interface SpawnEffect {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd?: string;
  readonly logPath: string;
  /** Contains `PID STARTTICKS REVISION` and a newline. Written immediately after the process starts. */
  readonly pidPath: string;
  /** A digest of the process definition, used to detect that the running process is outdated. */
  readonly revision: string;
}

/** Stops the process recorded in `pidPath`, then removes that file. */
export interface EndEffect {
  readonly pidPath: string;
  readonly graceMs: number;
}
