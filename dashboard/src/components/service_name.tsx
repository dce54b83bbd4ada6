import type { ServiceRef } from "../api/types.ts";

/** A service's name, prefixed with its namespace unless the namespace is `default`. */
export function ServiceName({ serviceRef: { namespace, service } }: { serviceRef: ServiceRef }) {
  return (
    <>
      {namespace !== "default" && <span class="namespace">{namespace}/</span>}
      {service}
    </>
  );
}
