import type { JsonObject } from "../../../base/mod.ts";

/** No unit changes when the result of podman's own health check does, so the agent polls. This is podman's default interval. */
export const podmanHealthPollMs = 30_000;

/** Whether podman runs a health check of its own for an instance. The podman plugin reports the result in an attribute. */
export function hasPodmanHealth(id: string, attributes: ReadonlyMap<string, JsonObject>): boolean {
  return Boolean(attributes.get(id)?.podman_health);
}
