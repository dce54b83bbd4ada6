import type { InstanceView } from "../api/types.ts";
import { FolderIcon, NetworkIcon } from "../components/icons.tsx";
import { StatusIcon } from "../components/status_icon.tsx";
import { shouldRun } from "../states.ts";
import { formatList } from "../format/text.ts";
import { formatCount, formatNumber } from "../format/numbers.ts";
import type { Box } from "./boxes.ts";
import { instanceSuffix, isHealthy } from "./boxes.ts";
import { rowsMax } from "./box_sizes.ts";

export interface SelectionProps {
  readonly selected: InstanceView | undefined;
  /** The ids of the instances that the displayed plan affects. */
  readonly affected: ReadonlySet<string>;
  onSelect(instance: InstanceView): void;
}

interface BoxProps extends SelectionProps {
  readonly box: Box;
  readonly isCollapsed: boolean;
  /** The node's dependencies that are not ready. */
  readonly unreadyDependencies: readonly string[];
  readonly ports: ReadonlyMap<string, string>;
}

/** Renders one node of the graph with its instances, or as a single line if the box is collapsed. */
export function BoxView(props: BoxProps) {
  const { box, isCollapsed, unreadyDependencies, selected, onSelect } = props;
  const { id, instances, resources, edges, nodes } = box;
  if (isCollapsed) {
    return (
      <button
        type="button"
        data-stop
        class="box collapsed"
        title={id}
        onClick={() => onSelect(instances[0])}
      >
        <StatusIcon state={isHealthy(box) ? "ready" : "failed"} />
        <span class="node">{id}</span>
        <small>
          {nodes
            ? formatCount(nodes, "node")
            : instances.length > 1 && formatNumber(instances.length)}
        </small>
      </button>
    );
  }
  const hasFailed = instances.some(({ state }) => state === "failed");
  const isActive = selected !== undefined && instances.includes(selected);
  const isTruncated = instances.length > rowsMax;
  const shown = instances.slice(0, isTruncated ? rowsMax - 1 : rowsMax);
  const isWaiting = instances.some(({ state }) => state === "waits");
  return (
    <section class={`box ${hasFailed ? "bad" : ""} ${isActive ? "on" : ""}`} aria-label={id}>
      <h2 title={id}>
        <span class="node">{id}</span>
        <small>{headerText(box)}</small>
      </h2>
      {shown.map((instance) => (
        <InstanceRow key={`${instance.id} ${instance.host}`} instance={instance} {...props} />
      ))}
      {isTruncated && (
        <p class="more">and {formatCount(instances.length - shown.length, "more", "more")}</p>
      )}
      {resources.map((held) => (
        <p key={held} class="held" title={held}>
          {box.networks?.has(held) ? <NetworkIcon /> : <FolderIcon />}
          <span class="node">{held}</span>
        </p>
      ))}
      {edges.length > 0 && (
        <p class="dependencies">
          {isWaiting && unreadyDependencies.length > 0
            ? `waiting for ${formatList(unreadyDependencies)}`
            : `depends on ${formatList(edges.map(({ target }) => target))}`}
        </p>
      )}
    </section>
  );
}

function headerText({ instances, type }: Box): string {
  const wanted = instances.filter(shouldRun);
  if (instances.length === 1) return type === "Process" ? "" : type;
  return `${formatNumber(wanted.filter(({ state }) => state === "ready").length)} of ${
    formatNumber(wanted.length)
  }`;
}

function InstanceRow(
  { instance, box, ports, selected, affected, onSelect }: BoxProps & { instance: InstanceView },
) {
  const isActive = selected === instance;
  const isAffected = affected.has(instance.id);
  return (
    <button
      type="button"
      data-stop
      class={`instance-row ${isActive ? "on" : ""} ${isAffected ? "affected" : ""}`}
      aria-pressed={isActive}
      title={`${instance.id} on ${instance.host}`}
      onClick={() => onSelect(instance)}
    >
      {isAffected
        ? <i class="will" role="img" aria-label="will change">~</i>
        : <StatusIcon state={instance.state} />}
      <span class="node">
        <i class="visually-hidden">{instance.id} on</i>
        {box.instances.length > 1 && <small aria-hidden="true">{instanceSuffix(instance)}</small>}
        {instance.host || "not placed"}
      </span>
      <code>{ports.get(instance.id)}</code>
    </button>
  );
}
