/** Compares the impact that plans have announced with the losses that the witnesses have observed. */
import type { Difference } from "../checks/declared.ts";
import type { Loss } from "./losses.ts";
import { wildcardName } from "./model.ts";
import { addressOf, parseInstance } from "./snapshot.ts";

/** An entry of `impact` in the JSON of a plan. */
export interface Entry {
  readonly level: "harm" | "warning";
  readonly kind: string;
  readonly message: string;
  readonly instances?: readonly string[];
  readonly path?: string;
  readonly site?: string;
  readonly client?: string;
  readonly account?: string;
  readonly node?: string;
  /** The entry stands for a problem code of a release without `impact`, and matches each loss of its kind. */
  readonly isDerived?: boolean;
}

/** The codes with which each kind of harm is refused. */
export const harmCodes: Readonly<Record<string, readonly string[]>> = {
  data: ["PLAN_DATA_EMPTY", "PLAN_DATA_KEPT", "PLAN_DATA_UNCOPIED"],
  public: ["PLAN_SITE_PUBLIC"],
  account: ["AGENT_SERVICE_USED"],
  server: ["AGENT_SERVICE_USED"],
  front: ["AGENT_SERVICE_USED"],
  address: ["AGENT_SERVICE_USED"],
};

export const isHarm = ({ level }: Entry): boolean => level === "harm";

/** Returns the entries for the problem codes in the output of a release without `impact`. */
export function derivedEntries(output: string): Entry[] {
  return Object.entries(harmCodes).flatMap(([kind, codes]) =>
    codes.filter((code) => output.includes(code))
      .map((message): Entry => ({ level: "harm", kind, message, isDerived: true }))
  );
}

/** Returns the losses that no entry announces. */
export function unannounced(losses: readonly Loss[], entries: readonly Entry[]): Difference[] {
  return losses.filter((loss) => !loss.isOptional && !entries.some((each) => announces(each, loss)))
    .map((loss) => ({
      kind: `unannounced ${kindOf(loss)}`,
      detail: `Not in the plan: ${loss.text}`,
    }));
}

/**
 * Returns the entries that announce no loss. An entry for a site must name an address that has become public itself. An
 * entry may repeat one of the `earlier` entries only for a connection that has worked since.
 */
export function falseAlarms(
  losses: readonly Loss[],
  entries: readonly Entry[],
  earlier: readonly Entry[] = [],
): Entry[] {
  const isStale = (entry: Entry, loss: Loss): boolean =>
    loss.kind === "connection" && !loss.isWorking &&
    earlier.some(({ message }) => message === entry.message);
  return entries.filter((entry) =>
    !entry.isDerived &&
    !losses.some((loss) =>
      loss.kind === "public"
        ? entry.kind === "public" && addressOf(entry.site ?? "") === loss.address
        : loss.kind !== "site" && announces(entry, loss) && !isStale(entry, loss)
    )
  );
}

function kindOf(loss: Loss): string {
  if (loss.kind !== "connection") return loss.kind;
  return loss.isRejected ? "account" : "server";
}

function announces(entry: Entry, loss: Loss): boolean {
  const { kind, instances = [], path, site = "", client, account, node, isDerived } = entry;
  if (isDerived) return kind === kindOf(loss);
  switch (loss.kind) {
    case "data":
      return kind === "data" && instances.some((id) => parseInstance(id).node === loss.node) &&
        (path === undefined || loss.path === undefined || path === loss.path);
    case "public":
      return kind === "public" && covers(site, loss.address);
    case "site":
      return (kind === "site" || kind === "public") && covers(site, loss.address);
    case "front":
    case "address":
      return kind === loss.kind && client === loss.client;
    case "connection":
      return client === loss.client &&
        (kind === "account" && (loss.isAny || account === loss.account) ||
          kind === "server" && (loss.node === undefined || node === loss.node));
  }
}

function covers(site: string, address: string): boolean {
  const named = site.startsWith(wildcardName) ? address.replace(/^[^.]*/, "*") : address;
  return `${named}/`.startsWith(`${site}/`);
}
