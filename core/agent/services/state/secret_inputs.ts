/** Hides the values of a service's secret inputs, including the values of its earlier requests. */
import { type JsonObject, redactedText, Redactor } from "../../../base/mod.ts";
import { type Clout, secretInputNames, secretInputValues } from "../../../clout/mod.ts";
import type { Store } from "../../../store/mod.ts";
import type { ServiceState } from "./service_state.ts";

type Service = Pick<ServiceState, "ref" | "asked" | "graph">;

/** Returns the inputs that any request of the service, or the graph `next`, has marked as secret. */
export function secretInputsOf({ asked, graph }: Service, next?: Clout): string[] {
  const marked = [graph?.spec.clout, next].flatMap(secretInputNames);
  return [...new Set([...asked?.spec.asked.secretInputs ?? [], ...marked])].sort();
}

/** Reads shared storage only if the service has secret inputs. */
export async function readSecretInputs(
  store: Pick<Store, "asked">,
  service: Service,
  next?: Clout,
): Promise<string[]> {
  const names = secretInputsOf(service, next);
  if (names.length === 0) return [];
  const values = new Set(secretInputValues([service.graph?.spec.clout, next], names));
  const requests = store.asked(service.ref);
  const generations = service.asked ? await requests.history() : [];
  const earlier = await Promise.all(generations.map((each) => requests.at(each)));
  for (const request of [...earlier, service.asked]) {
    for (const value of names.map((name) => request?.spec.inputs[name])) {
      if (typeof value === "string") values.add(value);
    }
  }
  return [...values];
}

export async function inputRedactor(
  store: Pick<Store, "asked">,
  service: Service,
  next?: Clout,
): Promise<Redactor> {
  return new Redactor(await readSecretInputs(store, service, next));
}

/** Returns a view of a service without the values of its secret inputs. */
export async function hideSecretInputs<View>(
  store: Pick<Store, "asked">,
  service: Service,
  view: View,
): Promise<View> {
  return (await inputRedactor(store, service)).view(view);
}

/** Replaces the values of the named inputs, whatever their type and length. */
export function maskInputs(inputs: JsonObject, names: readonly string[]): JsonObject {
  return Object.fromEntries(
    Object.entries(inputs).map(([name, value]) => [
      name,
      names.includes(name) ? redactedText : value,
    ]),
  );
}
