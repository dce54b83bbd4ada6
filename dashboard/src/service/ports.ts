import type { ConnectionView, InstanceView } from "../forms.ts";

/** Maps each instance id to the port that the instance listens on. */
export function portsOf(
  instances: readonly InstanceView[],
  connections: readonly ConnectionView[],
): ReadonlyMap<string, string> {
  const ports = new Map(
    instances.flatMap(({ id, attributes: { port }, runs }) =>
      port === undefined || runs ? [] : [[id, String(port)]]
    ),
  );
  const found = new Map<string, string>();
  for (const { source, target } of connections) {
    const port = ports.get(target);
    if (port !== undefined && !found.has(source)) found.set(source, `:${port}`);
  }
  return found;
}
