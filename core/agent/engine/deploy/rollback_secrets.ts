/**
 * Finds the secret values that a rollback restores. A request names generations of its secrets, and contains no value.
 * The copy of an account's password is never restored, because the server accepts only its current password.
 */
import {
  formatServiceRef,
  message,
  type Problem,
  problem,
  ProblemError,
  suggest,
} from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import type { ServiceSpec } from "../../../store/mod.ts";
import { outdatedIn, reads } from "../../services/state/outdated_secrets.ts";
import { observedHere, type ServiceState } from "../../services/state/service_state.ts";
import { comparePasswords, passwordCopiesIn } from "./accounts.ts";
import type { ServiceChange } from "./draft.ts";
import { planSecrets, type SecretsContext } from "./request_secrets.ts";

type Generations = Readonly<Record<string, number>>;

type SecretsChange = Pick<ServiceChange, "secrets" | "revisions">;

export interface EarlierSecrets {
  /** The part of the rollback that restores the secrets whose value differs. */
  readonly change: Required<Pick<ServiceChange, "secrets">> & Pick<ServiceChange, "revisions">;
  /** The secrets whose earlier value was pruned, or cannot be decrypted on this host. */
  readonly unavailable: readonly string[];
}

/** Returns the secrets that the deploys after a request have replaced, except those that someone else has set since. */
export async function secretsBeforeUpdate(
  context: SecretsContext,
  state: ServiceState,
  request: number,
  target: Clout | undefined,
): Promise<EarlierSecrets> {
  const { namespace, service } = state.ref;
  const own: Record<string, number> = {};
  for (const [name, generation] of Object.entries(await replacedAfter(context, state, request))) {
    if ((await context.store.secret({ namespace, name }).newest())?.spec.service === service) {
      own[name] = generation;
    }
  }
  return await earlierSecrets(context, state, own, target);
}

/** Returns the secrets with which an earlier request was deployed. Version 0.1.0 did not record them. */
export async function secretsOfRequest(
  context: SecretsContext,
  state: ServiceState,
  request: number,
  { asked }: ServiceSpec,
  target: Clout | undefined,
): Promise<EarlierSecrets> {
  return await earlierSecrets(
    context,
    state,
    asked.secrets ?? await replacedAfter(context, state, request),
    target,
  );
}

/** Adds the current passwords of the accounts in `target` to a rollback. A copy stays unchanged if its server is unavailable. */
export async function withCurrentPasswords(
  context: SecretsContext,
  deployed: ServiceState,
  target: Clout | undefined,
  { secrets, revisions }: SecretsChange,
): Promise<SecretsChange> {
  const passwords = await comparePasswords(context, deployed.ref, target);
  if (passwords.length === 0) return { secrets, revisions };
  // An instance that the failed update has not reached still reads a copy that the deployed graph has dropped.
  const graph = deployed.graph!;
  const state = { ...deployed, graph: { ...graph, spec: { ...graph.spec, clout: target! } } };
  const values = Object.fromEntries(passwords.map(({ copy, base64 }) => [copy, base64]));
  const copies = await planSecrets(context, state, values);
  // The pending restart of an instance with an earlier password must not be cancelled.
  const remaining = new Map(revisions);
  for (const { copy: name, isOutdated } of passwords) {
    const stored = await context.store.secret({ namespace: state.ref.namespace, name }).newest();
    const ids = isOutdated
      ? state.instances.filter((each) => reads(state, each, name)).map(({ id }) => id)
      : outdatedIn(state, name, stored?.spec.readers ?? {});
    for (const id of ids) remaining.delete(id);
  }
  return {
    secrets: {
      changes: [...secrets?.changes ?? [], ...copies.changes],
      restarts: new Map([...secrets?.restarts ?? [], ...copies.restarts]),
      generations: { ...secrets?.generations, ...copies.generations },
    },
    ...(remaining.size > 0 && { revisions: remaining }),
  };
}

async function replacedAfter(
  { store }: SecretsContext,
  { asked, ref }: ServiceState,
  request: number,
): Promise<Generations> {
  const replaced = {};
  for (let later = asked!.generation; later > request; later--) {
    Object.assign(replaced, (await store.asked(ref).at(later))?.spec.asked.replacedSecrets);
  }
  return replaced;
}

async function earlierSecrets(
  context: SecretsContext,
  state: ServiceState,
  generations: Generations,
  target: Clout | undefined,
): Promise<EarlierSecrets> {
  const { namespace } = state.ref;
  const values: Record<string, string> = {};
  const unavailable: string[] = [];
  /** For each secret that has changed only once, the instances whose processes still have the earlier value. */
  const unaffected = new Map<string, readonly string[]>();
  const copies = [target, state.graph?.spec.clout].flatMap((it) => passwordCopiesIn(state.ref, it));
  for (const [name, generation] of Object.entries(generations)) {
    if (copies.includes(name)) continue;
    const current = await context.store.secret({ namespace, name }).newest();
    if (current?.generation === generation) continue;
    try {
      // `planSecrets` must be able to decrypt the current value too.
      await context.hooks.first("openSecret", { namespace, name });
      values[name] = (await context.hooks.first("openSecret", { namespace, name }, generation))!
        .toBase64();
    } catch (error) {
      if (!(error instanceof ProblemError && error.problem.code.startsWith("TRUST_"))) throw error;
      unavailable.push(name);
    }
    if (current?.generation === generation + 1) {
      const older =
        (await context.store.secret({ namespace, name }).at(generation))?.spec.readers ?? {};
      const stale = outdatedIn(state, name, older);
      unaffected.set(
        name,
        outdatedIn(state, name, current.spec.readers ?? {}).filter((id) => !stale.includes(id)),
      );
    }
  }
  const planned = await planSecrets(context, state, values, unaffected);
  const changes = await Promise.all(planned.changes.map(async (each) => {
    const earlier = await context.store.secret({ namespace, name: each.name })
      .at(generations[each.name]);
    return { ...each, valueId: earlier?.spec.valueId };
  }));
  const secrets = { ...planned, changes };
  // Cancel the restarts that the failed update has not reached.
  const spared = new Set([...unaffected.values()].flat());
  const revisions = new Map(
    state.instances.filter(({ id, want }) =>
      want === "running" && spared.has(id) && !secrets.restarts.has(id)
    )
      .map((each) => [each.id, observedHere(state, each)!.revision]),
  );
  return { change: { secrets, ...(revisions.size > 0 && { revisions }) }, unavailable };
}

/** Reports the secrets that a manual rollback leaves at their current value. */
export function keptSecretProblems(
  { ref }: ServiceState,
  request: number,
  { change, unavailable }: EarlierSecrets,
  restores: boolean,
): Problem[] {
  const differing = restores ? [] : change.secrets.changes.map(({ name }) => name);
  return [...differing, ...unavailable].map((name) =>
    problem("PLAN_SECRET_KEPT", {
      severity: restores ? "error" : "warning",
      what: restores
        ? `Cannot restore the secret "${name}"`
        : `The secret "${name}" keeps its current value`,
      ...(differing.includes(name)
        ? {
          why: `Request ${request} was deployed with another value`,
          fix: message(
            "To restore that value: ",
            suggest(`service rollback ${formatServiceRef(ref)} --to ${request} --restore-secrets`),
          ),
        }
        : {
          why:
            `The value of request ${request} is no longer stored, or this host cannot decrypt it`,
          fix: "If that value differs, put it into your files and deploy them",
        }),
    })
  );
}
