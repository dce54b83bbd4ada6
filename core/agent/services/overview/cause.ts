import type { ServiceRef } from "../../../base/mod.ts";
import type { Trouble } from "../state/standing.ts";
import type { CauseView } from "./views.ts";

/** What a person has to fix, with all that it is the cause of. */
export interface Cause {
  readonly kind: CauseView["kind"];
  /** Tells it from others of its kind. */
  readonly words: string;
  readonly failed: (Pick<Found, "ref" | "id"> & Partial<Trouble>)[];
  readonly waiting: Found[];
  /** Of a host that is down: why no other takes what was on it. */
  readonly refused: string[];
  /** Of a host. */
  readonly host?: HostFacts;
  /** How much of what it ran runs elsewhere now. */
  readonly moved?: number;
  /** Of a change, a place or the cluster. */
  readonly told?: { readonly title?: string; readonly why: string; readonly fix?: string };
  readonly since?: string;
}

/** A trouble with the service that has it. */
export interface Found extends Trouble {
  readonly ref: ServiceRef;
}

export interface HostFacts {
  readonly id: string;
  readonly name: string;
  readonly liveness: "alive" | "suspect" | "dead" | "left";
  /** A person has said that it will not return. */
  readonly isLost?: boolean;
  /** Since when it is down. */
  readonly since?: string;
}
