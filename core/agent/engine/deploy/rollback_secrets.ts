/** Finds the secret values that a rollback restores. A request names generations of its secrets, and contains no value. */
import { formatServiceRef, type Problem, problem, ProblemError } from "../../../base/mod.ts";
import type { ServiceSpec } from "../../../store/mod.ts";
import { outdatedIn } from "../../services/state/outdated_secrets.ts";
import { observedHere, type ServiceState } from "../../services/state/service_state.ts";
import type { ServiceChange } from "./draft.ts";
import { planSecrets, type SecretsContext } from "./request_secrets.ts";

type Generations = Readonly<Record<string, number>>;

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
): Promise<EarlierSecrets> {
  const { namespace, service } = state.ref;
  const own: Record<string, number> = {};
  for (const [name, generation] of Object.entries(await replacedAfter(context, state, request))) {
    if ((await context.store.secret({ namespace, name }).newest())?.spec.service === service) {
      own[name] = generation;
    }
  }
  return await earlierSecrets(context, state, own);
}

/** Returns the secrets with which an earlier request was deployed. Version 0.1.0 did not record them. */
export async function secretsOfRequest(
  context: SecretsContext,
  state: ServiceState,
  request: number,
  { asked }: ServiceSpec,
): Promise<EarlierSecrets> {
  return await earlierSecrets(
    context,
    state,
    asked.secrets ?? await replacedAfter(context, state, request),
  );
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
): Promise<EarlierSecrets> {
  const { namespace } = state.ref;
  const values: Record<string, string> = {};
  const unavailable: string[] = [];
  /** For each secret that has changed only once, the instances whose processes still have the earlier value. */
  const unaffected = new Map<string, readonly string[]>();
  for (const [name, generation] of Object.entries(generations)) {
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
  const secrets = await planSecrets(context, state, values, unaffected);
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
          fix: `To restore that value: khutulun service rollback ${
            formatServiceRef(ref)
          } --to ${request} --restore-secrets`,
        }
        : {
          why:
            `The value of request ${request} is no longer stored, or this host cannot decrypt it`,
          fix: "If that value differs, put it into your files and deploy them",
        }),
    })
  );
}
