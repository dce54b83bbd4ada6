/** Checks the places in which a service uses secrets. */
import { hasCapability, olderAgentProblem, type Problem, problem } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import type { Store } from "../../../store/mod.ts";
import type { ValidatedDraft } from "../../engine/deploy_hooks.ts";
import {
  argumentSecretsOf,
  hasInvalidSecret,
  healthCheckType,
  takesSecretArguments,
} from "../../services/state/argument_secrets.ts";
import { secretCapabilitiesIn } from "../../services/state/secret_capabilities.ts";

/** Returns a problem for each host of a service whose agent cannot deliver the service's secrets. Placement keeps existing instances there. */
export async function olderSecretHosts(
  store: Pick<Store, "host">,
  { clout, instances = [] }: Pick<ValidatedDraft, "clout" | "instances">,
): Promise<Problem[]> {
  const problems: Problem[] = [];
  for (const { capability, use, isNeededBy } of secretCapabilitiesIn(clout)) {
    const nodes = new Set(clout.vertexes.values().filter(isNeededBy).map(({ id }) => id));
    const placed = instances.filter(({ vertex, want }) => want !== "absent" && nodes.has(vertex));
    for (const host of new Set(placed.map((each) => each.host))) {
      const spec = await store.host(host).read();
      if (spec === undefined || hasCapability(spec, capability)) continue;
      const what = `Cannot use ${use} that runs on host "${spec.name}"`;
      problems.push(olderAgentProblem(spec, capability, { what }));
    }
  }
  return problems;
}

export function invalidArgumentSecrets({ service, vertexes }: Clout): Problem[] {
  const checks = service.policies.filter(({ types }) => types.includes(healthCheckType));
  return [...vertexes.values().filter(takesSecretArguments), ...checks]
    .filter(({ properties }) => hasInvalidSecret(properties))
    .map(({ name }) =>
      problem("TRUST_SECRET_INVALID", {
        what: `Cannot use "$secret" in the command of "${name}"`,
        why:
          'The secret needs a valid name that is known at the deploy, and only "$concat" and "$join" can use its value',
        fix:
          'Write the argument as { $secret: NAME }, or as { $concat: ["--password=", { $secret: NAME }] }',
      })
    );
}

/** Returns one warning for all nodes that have a secret in their arguments. */
export function argumentSecretWarnings(clout: Clout): Problem[] {
  const nodes = [...clout.vertexes.values()]
    .filter((each) => argumentSecretsOf(clout, each).length > 0).map(({ id }) => `"${id}"`);
  return nodes.length === 0 ? [] : [problem("PLAN_SECRET_IN_ARGUMENTS", {
    severity: "warning",
    what: `A secret is part of a command of ${nodes.join(", ")}`,
    why: "Users of the host can see the arguments of a running program, as under Docker",
    fix: "If the program can read the secret from a file or a variable, pass it there",
  })];
}
