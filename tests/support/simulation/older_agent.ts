import { parse, stringify } from "yaml";
import type { CapabilityFields } from "../../../core/base/mod.ts";
import type { TestCluster } from "./test_cluster.ts";

/** Rewrites a host's document as an agent of version 0.1.0 without the given field would have written it. */
export function makeAgentOlder(
  { shared }: TestCluster,
  host: string,
  field: keyof CapabilityFields,
): void {
  const path = `/hosts/${host}/host.yaml`;
  const { digest: _digest, spec: { capabilities: _list, [field]: _field, ...spec }, ...header } =
    parse(shared.texts()[path]);
  const text = stringify({ ...header, spec: { ...spec, version: "0.1.0" } });
  shared.remove(path);
  shared.writeNew(path, new TextEncoder().encode(text), 0o644);
}
