/** The optional paths that have worked. They are stored with their service, so that they count after a reboot and on any host. */
import { formatServiceRef, type ServiceRef } from "../../../base/mod.ts";
import { changeDocument, type Store } from "../../../store/mod.ts";
import type { PathCheck, Verdict } from "./path_check.ts";

/** The oldest names of a service are dropped first. */
const namesMax = 256;

export class PassedPaths {
  /** A service's checks are new objects after each change, so an idle service's document is not read again. */
  readonly #recorded = new WeakSet<PathCheck>();

  constructor(private readonly store: Store) {}

  /** Records the optional paths that have passed, and looks up those that have failed. */
  async update(verdicts: ReadonlyMap<PathCheck, Verdict>): Promise<void> {
    const open = verdicts.entries().filter(([check, verdict]) =>
      !this.mustWork(check) && (verdict === "passed" || typeof verdict === "object")
    ).map(([check]) => check);
    for (const checks of Map.groupBy(open, (it) => formatServiceRef(it.services[0])).values()) {
      const passed = checks.filter((each) => verdicts.get(each) === "passed");
      // The service's reconcile pass reports a state that cannot be read.
      const names = await this.#add(checks[0].services[0], passed.map((it) => it.optionalName!))
        .catch((): readonly string[] => []);
      for (const each of checks) if (names.includes(each.optionalName!)) this.#recorded.add(each);
    }
  }

  /** Whether the template requires the path, or the path is known to have worked. */
  mustWork(check: PathCheck): boolean {
    return check.optionalName === undefined || this.#recorded.has(check);
  }

  /** Returns all names. */
  async #add(ref: ServiceRef, names: readonly string[]): Promise<readonly string[]> {
    const document = await changeDocument(this.store.maintenance.paths(ref), (before) => {
      const passed = [...new Set([...before?.passed ?? [], ...names])];
      return passed.length > (before?.passed.length ?? 0)
        ? { passed: passed.slice(-namesMax) }
        : undefined;
    });
    return document?.spec.passed ?? [];
  }
}
