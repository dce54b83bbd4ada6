import { HostLossPreview } from "./host_loss_preview.tsx";
import { Panel } from "./panel.tsx";
import { hostOperation, markLostOperation } from "./operations.ts";

/** The values of the `do` query parameter that open a panel on the host page. */
export const hostActions: readonly string[] = ["cordon", "uncordon", "drain", "lost"];

export function HostPanel({ action, host }: { action: string; host: string }) {
  if (action === "cordon") {
    return (
      <Panel title={`Cordon ${host}`} operation={hostOperation(host, "cordon", { cordoned: true })}>
        <p class="sum">
          No new instances will be placed on this host. Existing instances keep running.
        </p>
      </Panel>
    );
  }
  if (action === "uncordon") {
    const operation = hostOperation(host, "uncordon", { cordoned: false });
    return (
      <Panel title={`Uncordon ${host}`} operation={operation}>
        <p class="sum">New instances can be placed on this host again.</p>
      </Panel>
    );
  }
  if (action === "drain") {
    return (
      <Panel title={`Drain ${host}`} operation={hostOperation(host, "drain", { drained: true })}>
        <p class="sum">
          This host's instances will move to other hosts, and no new instances will be placed on it.
        </p>
      </Panel>
    );
  }
  return (
    <Panel title={`Mark ${host} as lost`} operation={markLostOperation(host)} confirmName={host}>
      <p class="sum">
        This host's instances will be replaced on other hosts immediately, without the data that is
        stored only on this host. Continue only if the host is permanently gone.
      </p>
      <HostLossPreview host={host} />
    </Panel>
  );
}
