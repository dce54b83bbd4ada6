import { formatServiceRef } from "../../../core/base/mod.ts";
import type { CauseView } from "../api/types.ts";
import { formatCount } from "../format/numbers.ts";
import { Panel } from "./panel.tsx";
import { combineOperations, lifecycleOperation } from "./operations.ts";

/** The panel that restarts all instances that failed for the same cause, across services. */
export function RestartFailedPanel({ cause: { failed } }: { cause: CauseView }) {
  const services = [...Map.groupBy(failed, ({ ref }) => formatServiceRef(ref)).values()];
  const operations = services.map((instances) =>
    lifecycleOperation("restart", instances[0].ref, [...new Set(instances.map(({ id }) => id))])
  );
  const title = failed.length === 1
    ? `Restart ${failed[0].id}`
    : `Restart ${formatCount(failed.length, "instance")}`;
  return <Panel title={title} operation={combineOperations(title, operations)} />;
}
