import {
  type Clout,
  CloutIndex,
  hasType,
  Nesting,
  type Policy,
  type Vertex,
} from "../../clout/mod.ts";
import { isProgram, isWorkload } from "../graph/node_kinds.ts";
import { hasDerivedCount } from "../instances/scale.ts";
import { canBackUp } from "./backups.ts";

/**
 * Limits each policy on a substituted node to the inner nodes that can have the policy. The policy's author cannot name the inner
 * nodes, and a port, for example, has no restart rule. If no target would remain, the policy is left to be reported as invalid.
 */
export function withApplicableTargets(clout: Clout): Clout {
  if (!clout.vertexes.values().some(({ substitution }) => substitution)) return clout;
  const [index, nesting] = [new CloutIndex(clout), new Nesting(clout)];
  const policies = clout.service.policies.map((policy) => {
    const prefix = nesting.prefixOf(policy.name);
    const all = index.templatesOf(policy);
    const targets = all.filter((name) =>
      nesting.prefixOf(name) === prefix ||
      index.ofTemplate(name).every((each) => canHave(each, policy))
    );
    return targets.length > 0 && targets.length < all.length ? { ...policy, targets } : policy;
  });
  return { ...clout, service: { ...clout.service, policies } };
}

function canHave(vertex: Vertex, policy: Policy): boolean {
  const is = (name: string): boolean => hasType(policy, `org.khutulun:1.0::${name}`);
  if (is("Redundancy") || is("Placement") && policy.properties.get("each_host") === true) {
    return !hasDerivedCount(vertex);
  }
  if (is("Restart") || is("Isolation")) return isWorkload(vertex);
  if (is("HealthCheck") || is("Control")) return isProgram(vertex);
  return !is("Backup") || canBackUp(vertex);
}
