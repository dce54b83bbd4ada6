/**
 * The cluster overview's root cause analysis. `findCauses` groups failed and waiting instances by `Cause`, and
 * `viewCause` formats each cause.
 */
import type { Message, ServiceRef } from "../../../base/mod.ts";
import type { InstanceIssue } from "../state/service_health.ts";
import type { CauseView } from "./views.ts";

/** A root cause that an operator must fix, with the instances that it affects. */
export interface Cause {
  readonly kind: CauseView["kind"];
  /** Distinguishes the cause from other causes of the same kind. */
  readonly key: string;
  readonly failed: (Pick<ServiceIssue, "ref" | "id"> & Partial<InstanceIssue>)[];
  readonly waiting: ServiceIssue[];
  /** For a host that is down: the reasons why its instances cannot be placed on other hosts. */
  readonly placementFailures: string[];
  readonly host?: HostFacts;
  /** The number of the host's programs that have moved to other hosts. */
  readonly moved?: number;
  /** The message for the kinds `change`, `place` and `cluster`. */
  readonly message?: { readonly title?: string; readonly why: string; readonly fix?: Message };
  readonly since?: string;
}

export interface ServiceIssue extends InstanceIssue {
  readonly ref: ServiceRef;
}

export interface HostFacts {
  readonly id: string;
  readonly name: string;
  readonly liveness: "alive" | "suspect" | "dead" | "left";
  /** An operator has declared that the host will not return. */
  readonly isLost?: boolean;
  readonly since?: string;
}
