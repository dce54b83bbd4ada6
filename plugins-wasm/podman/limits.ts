import { Answer, Host, Item, Json, JsonKind, readFile } from "../../plugin-pdk/assemblyscript/mod";
import { ContainerFile } from "./container_file";
import { Options } from "./options";
import { isPod } from "./pod_members";
import { bytesOf } from "../_shared/size";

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

/** Podman refuses a smaller memory limit. */
const memoryBytesMin: i64 = 6 * 1024 * 1024;

/**
 * Repeats the unit's limits in the container's own control group. A container cannot see the unit's group, so runtimes such
 * as Java would size their heaps and thread pools for the whole host. A running container gets them at its next restart.
 */
export function showLimits(options: Options, item: Item, form: ContainerFile, host: Host): void {
  const memory = item.properties.find("memory_limit");
  const cpus = item.properties.find("cpu_limit");
  if (
    memory === null && cpus === null || host.systemd != "system" || options.hasFlag("--cgroups")
  ) return;
  const file = readFile("/sys/fs/cgroup/cgroup.controllers");
  if (file === null) return;
  const controllers = file.text.trim().split(" ");
  const isNew = !form.hasRevision(item.revision);
  const bytes: i64 = memory === null ? 0 : bytesOf(memory) as i64;
  const hasMemory = options.hasFlag("--memory") || options.hasFlag("-m");
  if (
    bytes >= memoryBytesMin && controllers.includes("memory") && !hasMemory &&
    (isNew || form.text.includes(`--memory=${bytes}`))
  ) {
    options.add("", "--memory", bytes.toString());
  }
  const hasQuota = options.hasFlag("--cpus") || options.hasFlag("--cpu-quota") ||
    options.hasFlag("--cpu-period");
  if (
    cpus === null || cpus.kind != JsonKind.Number || cpus.asNumber() < 0.01 ||
    !controllers.includes("cpu") || hasQuota
  ) return;
  if (isNew || form.text.includes(`--cpus=${cpus.asNumber()}`)) {
    options.add("", "--cpus", cpus.asNumber().toString());
  }
}
