/** Translates the keys of [Container] that need no other file. */
import { parseDurationMs } from "../../base/mod.ts";
import { YamlList, type YamlNode, type YamlScalar } from "../../yaml/mod.ts";
import { scalarAt, scalarText } from "../compose/mod.ts";
import { assignmentsNode, type Fields, listNode, mapNode, partOf } from "./model_nodes.ts";
import type { QuadletSection } from "./quadlet_section.ts";

/** Returns Compose keys, and the keys `EnvironmentFile` and `Secret` of `quadletKeys`. */
export function containerFields(section: QuadletSection): Fields {
  noteDifferences(section);
  const entrypoint = section.single("Entrypoint");
  const noNewPrivileges = section.boolean("NoNewPrivileges");
  const environmentFiles = section.read("EnvironmentFile", "arguments")
    .map((each) => section.expand(each, section.absolute(each.value)));
  return {
    pull_policy: section.single("Pull"),
    entrypoint: entrypoint && listNode(jsonWords(entrypoint) ?? [entrypoint]),
    command: commandOf(section),
    working_dir: section.single("WorkingDir"),
    user: userOf(section),
    environment: assignmentsNode(section.assignments("Environment")),
    EnvironmentFile: listNode(environmentFiles),
    Secret: listNode(section.values("Secret", "arguments")),
    labels: assignmentsNode(section.assignments("Label")),
    cap_drop: listNode(section.values("DropCapability", "words")),
    cap_add: listNode(section.values("AddCapability", "words")),
    devices: listNode(devicesOf(section)),
    security_opt: noNewPrivileges?.value
      ? listNode([scalarAt("no-new-privileges", noNewPrivileges)])
      : undefined,
    mem_limit: section.single("Memory"),
    stop_grace_period: stopTimeoutOf(section),
    healthcheck: healthcheckOf(section),
  };
}

/** Consumes the keys that have one fixed value in Khutulun, and reports any other value. */
function noteDifferences(section: QuadletSection): void {
  for (const driver of section.read("LogDriver", "single")) {
    if (/^(journald|passthrough)$/.test(driver.value)) continue;
    section.addNote("differs", driver, `logs go to the journal instead of "${driver.value}"`);
  }
  for (const notify of section.read("Notify", "single")) {
    // An instance with a health check is ready when the check passes, as with `Notify=healthy`.
    if (/^healthy$/i.test(notify.value) || !section.boolean("Notify")?.value) continue;
    const what = "the container counts as ready without waiting for its readiness notification";
    section.addNote("differs", notify, what, "To wait for readiness, add a HealthCheck policy");
  }
  for (const start of section.read("StartWithPod", "single")) {
    if (section.boolean("StartWithPod")?.value) continue;
    section.addNote("differs", start, "the container starts with its pod");
  }
}

function commandOf(section: QuadletSection): YamlNode | undefined {
  const words = section.read("Exec", "command").flatMap((word) => section.expandWords(word));
  const [first] = words;
  // The converter allows no inputs in a list that starts where its words start: Compose splits such a list after
  // interpolation. systemd splits before it expands variables.
  return first && new YamlList(words, first.source, first.start + 1, first.end);
}

function userOf(section: QuadletSection): YamlScalar | undefined {
  const [user] = section.read("User", "single");
  if (!user) return undefined;
  const [group] = section.read("Group", "single");
  return section.expand(user, group ? `${user.value}:${group.value}` : user.value);
}

function devicesOf(section: QuadletSection): readonly YamlNode[] {
  return section.read("AddDevice", "words").map((setting) => {
    const device = section.expand(setting, setting.value.replace(/^-/, ""));
    const [source, second, third] = scalarText(device).split(":");
    if (setting.value.startsWith("-")) {
      const what = "is no longer optional: the container does not start without the device";
      section.unit.addNote("differs", setting, what, { item: source });
    }
    const hasTarget = second?.startsWith("/");
    return mapNode({
      source: scalarAt(source, device),
      target: scalarAt(hasTarget ? second : source, device),
      permissions: scalarAt((hasTarget ? third : second) ?? "rwm", device),
    }, device);
  });
}

function stopTimeoutOf(section: QuadletSection): YamlScalar | undefined {
  const seconds = validated(section, "StopTimeout", (text) => /^\d+$/.test(text));
  return seconds && scalarAt(`${seconds.value}s`, seconds);
}

function healthcheckOf(section: QuadletSection): YamlNode | undefined {
  const command = section.single("HealthCmd");
  // podman applies the other keys only together with a command, so they stay unconsumed.
  if (!command) return undefined;
  const duration = (key: string) =>
    validated(section, key, (text) => parseDurationMs(text) !== undefined);
  const retries = validated(section, "HealthRetries", (text) => /^\d+$/.test(text));
  const action = validated(
    section,
    "HealthOnFailure",
    (text) => /^(none|kill|restart|stop)$/.test(text),
  );
  return mapNode({
    test: listNode(healthTest(command)),
    interval: duration("HealthInterval"),
    timeout: duration("HealthTimeout"),
    retries: retries && scalarAt(BigInt(scalarText(retries)), retries),
    start_period: duration("HealthStartPeriod"),
    restart: action && action.value !== "none" ? scalarAt(true, action) : undefined,
  }, command);
}

/** Converts `--health-cmd`, which is a JSON array or a shell command, and may start with a keyword of Compose. */
function healthTest(command: YamlScalar): readonly YamlScalar[] {
  const text = scalarText(command);
  const words = jsonWords(command);
  const keyword = (words ? scalarText(words[0]) : text.split(" ")[0]).toUpperCase();
  const word = (value: string) => partOf(command, value);
  if (keyword === "NONE") return [word(keyword)];
  if (keyword !== "CMD" && keyword !== "CMD-SHELL") {
    return [word(words && words.length > 1 ? "CMD" : "CMD-SHELL"), ...words ?? [command]];
  }
  const rest = text.slice(keyword.length + 1);
  const split = keyword === "CMD" ? rest.trim().split(/\s+/) : [rest];
  return [word(keyword), ...words?.slice(1) ?? split.map(word)];
}

/** Returns a single value. If the value is not valid, adds a note and returns `undefined`. */
function validated(
  section: QuadletSection,
  key: string,
  isValid: (text: string) => boolean,
): YamlScalar | undefined {
  const [setting] = section.read(key, "single");
  const value = setting && section.expand(setting);
  if (!value || isValid(scalarText(value))) return value;
  section.addNote("lost", setting, `${key}=${setting.value}: the value is not supported`);
}

/** Parses a non-empty JSON array of strings. Returns `undefined` for any other text. */
function jsonWords(value: YamlScalar): readonly YamlScalar[] | undefined {
  let parsed: unknown;
  try {
    parsed = JSON.parse(scalarText(value));
  } catch {
    return undefined;
  }
  if (!Array.isArray(parsed) || !parsed.every((word) => typeof word === "string")) return undefined;
  return parsed.length > 0 ? parsed.map((word) => partOf(value, word)) : undefined;
}
