import { Answer, Host, Item, Json, readFile } from "../../plugin-pdk/assemblyscript/mod";
import { probe } from "../_shared/probe";
import { Definition } from "./definition";
import { systemctl } from "./unit_state";

const controlGroups = "/sys/fs/cgroup";

/** Returns the `[Service]` lines for memory and CPU limits (systemd.resource-control(5)). */
export function limitLines(definition: Definition): string[] {
  const lines: string[] = [];
  if (definition.memoryMax > 0) lines.push(`MemoryMax=${sizeText(definition.memoryMax)}`);
  if (definition.cpusMax > 0) {
    lines.push(`CPUQuota=${Math.max(1, Math.round(definition.cpusMax * 100)) as i64}%`);
  }
  return lines;
}

/** Whether an item has a memory or CPU limit. */
export function isLimited(item: Item): bool {
  return item.properties.has("memoryMax") || item.properties.has("cpusMax");
}

/**
 * Returns the item's limits that have no effect on this host, each with the reason.
 *
 * @param missing The result of `missingControllers`.
 */
export function ineffectiveLimits(item: Item, host: Host, missing: string[]): Json {
  const idle = Json.object();
  if (item.properties.has("memoryMax") && missing.includes("memory")) {
    idle.setText("memory_limit", ineffectiveReason(host, "memory"));
  }
  if (item.properties.has("cpusMax") && missing.includes("cpu")) {
    idle.setText("cpu_limit", ineffectiveReason(host, "cpu"));
  }
  return idle;
}

/** Returns a suffix for a step description that lists the ineffective limits. Empty if all limits take effect. */
export function ineffectiveSuffix(idle: Json): string {
  const names = idle.keys();
  return names.length == 0 ? "" : ` (no effect on this host: ${names.join(", ")})`;
}

/** Reports the ineffective limits, or clears an earlier report. */
export function reportLimits(answer: Answer, item: Item, idle: Json): void {
  const isReported = idle.keys().length > 0 || item.attributes.has("idle_limits");
  if (isReported) answer.attribute("idle_limits", idle);
}

function ineffectiveReason(host: Host, controller: string): string {
  return host.systemd == "none"
    ? "only systemd enforces the limit, and it does not run on that host"
    : `systemd cannot use the control group controller "${controller}" there`;
}

/** Returns the cgroup controllers, out of `memory` and `cpu`, that systemd cannot use on this host. */
export function missingControllers(host: Host): string[] {
  const both = ["memory", "cpu"];
  if (host.systemd == "none") return both;
  const file = readFile(`${controlGroups}${groupOf(host)}/cgroup.controllers`);
  if (file !== null) return without(both, file.text.trim().split(" "));
  // Fall back to cgroup v1, which user instances of systemd cannot use. A simulated host has neither file.
  const first = readFile("/proc/cgroups");
  if (first === null) return [];
  return host.systemd == "user" ? both : without(both, enabledIn(first.text));
}

/** Returns the control group of the user's systemd instance. The system instance uses the root group. */
function groupOf(host: Host): string {
  if (host.systemd != "user") return "";
  const shown = probe(systemctl(host, ["show", "--property=ControlGroup", "--"])).stdout.trim();
  return shown.startsWith("ControlGroup=/") ? shown.substring(13) : "";
}

/** Returns the enabled controllers in /proc/cgroups. The last of a line's tab-separated fields is the enabled flag. */
function enabledIn(text: string): string[] {
  const found: string[] = [];
  const lines = text.split("\n");
  for (let i = 0; i < lines.length; i++) {
    const words = lines[i].split("\t");
    if (words.length > 3 && words[3] == "1") found.push(words[0]);
  }
  return found;
}

function without(words: string[], others: string[]): string[] {
  const left: string[] = [];
  for (let i = 0; i < words.length; i++) if (!others.includes(words[i])) left.push(words[i]);
  return left;
}

/** Formats a size for systemd with the largest unit that divides it exactly, such as `512M`. */
function sizeText(bytes: i64): string {
  const units = ["", "K", "M", "G", "T"];
  let amount = bytes;
  let unit = 0;
  while (unit < units.length - 1 && amount % 1024 == 0) {
    amount /= 1024;
    unit++;
  }
  return `${amount}${units[unit]}`;
}
