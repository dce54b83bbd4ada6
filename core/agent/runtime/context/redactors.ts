import { formatServiceRef, Redactor, type ServiceRef } from "../../../base/mod.ts";

type Values = readonly (string | Uint8Array)[];

/**
 * The secret values that this host removes from the messages of each service. Values are grouped by their source: an
 * instance, or a version of the service's inputs. A service without secret values has no entry.
 */
export class Redactors {
  readonly #services = new Map<string, Map<string, Values>>();

  of(ref: ServiceRef): Redactor {
    const sources = this.#services.get(formatServiceRef(ref));
    return sources ? new Redactor([...sources.values()].flat()) : Redactor.none;
  }

  has(ref: ServiceRef, source: string): boolean {
    return this.#services.get(formatServiceRef(ref))?.has(source) ?? false;
  }

  set(ref: ServiceRef, source: string, values: Values): void {
    const key = formatServiceRef(ref);
    this.#services.set(key, (this.#services.get(key) ?? new Map()).set(source, values));
  }

  /** Drops the values of all other sources. */
  retain(ref: ServiceRef, isKept: (source: string) => boolean): void {
    const key = formatServiceRef(ref);
    const sources = this.#services.get(key);
    for (const source of sources?.keys() ?? []) if (!isKept(source)) sources!.delete(source);
    if (sources?.size === 0) this.#services.delete(key);
  }
}
