import type { JsonObject } from "../../../base/mod.ts";

/** Podman's health results do not change any unit, so the agent polls. This is podman's default check interval. */
export const podmanHealthPollMs = 30_000;

/** Whether podman runs its own health check for an instance. */
export function hasPodmanHealth(id: string, attributes: ReadonlyMap<string, JsonObject>): boolean {
  return Boolean(attributes.get(id)?.podman_health);
}
