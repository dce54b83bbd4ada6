/**
 * The secrets of scripts: operation inputs of the form `{ $secret: NAME }`.
 *
 * 1. The compiler leaves the call in the graph.
 * 2. The agent replaces these inputs with the variable `KHUTULUN_SECRETS`, which has only names. Plugins, plans and the
 *    stored teardown operations contain that variable.
 * 3. Immediately before the script starts, the executor adds the values to its environment (`script_commands.ts`).
 */
import {
  type Activity,
  Call,
  type Clout,
  Nesting,
  type Value,
  type ValueMap,
  type Vertex,
} from "../../../clout/mod.ts";
import { isAutomatic, isTeardown } from "../../../plan/mod.ts";
import type { Store } from "../../../store/mod.ts";

/** Lists a script's secrets, as `VARIABLE=SECRET` pairs that are separated by spaces. */
export const secretsVariable = "KHUTULUN_SECRETS";

/** The input that changes with the values of an operation's secrets. It is not a variable of the script. */
export const secretVersionInput = "khutulun.secret_version";

export type ScriptSecret = readonly [variable: string, secret: string];

export function isSecretCall({ name }: Call): boolean {
  return /(^|:)secret$/.test(name);
}

/** Returns the inputs that name a secret. `known` resolves the `$get_input` calls that workflows keep until they run. */
export function secretInputsIn(inputs: ValueMap, known?: ValueMap): ScriptSecret[] {
  const resolve = (value: Value | undefined): Value | undefined =>
    value instanceof Call && value.name === "get_input" ? known?.get(String(value.args[0])) : value;
  return [...inputs].flatMap(([variable, value]) => {
    const isSecret = value instanceof Call && isSecretCall(value);
    const name = isSecret ? resolve(value.args[0]) : undefined;
    return typeof name === "string" ? [[variable, name] as const] : [];
  });
}

export function formatSecretsVariable(secrets: readonly ScriptSecret[]): string {
  return secrets.map(([variable, secret]) => `${variable}=${secret}`).sort().join(" ");
}

/** Returns the secrets that a script's environment names. */
export function secretsInEnvironment(env: Readonly<Record<string, string>> = {}): ScriptSecret[] {
  const pairs = (env[secretsVariable] ?? "").matchAll(/(\w+)=(\S+)/g);
  return [...pairs].map(([, variable, secret]) => [variable, secret]);
}

/** Returns the secrets of the selected scripts of a node and of the relationships whose source it is. */
export function scriptSecretsOf(
  vertex: Vertex,
  isSelected: (operation: string) => boolean = () => true,
): ScriptSecret[] {
  return [vertex, ...vertex.edges].flatMap(({ interfaces }) => [...interfaces.values()])
    .flatMap(({ operations }) => [...operations])
    .filter(([name, { implementation }]) => implementation?.primary && isSelected(name))
    .flatMap(([, { inputs }]) => secretInputsIn(inputs));
}

/** Whether an operation runs again at a restart, if one of its secrets has a new value. */
export function rerunsForSecret(operation: string): boolean {
  return isAutomatic(operation) && !isTeardown(operation) && operation !== "create";
}

/** Returns the secrets that workflows and triggers pass to operations, each with the name of its workflow or policy. */
export function activitySecretsIn(clout: Clout): (readonly [secret: string, owner: string])[] {
  const { policies, workflows = [] } = clout.service;
  const secretsIn = (owner: string, activities: readonly Activity[], defaults: ValueMap) => {
    if (activities.length === 0) return [];
    const nesting = new Nesting(clout);
    const known = new Map([...nesting.inputsOf(nesting.prefixOf(owner)), ...defaults]);
    return activities.flatMap(({ inputs }) => secretInputsIn(inputs, known))
      .map(([, secret]) => [secret, owner] as const);
  };
  return [
    ...workflows.flatMap(({ name, inputs, steps }) =>
      secretsIn(name, steps.flatMap(({ activities }) => activities), inputs)
    ),
    ...policies.flatMap(({ name, triggers = [] }) =>
      secretsIn(name, triggers.flatMap(({ action }) => action), new Map())
    ),
  ];
}

/** Returns the time at which each secret of the setup scripts got its value. The times reveal nothing about the values. */
export async function readSecretVersions(
  store: Pick<Store, "secret">,
  namespace: string,
  { vertexes }: Clout,
): Promise<ReadonlyMap<string, string>> {
  const secrets = [...vertexes.values()].flatMap((each) => scriptSecretsOf(each, rerunsForSecret));
  const versions = new Map<string, string>();
  for (const name of new Set(secrets.map(([, secret]) => secret))) {
    const spec = (await store.secret({ namespace, name }).newest())?.spec;
    if (spec) versions.set(name, spec.unchangedSince ?? spec.at);
  }
  return versions;
}
