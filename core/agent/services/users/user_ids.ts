/**
 * User id allocation: a hash table with linear probing in shared storage, with one create-only document for each id.
 *
 * The first candidate is a hash of the service's name. So a plan predicts the id without writing, and a rebuilt cluster usually gives
 * a service its former id.
 */
import {
  fail,
  formatServiceRef,
  LruCache,
  ProblemError,
  type ServiceRef,
} from "../../../base/mod.ts";
import type { Processes } from "../../../ports/mod.ts";
import { sha256, type Store, type UserIdSpec } from "../../../store/mod.ts";
import { findConflict, type ServiceUser, serviceUserIds, serviceUserOf } from "./service_user.ts";

const probesMax = 1_000;

export class UserIds {
  readonly #reserved = new LruCache<ServiceUser>({ entriesMax: 4_096 });

  constructor(
    private readonly store: Pick<Store, "maintenance">,
    private readonly processes: Pick<Processes, "run">,
  ) {}

  /** Returns a service's user. If the service has none yet, `reserve` takes the id, and `predict` writes nothing. */
  async of(ref: ServiceRef, mode: "reserve" | "predict"): Promise<ServiceUser> {
    const key = formatServiceRef(ref);
    const cached = this.#reserved.get(key);
    if (cached) return cached;
    const { min, max } = serviceUserIds;
    const hash = parseInt(sha256(new TextEncoder().encode(key)).slice(-8), 16);
    for (let probe = 0; probe < probesMax; probe++) {
      const user = serviceUserOf(min + (hash + probe) % (max - min + 1));
      let holder = (await this.store.maintenance.userId(user.id).newest())?.spec;
      if (holder === undefined) {
        const isFree = await findConflict(this.processes, ref, user) === undefined;
        if (mode === "predict" && isFree) return user;
        if (mode === "predict") continue;
        holder = await this.#reserve(user.id, isFree ? { service: ref } : {});
      }
      if (holder.service === undefined || formatServiceRef(holder.service) !== key) continue;
      this.#reserved.set(key, user);
      return user;
    }
    fail("AGENT_SERVICE_USER", {
      what: `Cannot give service "${key}" a user`,
      why: `${probesMax} ids between ${min} and ${max} were tried, and all are taken`,
      fix: 'Run its processes as an existing account, with the property "user"',
    });
  }

  /** Whether an id belongs to the user of any service, including deleted services. */
  async isServiceUser(id: number): Promise<boolean> {
    if (id < serviceUserIds.min || id > serviceUserIds.max) return false;
    return (await this.store.maintenance.userId(id).newest())?.spec.service !== undefined;
  }

  /** Returns the winner of the compare-and-swap. */
  async #reserve(id: number, { service }: UserIdSpec): Promise<UserIdSpec> {
    const document = this.store.maintenance.userId(id);
    const spec = service
      ? { service: { namespace: service.namespace, service: service.service } }
      : {};
    try {
      return (await document.write(spec, 0)).spec;
    } catch (error) {
      const isLost = error instanceof ProblemError && error.problem.code === "STATE_CONFLICT";
      const winner = isLost ? await document.at(1) : undefined;
      if (winner === undefined) throw error;
      return winner.spec;
    }
  }
}
