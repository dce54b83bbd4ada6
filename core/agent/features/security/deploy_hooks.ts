import type { SecretRef } from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import type { DeployHooks } from "../../engine/deploy_hooks.ts";
import { ownSecrets } from "../../services/state/own_secrets.ts";
import { missingSecrets } from "../../services/state/secrets_read.ts";
import type { TrustHandler } from "./trust/trust_handler.ts";
import {
  formatServiceRef,
  message,
  type Problem,
  problem,
  type ServiceRef,
  suggest,
} from "../../../base/mod.ts";
import { stayingData } from "../../services/data/kept_data.ts";
import { isTeardown } from "../../../plan/mod.ts";
import { scriptSecretsOf } from "../../services/state/script_secrets.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { replacedSecretFacts } from "./secret_facts.ts";
import {
  argumentSecretWarnings,
  invalidArgumentSecrets,
  olderSecretHosts,
} from "./secret_use_checks.ts";
import { siteSecretProblems } from "./site_secrets/secret_checks.ts";

/** The hooks that check, store and remove the secrets of a service. */
export function secretDeployHooks(
  { clock, store }: Pick<AgentContext, "clock" | "store">,
  trust: TrustHandler,
): DeployHooks {
  return {
    async validate(draft) {
      const { clout, instances, isRequested, secrets, state } = draft;
      if (instances === undefined) return invalidArgumentSecrets(clout);
      const missing = await missingSecrets(
        state.ref,
        clout,
        store,
        secrets.map(({ name }) => name),
      );
      if (missing.length > 0 || !isRequested) return missing;
      return [
        ...await olderSecretHosts(store, draft),
        ...argumentSecretWarnings(clout),
        ...await siteSecretProblems(draft, (ref) => trust.openSecret(ref), clock.nowMs()),
      ];
    },
    facts: (change) => replacedSecretFacts(store, change),
    async reserve({ secrets, state: { ref: { namespace, service } } }, by) {
      for (const { name, base64, unaffected, valueId } of secrets) {
        await trust.setSecret({ namespace, name }, { base64, service, unaffected, valueId }, by);
      }
    },
    async afterCommit(result) {
      if (result.outcome !== "deleted" || !result.purge) return [];
      const secrets = await ownSecrets(store, result.state.ref);
      const staying = secrets.length > 0
        ? await stayingData(store, result.state, result.purge)
        : [];
      if (staying.length > 0) return [keptSecretsWarning(result.state.ref, secrets, staying)];
      const needed = teardownSecrets(result.state, secrets);
      for (const secret of secrets.filter((each) => !needed.includes(each))) {
        // The service may have been deployed again since the deletion was committed.
        const request = await store.asked(result.state.ref).newest();
        if (request && !request.spec.deleting) return [];
        await store.removeSecret(secret);
      }
      return needed.map(teardownSecretWarning);
    },
  };
}

/** Returns the secrets that teardown scripts read. These scripts run after the deletion is committed. */
function teardownSecrets({ graph }: ServiceState, secrets: readonly SecretRef[]): SecretRef[] {
  const read = [...graph?.spec.clout.vertexes.values() ?? []]
    .flatMap((vertex) => scriptSecretsOf(vertex, isTeardown));
  return secrets.filter(({ name }) => read.some(([, secret]) => secret === name));
}

function teardownSecretWarning({ namespace, name }: SecretRef): Problem {
  return problem("PLAN_SECRET_KEPT", {
    severity: "warning",
    what: `The secret "${name}" is kept`,
    why: "A teardown script of the service reads it",
    fix: message("After the deletion: ", suggest(`secret remove ${name} --namespace ${namespace}`)),
  });
}

function keptSecretsWarning(
  ref: ServiceRef,
  secrets: readonly SecretRef[],
  directories: readonly string[],
): Problem {
  return problem("PLAN_SECRET_KEPT", {
    severity: "warning",
    what: `These secrets are kept: ${secrets.map(({ name }) => name).join(", ")}`,
    why: `Data of ${directories.join(", ")} stays, and may need them`,
    fix: message(
      "To delete the data and the secrets: ",
      suggest(`data purge ${formatServiceRef(ref)} --volumes --confirm`),
    ),
  });
}
