import type { ConfinementSpec, Store } from "../../../store/mod.ts";

/** Returns the confinement whose rules bind a namespace, or `undefined` if there is none. Throws if the document is unreadable. */
export async function readConfinement(
  store: Store,
  namespace: string,
): Promise<ConfinementSpec | undefined> {
  const spec = (await store.maintenance.confinement(namespace).newest())?.spec;
  return spec?.stage === "unconfined" ? undefined : spec;
}

/** Whether deployers may work in a namespace: the rules bind it, and its existing services were verified. */
export async function isConfined(store: Store, namespace: string): Promise<boolean> {
  return (await readConfinement(store, namespace))?.stage === "confined";
}
