import type { JsonObject, ServiceRef } from "../base/mod.ts";
import type { Asking, Progress } from "./runtime/context/progress.ts";
import type {
  Confirmation,
  DeleteOptions,
  DeployAnswer,
  DeployRequest,
  EjectAnswer,
  EjectOptions,
  GenerationView,
  PlannedChange,
  PlanView,
  RollbackOptions,
  SavedPlan,
  StopOptions,
} from "./engine/deploy/requests.ts";
import type { ServiceDetail, ServiceOptions } from "./features/status/inspect/views.ts";
import type { AttachCommand, ExecOptions, LogOptions } from "./runtime/members/attach.ts";
import type { MoveOptions } from "./features/data/moves/requests.ts";
import type { RunChange, RunRequest, RunView } from "./features/tasks/runs/requests.ts";
import type { ConnectionView, InstanceView, ServiceView } from "./services/state/views.ts";

/** What an agent does with services and their instances. */
export interface ServiceUseCases {
  list(namespace?: string): Promise<ServiceView[]>;
  get(ref: ServiceRef): Promise<ServiceDetail>;
  outputs(ref: ServiceRef): Promise<JsonObject>;
  instances(
    filter: { readonly namespace?: string; readonly service?: string },
  ): Promise<InstanceView[]>;
  connections(
    filter: { readonly namespace?: string; readonly service?: string },
  ): Promise<ConnectionView[]>;

  /** The inputs of a service, and which of its nodes can have another number of instances. */
  options(ref: ServiceRef): Promise<ServiceOptions>;

  plan(request: DeployRequest): Promise<PlanView>;
  /** The host plans of a fresh deploy, for `service script`. */
  script(request: DeployRequest): Promise<{ readonly script: string }>;
  /** Writes the new generation and returns; `follow` tells how it goes. */
  deploy(
    request: DeployRequest & { readonly plan?: SavedPlan } & Confirmation & Asking,
  ): Promise<DeployAnswer>;
  delete(ref: ServiceRef, options: DeleteOptions & Asking): Promise<DeployAnswer>;
  /** Takes a service out of the state, and leaves all that its hosts have of it. */
  eject(ref: ServiceRef, options: EjectOptions & Asking): Promise<EjectAnswer>;
  /** Progress of a generation until it is settled (all ready, or all gone) or has failed; ends then. */
  follow(ref: ServiceRef, generation: number, signal: AbortSignal): AsyncIterable<Progress>;

  /** What was asked for a service as far back as it is kept, oldest first. */
  history(ref: ServiceRef): Promise<GenerationView[]>;
  /** Asks again what was asked in an earlier generation, with the plugins of then, as a new generation. */
  rollback(ref: ServiceRef, options: RollbackOptions & Asking): Promise<DeployAnswer>;

  /** Starts instances anew, in turn: all of the service's where none is named. */
  restart(
    ref: ServiceRef,
    instances: readonly string[],
    asking?: PlannedChange & Asking,
  ): Promise<DeployAnswer>;
  /** Stops instances until somebody starts them; they keep their hosts, claims and data. */
  stop(ref: ServiceRef, options: StopOptions & Asking): Promise<DeployAnswer>;
  /** Starts instances that were stopped. */
  start(ref: ServiceRef, options: StopOptions & Asking): Promise<DeployAnswer>;
  /** Moves an instance to another host, with what it has written; to its own where a move is to be given up. */
  move(ref: ServiceRef, options: MoveOptions & Asking): Promise<DeployAnswer>;

  /** Runs an operation of instances, or a workflow, once; `followRun` tells how it goes. */
  run(ref: ServiceRef, request: RunRequest & Asking): Promise<RunView>;
  /** The runs of a service that are kept, oldest first. */
  runs(ref: ServiceRef): Promise<RunView[]>;
  runOf(ref: ServiceRef, id: string): Promise<RunView>;
  /** Leaves out hosts that do not come back, or begins nothing more of a run. */
  changeRun(ref: ServiceRef, id: string, change: RunChange & Asking): Promise<RunView>;
  /** Progress of a run until it is over. */
  followRun(ref: ServiceRef, id: string, signal: AbortSignal): AsyncIterable<Progress>;

  /** The command that shows an instance's log, or runs inside it; the API attaches it. */
  logs(
    ref: ServiceRef,
    instance: string | undefined,
    options: LogOptions,
  ): Promise<AttachCommand[]>;
  exec(
    ref: ServiceRef,
    instance: string,
    argv: readonly string[],
    options?: ExecOptions,
  ): Promise<AttachCommand>;
}
