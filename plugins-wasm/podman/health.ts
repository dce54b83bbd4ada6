import { exec, Item, parseJson } from "../../plugin-pdk/assemblyscript/mod";
import { podmanName } from "./container";

/**
 * The attribute with the result of podman's own health check, usually the image's `HEALTHCHECK`: `starting`, `healthy` or `unhealthy`.
 * The agent polls instances that have it.
 */
export const healthAttribute = "podman_health";

/** Returns podman's health status, or an empty string if the container has no health check of its own. */
export function readHealth(item: Item): string {
  const format = "{{json .State.Health}}";
  const found = exec(["podman", "container", "inspect", "--format", format, podmanName(item.name)]);
  const text = found.stdout.trim();
  return found.isOk && text.startsWith("{") ? parseJson(text).textOr("Status", "") : "";
}

/** The check does not affect readiness: an image that runs another command than its default, such as a worker, often fails it. */
export function healthNotices(item: Item, health: string): string[] {
  if (health != "unhealthy") return [];
  return [
    "Podman reports the container as unhealthy: its own HEALTHCHECK fails. Only a HealthCheck policy affects readiness. " +
    `To see the check's output, run on its host: podman inspect --format '{{json .State.Health}}' ${
      podmanName(item.name)
    }`,
  ];
}
