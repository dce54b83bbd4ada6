import { Answer, Host, Item, Json, readFile } from "../../plugin-pdk/assemblyscript/mod";
import { ContainerFile } from "./container_file";
import { Options } from "./options";
import { isPod } from "./pod_members";

/**
 * Reports resource limits that have no effect. Without a quadlet, a rootless container runs outside its unit's control
 * group.
 */
export function reportIneffectiveLimits(
  answer: Answer,
  item: Item,
  form: ContainerFile,
  host: Host,
): void {
  if (host.systemd != "user" || form.isQuadlet || isPod(item)) return;
  const names = ["memory_limit", "cpu_limit"];
  const idle = Json.object();
  for (let i = 0; i < names.length; i++) {
    const limit = item.properties.find(names[i]);
    if (limit === null || limit.isNull) continue;
    idle.setText(names[i], "podman before 4.6 runs the containers of users outside of their units");
  }
  if (idle.keys().length > 0) answer.attribute("idle_limits", idle);
}

/** Without the pids controller there is no limit to lift, and runc would fail. */
export function dropNeedlessLimit(options: Options): void {
  const unlimited = "--pids-limit=-1";
  if (!options.has(unlimited)) return;
  const controllers = readFile("/sys/fs/cgroup/cgroup.controllers");
  if (controllers !== null && !controllers.text.includes("pids")) options.remove(unlimited);
}
