import { formatServiceRef } from "../../../core/base/mod.ts";
import type { InstanceView } from "../api/types.ts";
import { Age } from "../components/age.tsx";
import { StatusIcon } from "../components/status_icon.tsx";
import { ServiceName } from "../components/service_name.tsx";
import { serviceUrl } from "../routes.ts";
import { byState } from "../states.ts";

/** The table of a host's processes, grouped by service, unhealthy services first. */
export function ProcessTable({ placed }: { placed: readonly InstanceView[] }) {
  const services = [
    ...Map.groupBy(placed.filter(({ runs }) => runs), ({ ref }) => formatServiceRef(ref)),
  ]
    .map(([name, instances]) => ({
      name,
      instances: instances.toSorted((a, b) =>
        byState(a.state, b.state) || a.id.localeCompare(b.id)
      ),
    }))
    .toSorted((a, b) =>
      byState(a.instances[0].state, b.instances[0].state) || a.name.localeCompare(b.name)
    );
  if (services.length === 0) return <p class="sheet none">No processes run on this host.</p>;
  return (
    <table class="sheet">
      <thead>
        <tr>
          <th scope="col">Service</th>
          <th scope="col">Instance</th>
          <th scope="col" class="wide-only">Age</th>
        </tr>
      </thead>
      {services.map(({ name, instances }) => (
        <tbody key={name}>
          {instances.map((instance, at) => (
            <tr key={instance.id}>
              {at === 0 && (
                <th scope="rowgroup" rowSpan={instances.length}>
                  <a href={serviceUrl(instance.ref)}>
                    <ServiceName serviceRef={instance.ref} />
                  </a>
                </th>
              )}
              <td>
                <a
                  data-stop
                  class="instance-link"
                  href={serviceUrl(instance.ref, { at: instance.id, on: instance.host })}
                >
                  <StatusIcon state={instance.state} />
                  <span class="node">{instance.id}</span>
                  {instance.state !== "ready" && (
                    <small class={`less ${instance.state}`}>{instance.phase}</small>
                  )}
                </a>
              </td>
              <td class="wide-only">{instance.since && <Age at={instance.since} />}</td>
            </tr>
          ))}
        </tbody>
      ))}
    </table>
  );
}
