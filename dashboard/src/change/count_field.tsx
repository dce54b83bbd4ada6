import type { ServiceOptions } from "../forms.ts";
import { sentence } from "../words/lists.ts";

export type Scalable = ServiceOptions["scalable"][number];

/** The form field for a node's replica count. */
export function ReplicaField({ scalable: { node, count, min = 0, why }, value, change }: {
  scalable: Scalable;
  value: number;
  change(value: number): void;
}) {
  return (
    <label class="field">
      <span class="label">{node}</span>
      <input
        type="number"
        min={min}
        value={value}
        disabled={why !== undefined}
        onInput={({ currentTarget }) => {
          const wanted = currentTarget.valueAsNumber;
          change(Number.isInteger(wanted) && wanted >= min ? wanted : count);
        }}
      />
      {why !== undefined && <small>{sentence(why)}</small>}
    </label>
  );
}
