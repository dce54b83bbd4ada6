import { type Instance, operationSide, type RunTask } from "../../../../plan/mod.ts";
import type { Clout } from "../../../../clout/mod.ts";
import { wire, type Wiring } from "../../../services/state/wiring.ts";
import { scriptOf } from "./step_builder.ts";

/** Returns a function that finds a task's current host. A relationship's task runs at the end that owns the script. */
export function taskHostResolver(
  clout: Clout,
  instances: readonly Instance[],
): (task: RunTask) => string | undefined {
  let wiring: Wiring | undefined;
  return ({ instance, link, name }) => {
    if (link === undefined) {
      return instances.find(({ id, want }) => id === instance && want !== "absent")?.host;
    }
    wiring ??= wire(clout, instances);
    const found = wiring.byId.get(link);
    const script = found && scriptOf(found.edge, name);
    return script && (operationSide(...script) === "target" ? found.target : found.source).host;
  };
}
