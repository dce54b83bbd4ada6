import { useState } from "preact/hooks";
import { formatServiceRef } from "../../../core/base/mod.ts";
import { affectsService } from "../api/cluster_events.ts";
import { useQuery } from "../api/use_query.ts";
import type { PlanView, ServiceOptions, ServiceRef } from "../api/types.ts";
import { Problems } from "../components/problems.tsx";
import { initialText, InputField, ReplicaField } from "./fields.tsx";
import { Panel } from "./panel.tsx";
import { serviceApiUrl, updateOperation } from "./operations.ts";

/**
 * The user's edits, by field name. They are stored apart from the agent's values, so a refetch does not overwrite them.
 */
type Edits<T> = Readonly<Record<string, T>>;

/** The panel that edits a service's inputs and replica counts. */
export function ChangePanel({ serviceRef, onPlans }: {
  serviceRef: ServiceRef;
  onPlans(plans: readonly PlanView[]): void;
}) {
  const { value: options, error } = useQuery<ServiceOptions>(
    serviceApiUrl(serviceRef, "/options"),
    {
      refetchOn: affectsService(serviceRef),
    },
  );
  const [texts, setTexts] = useState<Edits<string>>({});
  const [counts, setCounts] = useState<Edits<number>>({});
  const inputs = changedValues(
    texts,
    options?.inputs.map((each) => [each.name, initialText(each)]),
  );
  const scale = changedValues(counts, options?.scalable.map((each) => [each.node, each.count]));
  const choice = { ...inputs && { inputs }, ...scale && { scale } };
  const secret = options?.inputs.filter((each) => each.isSecret).map(({ name }) => name);
  return (
    <Panel
      title={`Change ${formatServiceRef(serviceRef)}`}
      operation={inputs || scale ? updateOperation(serviceRef, choice, secret) : undefined}
      onPlans={onPlans}
    >
      {error && !options && <Problems problems={error.problems} />}
      {options && options.inputs.length > 0 && (
        <fieldset>
          <legend>Inputs</legend>
          {options.inputs.map((each) => (
            <InputField
              key={each.name}
              input={each}
              text={texts[each.name] ?? initialText(each)}
              change={(text) => setTexts({ ...texts, [each.name]: text })}
            />
          ))}
        </fieldset>
      )}
      {options && options.scalable.length > 0 && (
        <fieldset>
          <legend>Replicas</legend>
          {options.scalable.map((each) => (
            <ReplicaField
              key={each.node}
              scalable={each}
              value={counts[each.node] ?? each.count}
              change={(count) => setCounts({ ...counts, [each.node]: count })}
            />
          ))}
        </fieldset>
      )}
      {!inputs && !scale && options && <p class="sum">Change a value to preview the plan.</p>}
    </Panel>
  );
}

/** Returns the edits that differ from the current values, or `undefined` if no edit differs. */
function changedValues<T>(
  edits: Edits<T>,
  now: readonly (readonly [string, T])[] | undefined,
): Record<string, T> | undefined {
  const differing = (now ?? []).filter(([name, value]) => name in edits && edits[name] !== value);
  return differing.length > 0
    ? Object.fromEntries(differing.map(([name]) => [name, edits[name]]))
    : undefined;
}
