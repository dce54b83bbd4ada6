/**
 * Secrets that come with a deploy request, such as the passwords of a compose project.
 *
 * 1. The plan compares each value with the stored secret, and restarts the instances that read a changed secret.
 * 2. The deploy stores the changed values after all checks have passed, and before it writes the generation.
 *
 * If the deploy is interrupted between the two writes, the next deploy finds the instances that still have the earlier value.
 */
import { hasCapability } from "../../../base/mod.ts";
import type { AskedSpec, ServiceSpec } from "../../../store/mod.ts";
import { jobSecretNames } from "../../services/state/job_secrets.ts";
import { outdatedIn, reads } from "../../services/state/outdated_secrets.ts";
import { secretsNamedIn } from "../../services/state/secrets_read.ts";
import { observedHere, type ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";
import type { SecretChange } from "../deploy_hooks.ts";
import type { Clout } from "../../../clout/mod.ts";

export interface PlannedSecrets {
  readonly changes: readonly SecretChange[];
  /** The instances to restart, each with the reason. */
  readonly restarts: ReadonlyMap<string, string>;
  /** The generation that each secret has after the deploy. */
  readonly generations: Readonly<Record<string, number>>;
}

export type SecretsContext = Pick<EngineContext, "hooks" | "store">;

/** Compares a request's secrets with the stored secrets. Changes nothing. For `unaffectedBy`, see `SecretChange`. */
export async function planSecrets(
  context: SecretsContext,
  state: ServiceState,
  secrets: Readonly<Record<string, string>>,
  unaffectedBy: ReadonlyMap<string, readonly string[]> = new Map(),
): Promise<PlannedSecrets> {
  const { namespace } = state.ref;
  const changes: SecretChange[] = [];
  const restarts = new Map<string, string>();
  const generations: Record<string, number> = {};
  for (const [name, base64] of Object.entries(secrets)) {
    const { spec: stored, generation = 0 } =
      await context.store.secret({ namespace, name }).newest() ?? {};
    const value = stored && await context.hooks.first("openSecret", { namespace, name });
    const isChanged = value?.toBase64() !== base64;
    const unaffected = unaffectedBy.get(name);
    generations[name] = generation + Number(isChanged);
    if (isChanged) {
      const change = stored ? "update" : "create";
      changes.push({ name, change, base64, unaffected, valueId: generations[name] });
    }
    if (stored === undefined) continue;
    const outdated = outdatedIn(state, name, stored.readers ?? {});
    for (const instance of state.instances) {
      if (instance.want !== "running" || !reads(state, instance, name)) continue;
      if (unaffected?.includes(instance.id)) continue;
      const isRestarting = observedHere(state, instance)?.revision !== instance.revision;
      if (isChanged || outdated.includes(instance.id) && !isRestarting) {
        restarts.set(instance.id, `secret "${name}" has a new value`);
      }
    }
  }
  return { changes, restarts, generations };
}

/**
 * Returns the values of secrets that count for the `once` jobs of a request. A scaling is no release, so it ignores the values that
 * `secret set` has stored since the last deploy.
 */
export async function plannedJobSecrets(
  { deployHooks, store }: Pick<EngineContext, "deployHooks" | "store">,
  { asked, ref: { namespace } }: ServiceState,
  clout: Clout,
  { secrets, isScaling }: { readonly secrets?: PlannedSecrets; readonly isScaling: boolean },
): Promise<ServiceSpec["jobSecrets"]> {
  const names = jobSecretNames(clout);
  if (names.length === 0) return undefined;
  const recorded = asked?.spec.jobSecrets;
  if (await deployHooks.first("hasConfinement", namespace)) {
    const hosts = await Promise.all((await store.hosts()).map((host) => store.host(host).read()));
    if (hosts.some((each) => each && !hasCapability(each, "job-secrets"))) return recorded;
  }
  const ids = new Map<string, number>();
  for (const name of names) {
    const id = secrets?.changes.find((each) => each.name === name)?.valueId ??
      (isScaling
        ? new Map(Object.entries(recorded ?? {})).get(name)
        : (await store.secret({ namespace, name }).newest())?.spec.valueId);
    if (id !== undefined) ids.set(name, id);
  }
  return ids.size > 0 ? Object.fromEntries(ids) : undefined;
}

/** Returns the generations that a request records, from which a rollback restores the values. */
export function recordedSecrets(
  before: AskedSpec | undefined,
  { clout, secrets: planned }: { readonly clout?: Clout; readonly secrets?: PlannedSecrets },
): Pick<AskedSpec, "secrets" | "replacedSecrets"> {
  const used = clout && secretsNamedIn(clout);
  const inherited = Object.entries(before?.secrets ?? {}).filter(([name]) => used?.has(name));
  const secrets = { ...Object.fromEntries(inherited), ...planned?.generations };
  const replaced = planned?.changes.filter(({ change }) => change === "update").map((
    { name },
  ) => [name, secrets[name] - 1]) ?? [];
  return {
    ...(Object.keys(secrets).length > 0 && { secrets }),
    ...(replaced.length > 0 && { replacedSecrets: Object.fromEntries(replaced) }),
  };
}
