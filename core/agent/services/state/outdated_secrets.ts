/**
 * Finds the instances that still run with an earlier value of a secret. `secret set` records the process of each
 * instance that reads the secret, and an instance is outdated until that process is replaced. No clocks are compared.
 */
import {
  formatServiceRef,
  type Message,
  message,
  type ServiceRef,
  suggest,
} from "../../../base/mod.ts";
import type { Clout, Vertex } from "../../../clout/mod.ts";
import { type Instance, slotOf } from "../../../plan/mod.ts";
import type { SecretRef, SecretSpec, Store } from "../../../store/mod.ts";
import { argumentSecretsOf } from "./argument_secrets.ts";
import { rerunsForSecret, scriptSecretsOf } from "./script_secrets.ts";
import { secretPropertiesOf, secretsNamedIn, secretsOf, usersOfSecret } from "./secrets_read.ts";
import { observedHere, readServiceStates, type ServiceState } from "./service_state.ts";
import { valueToJson } from "./values.ts";

type Readers = NonNullable<SecretSpec["readers"]>;

/** Instances of one service that run with an earlier value of a secret. */
interface OutdatedInstances {
  readonly service: string;
  readonly instances: readonly string[];
}

/** Returns the running processes that read a secret, except the `unaffected` instances of `service`. */
export async function runningReaders(
  secret: SecretRef,
  store: Store,
  { service, unaffected = [] }: {
    readonly service?: string;
    readonly unaffected?: readonly string[];
  },
): Promise<Readers> {
  const readersIn = (state: ServiceState): string[] =>
    processesOf(state, secret.name).filter((each) =>
      state.ref.service !== service || !unaffected.includes(each.split(" ")[0])
    );
  const states = await readServiceStates(store, await usersOfSecret(secret, store));
  return Object.fromEntries(
    states.map((state) => [state.ref.service, readersIn(state)] as const)
      .filter(([, processes]) => processes.length > 0),
  );
}

export async function outdatedInstances(
  secret: SecretRef,
  { readers = {} }: SecretSpec,
  store: Store,
): Promise<OutdatedInstances[]> {
  const refs = Object.keys(readers).map((service) => ({ namespace: secret.namespace, service }));
  return (await readServiceStates(store, refs)).map((state) => ({
    service: state.ref.service,
    instances: outdatedIn(state, secret.name, readers),
  })).filter(({ instances }) => instances.length > 0);
}

/** Returns the `why` lines for instances that run with an earlier value of a secret. `only` selects one instance. */
export async function explainOutdatedSecrets(
  state: ServiceState,
  store: Pick<Store, "secret">,
  only?: string,
): Promise<{ readonly lines: readonly Message[]; readonly fix?: Message }> {
  const lines: Message[] = [];
  const all = new Set<string>();
  // These instances get the new value when the update continues, and a restart would wait for that too.
  const onHold = new Set(state.instances.filter((each) => each.onHold).map(({ id }) => id));
  for (const name of state.graph ? secretsNamedIn(state.graph.spec.clout).keys() : []) {
    const secret = await store.secret({ namespace: state.ref.namespace, name }).listed();
    const ids = outdatedIn(state, name, secret?.spec.readers ?? {})
      .filter((id) => (only ?? id) === id && !onHold.has(id));
    if (ids.length === 0) continue;
    for (const id of ids) all.add(id);
    lines.push(
      message(
        `${ids.join(", ")} started with an earlier value of secret "${name}". `,
        "To use the new value: ",
        restartCommand(state.ref, ids),
      ),
    );
  }
  return { lines, ...(all.size > 0 && { fix: restartCommand(state.ref, [...all]) }) };
}

function restartCommand(ref: ServiceRef, ids: readonly string[]): Message {
  return suggest(`service restart ${formatServiceRef(ref)} ${ids.join(" ")}`);
}

/** Returns the ids of the instances whose processes are among the recorded `readers` of a secret. */
export function outdatedIn(state: ServiceState, secret: string, readers: Readers): string[] {
  const { service } = state.ref;
  // A surge replica changes its id without a restart.
  const withoutId = (process: string): string => process.slice(process.indexOf(" "));
  const recorded = new Set(Object.hasOwn(readers, service) ? readers[service].map(withoutId) : []);
  return processesOf(state, secret).filter((each) => recorded.has(withoutId(each)))
    .map((each) => each.split(" ")[0]);
}

/**
 * Returns `INSTANCE HOST REVISION PID` for each running process that reads a secret. Jobs read secrets on each run.
 * Only a new revision reruns a setup script, so the slot replaces the pid of an instance with such a script.
 */
function processesOf(state: ServiceState, secret: string): string[] {
  return state.instances.flatMap((instance) => {
    const observed = instance.want === "running" ? observedHere(state, instance) : undefined;
    const pid = scriptsRead(state, instance, secret) ? slotOf(instance) : observed?.attributes.pid;
    const isRunning = observed !== undefined && !["stopped", "absent"].includes(observed.phase);
    return isRunning && pid && reads(state, instance, secret)
      ? [`${instance.id} ${instance.host} ${observed.revision} ${pid}`]
      : [];
  });
}

function scriptsRead({ graph }: ServiceState, { vertex }: Instance, secret: string): boolean {
  const node = graph?.spec.clout.vertexes.get(vertex);
  return node !== undefined &&
    scriptSecretsOf(node, rerunsForSecret).some(([, name]) => name === secret);
}

/** Whether an instance needs a restart to get a secret's new value, for its program or its setup scripts. */
export function reads({ graph }: ServiceState, instance: Instance, secret: string): boolean {
  const node = graph?.spec.clout.vertexes.get(instance.vertex);
  return node !== undefined && nodeReads(graph!.spec.clout, node, secret);
}

/** Whether a node's program or its setup scripts read a secret. */
export function nodeReads(clout: Clout, node: Vertex, secret: string): boolean {
  if (scriptSecretsOf(node, rerunsForSecret).some(([, name]) => name === secret)) return true;
  if (argumentSecretsOf(clout, node).includes(secret)) return true;
  return secretPropertiesOf(node).some((property) => {
    if (property === "build_secrets") return false;
    const properties = { [property]: valueToJson(node.properties.get(property) ?? null) };
    return secretsOf({ types: node.types, properties }, property).some(([, it]) => it === secret);
  });
}
