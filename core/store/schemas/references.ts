/** The status of the reference index. The entries of the index are empty files. */
import type { ServiceRef } from "../../base/mod.ts";

export interface ReferenceIndexSpec {
  /** Whether the graphs of older agents and of restored backups have been indexed. */
  readonly isComplete: boolean;
  /** The services whose graphs were damaged during the indexing, and may therefore refer to anything. */
  readonly unreadable?: readonly ServiceRef[];
}
