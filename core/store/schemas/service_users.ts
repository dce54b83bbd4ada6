/** The schema of a user id's reservation. See `docs/design/service-users.md`. */
import type { ServiceRef } from "../../base/mod.ts";

/** Only the first generation is ever written: an id is never released, because backups may still hold its files. */
export interface UserIdSpec {
  /** Absent if the id was skipped, because an account of a host already had it. */
  readonly service?: ServiceRef;
}
