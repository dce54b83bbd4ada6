/** Converts the settings with which systemd supervises both plain services and quadlets: restarts, timeouts, limits. */
import { Float } from "../../base/mod.ts";
import type { Writable } from "../../yaml/mod.ts";
import { duration, type NodeDraft, size, type TemplatePath } from "../draft/mod.ts";
import type { UnitFile } from "./unit_file.ts";
import type { Setting } from "./unit_syntax.ts";
import { timeSpanMs } from "./words.ts";

/** A unit and the node that it becomes. */
export interface UnitImport {
  readonly unit: UnitFile;
  readonly node: NodeDraft;
  /** Whether the unit runs to completion instead of running continuously. */
  readonly isJob: boolean;
}

/** The closest value of the property `restart` for each value of `Restart=`. */
const restartPolicies: ReadonlyMap<string, string> = new Map([
  ["no", "no"],
  ["always", "always"],
  ["on-success", "always"],
  ["on-failure", "on-failure"],
  ["on-abnormal", "on-failure"],
  ["on-abort", "on-failure"],
  ["on-watchdog", "on-failure"],
]);

const jobRetries = 3;

/** Consumes and converts the supervision settings. A timeout that has no property for this kind of node is left over. */
export function importSupervision(context: UnitImport): void {
  const { unit, node, isJob } = context;
  const description = unit.last("Unit", "Description");
  node.description = description?.value;
  if (description) unit.draft.recordOrigin(description.at, node.at("description"));
  importRestart(context);
  importTimeSpan(context, "RestartSec", isJob ? "retry_delay" : "restart_delay");
  // A quadlet's `StopTimeout=` takes precedence. systemd's timeout then only has to be longer.
  if (node.properties.has("stop_timeout")) unit.ignore("Service", "TimeoutStopSec");
  else importTimeSpan(context, "TimeoutStopSec", "stop_timeout", "TimeoutSec");
  if (isJob) {
    const isOneshot = unit.peek("Service", "Type") === "oneshot";
    if (isOneshot) importTimeSpan(context, "TimeoutStartSec", "time_limit", "TimeoutSec");
    else importTimeSpan(context, "RuntimeMaxSec", "time_limit");
  }
  // Khutulun keeps the state of a job after the job exits.
  unit.ignore("Service", "RemainAfterExit");
  importLimits(context);
}

/** Sets `replaces`, because the installed unit would otherwise keep running alongside the imported node. */
export function replaceInstalledUnit(unit: UnitFile, node: NodeDraft, replaced: string): void {
  node.properties.set("replaces", replaced);
  unit.draft.addNote("decide", {
    at: unit.start,
    key: "replaces",
    service: unit.name,
    place: node.at("properties", "replaces"),
    item: unit.systemdName,
    what: "is stopped permanently when the imported service first starts on its host",
    fix: 'To run both, remove "replaces"',
  });
}

export function setProperty(
  { unit, node }: UnitImport,
  setting: Setting,
  property: string,
  value: Writable,
): TemplatePath {
  const place = node.at("properties", property);
  node.properties.set(property, value);
  unit.draft.recordOrigin(setting.at, place);
  return place;
}

function importRestart(context: UnitImport): void {
  const { unit, node, isJob } = context;
  const settings = unit.all("Service", "Restart");
  for (const setting of settings.filter(({ value }) => !restartPolicies.has(value))) {
    unit.addNote("lost", setting, `Restart=${setting.value} is invalid, and systemd ignores it`, {
      fix: "Use no, always or on-failure",
    });
  }
  const last = settings.findLast(({ value }) => restartPolicies.has(value));
  if (!last) {
    if (settings.length > 0 && !isJob) node.properties.set("restart", "no");
    return;
  }
  const policy = restartPolicies.get(last.value)!;
  if (!isJob) {
    const place = setProperty(context, last, "restart", policy);
    const what = `Restart=${last.value} becomes "${policy}", which restarts in more cases`;
    if (policy !== last.value) unit.addNote("differs", last, what, { place });
  } else if (policy !== "no") {
    const place = setProperty(context, last, "retries", jobRetries);
    const what = `the job is retried at most ${jobRetries} times instead of until it succeeds`;
    unit.addNote("differs", last, what, { place });
  }
}

function importTimeSpan(
  context: UnitImport,
  key: string,
  property: string,
  fallbackKey = key,
): void {
  const { unit } = context;
  const setting = unit.last("Service", key) ?? unit.last("Service", fallbackKey);
  if (!setting) return;
  const milliseconds = timeSpanMs(setting.value);
  // For a timeout, both 0 and infinity mean no limit.
  const isUnlimited = key !== "RestartSec" && (milliseconds === 0 || setting.value === "infinity");
  if (isUnlimited && property === "time_limit") return;
  if (milliseconds === undefined || isUnlimited) {
    unit.addNote("lost", setting, `${setting.key}=${setting.value}: the value is not supported`);
  } else setProperty(context, setting, property, duration(milliseconds));
}

function importLimits(context: UnitImport): void {
  const { unit, node } = context;
  const legacyMemory = unit.last("Service", "MemoryLimit");
  const memory = unit.last("Service", "MemoryMax") ?? legacyMemory;
  if (memory && memory.value !== "infinity") {
    const amount = size(memory.value);
    const what = amount === undefined
      ? "only absolute sizes are supported"
      : node.properties.has("memory_limit") && "Memory= already sets the limit";
    if (what) unit.addNote("lost", memory, `${memory.key}=${memory.value}: ${what}`);
    else setProperty(context, memory, "memory_limit", amount!);
  }
  const quota = unit.last("Service", "CPUQuota");
  const percent = Number(/^(\d+(?:\.\d+)?)%$/.exec(quota?.value ?? "")?.[1]);
  if (quota && percent > 0) setProperty(context, quota, "cpu_limit", new Float(percent / 100));
  else if (quota) {
    unit.addNote("lost", quota, `CPUQuota=${quota.value}: the value is not supported`);
  }
  if (!context.isJob && /^[1-9]\d{0,5}$/.test(unit.peek("Unit", "StartLimitBurst") ?? "")) {
    const limit = Number(unit.last("Unit", "StartLimitBurst")!.value);
    unit.draft.policy(`${node.name}-restarts`, "Restart", node.name, { limit });
  }
}
