import { type JsonObject, type Problem, problem } from "../../../../base/mod.ts";
import type { ServiceSnapshot } from "../../../services/items/built_item.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { evaluateAll } from "../../../services/state/values.ts";
import { wire } from "../../../services/state/wiring.ts";

/** Returns a service's outputs as far as they are known; those that never will be are problems. */
export function evaluateOutputs(
  snapshot: ServiceSnapshot,
  state: ServiceState,
): {
  readonly outputs: JsonObject;
  /** What those without a value yet wait for, by name. */
  readonly waiting: Readonly<Record<string, string>>;
  readonly problems: readonly Problem[];
} {
  const { clout, instances, attributes, elsewhere } = snapshot;
  const wiring = wire(clout, instances);
  const place = { clout, wiring, instances, attributes, elsewhere, artifactPath: () => undefined };
  const known = evaluateAll(clout.service.outputs, (value) => snapshot.evaluate(value, place));
  const problems = [...known.problems].map(([name, why]) =>
    problem("AGENT_VALUE_WRONG", {
      severity: "warning",
      what: `Cannot evaluate output "${name}"`,
      where: { subject: state.ref.service },
      why,
      fix: "Correct the template, then deploy again",
    })
  );
  return { outputs: known.json, waiting: Object.fromEntries(known.waits), problems };
}
