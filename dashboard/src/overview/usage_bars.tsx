import type { OverviewHost } from "../api/types.ts";
import { formatPercent } from "../format/numbers.ts";

export const nearlyFull = 0.85;
const full = 0.98;

type Usage = NonNullable<OverviewHost["load"]>;
const names = ["cpu", "memory", "disk"] as const satisfies readonly (keyof Usage)[];

/** Usage bars for a host's CPU, memory and disk. A nearly full resource is highlighted and shows its percentage. */
export function UsageBars({ usage }: { usage: Usage }) {
  return (
    <dl class="load">
      {names.map((name) => (
        <div
          key={name}
          class={levelOf(name, usage[name])}
          title={`${name} ${formatPercent(usage[name])}`}
        >
          <dt>
            {name}
            <span class={levelOf(name, usage[name]) ? "" : "visually-hidden"}>
              {formatPercent(usage[name])}
            </span>
          </dt>
          <dd aria-hidden="true">
            <i style={{ width: `${Math.min(1, usage[name]) * 100}%` }} />
          </dd>
        </div>
      ))}
    </dl>
  );
}

/**
 * High CPU usage is never highlighted: it only slows processes down, whereas full memory or a full disk makes them
 * fail.
 */
function levelOf(name: keyof Usage, fraction: number): string {
  if (name === "cpu" || fraction <= nearlyFull) return "";
  return fraction > full ? "full" : "near";
}
