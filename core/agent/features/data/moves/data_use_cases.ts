import type { ServiceRef } from "../../../../base/mod.ts";
import type { Asking } from "../../../runtime/context/progress.ts";
import type { DeployAnswer } from "../../../engine/deploy/requests.ts";
import type {
  DataView,
  ExportOptions,
  PurgeDataAnswer,
  PurgeDataFilter,
  RestoreDataOptions,
} from "./requests.ts";

/** What an agent does with what services have written. */
export interface DataUseCases {
  /** Where the data of services is: what they use, and what was set aside. */
  list(
    filter: { readonly namespace?: string; readonly service?: string },
  ): Promise<DataView[]>;
  /** Puts data that was set aside back in its place: its users stop for that, and go on with it on its host. */
  restore(ref: ServiceRef, options: RestoreDataOptions & Asking): Promise<DeployAnswer>;
  /**
   * Yields a tar archive of a directory, made while nothing writes to it. It fails in the end where it is not whole; whoever reads no
   * further has the programs start again.
   */
  export(
    ref: ServiceRef,
    options: ExportOptions & Asking,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array>;
  /** Deletes data that was set aside, for good. Nothing that a service uses is touched. */
  purge(filter: PurgeDataFilter): Promise<PurgeDataAnswer>;
}
