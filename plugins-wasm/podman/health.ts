import { exec, Item, log, parseJson } from "../../plugin-pdk/assemblyscript/mod";
import { podmanName } from "./names";

/**
 * The attribute with the result of podman's own health check, usually the image's `HEALTHCHECK`: `starting`, `healthy` or `unhealthy`.
 * The value is `unknown` if no inspection of the container has succeeded yet. The agent polls instances that have the attribute.
 */
export const healthAttribute = "podman_health";

/** The containers per command. Each command takes 60 ms or more, and prints the logs of the latest checks. */
const batchMax: i32 = 32;

/** Returns podman's health status by container name. The status is empty if a container has no health check of its own. */
export function readHealth(names: string[]): Map<string, string> {
  const statuses = new Map<string, string>();
  for (let i = 0; i < names.length; i += batchMax) inspect(names.slice(i, i + batchMax), statuses);
  return statuses;
}

function inspect(names: string[], statuses: Map<string, string>): void {
  const format = "{{.Name}} {{json .State.Health}}";
  // A failure causes no step, and the attribute reports it.
  const found = exec(["podman", "container", "inspect", "--format", format].concat(names));
  const lines = found.stdout.trim().split("\n");
  if (!found.isOk || lines.length != names.length) {
    if (names.length == 1) {
      const why = found.failure.length > 0 ? found.failure : found.stderr.trim();
      log("warning", `Cannot read the health status of container ${names[0]}: ${why}`);
    }
    // A container that is gone or locked must not hide the status of the other containers.
    for (let i = 0; names.length > 1 && i < names.length; i++) inspect([names[i]], statuses);
    return;
  }
  for (let i = 0; i < lines.length; i++) {
    const blank = lines[i].indexOf(" ");
    const json = lines[i].substring(blank + 1);
    const status = json.startsWith("{") ? parseJson(json).textOr("Status", "") : "";
    statuses.set(lines[i].substring(0, blank), status);
  }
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
