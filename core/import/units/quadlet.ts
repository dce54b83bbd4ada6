import { YamlList, type YamlNode } from "../../yaml/mod.ts";
import { mapOf, type Pair, scalar } from "../compose/mod.ts";
import type { Setting, UnitFile } from "./unit_file.ts";
import { toComposeDuration, unitWords } from "./words.ts";

/** How to read a key: its last value, each line, each word of each line, or a duration. */
type Form = "one" | "lines" | "words" | "span";

/** [Container] keys and their compose equivalents. */
const sameAsCompose: Readonly<Record<string, readonly [string, Form]>> = {
  AddCapability: ["cap_add", "words"],
  AddDevice: ["devices", "lines"],
  AddHost: ["extra_hosts", "lines"],
  Annotation: ["annotations", "words"],
  DNS: ["dns", "lines"],
  DNSOption: ["dns_opt", "lines"],
  DNSSearch: ["dns_search", "lines"],
  DropCapability: ["cap_drop", "words"],
  Environment: ["environment", "words"],
  Exec: ["command", "words"],
  GroupAdd: ["group_add", "lines"],
  HostName: ["hostname", "one"],
  Label: ["labels", "words"],
  Memory: ["mem_limit", "one"],
  PidsLimit: ["pids_limit", "one"],
  PublishPort: ["ports", "lines"],
  Pull: ["pull_policy", "one"],
  ReadOnly: ["read_only", "one"],
  RunInit: ["init", "one"],
  ShmSize: ["shm_size", "one"],
  StopSignal: ["stop_signal", "one"],
  StopTimeout: ["stop_grace_period", "span"],
  Sysctl: ["sysctls", "words"],
  Tmpfs: ["tmpfs", "lines"],
  UserNS: ["userns_mode", "one"],
  WorkingDir: ["working_dir", "one"],
};

/** Keys that map to a podman option. If the option ends with `=`, the value is appended to the same word. */
const podmanOptions: Readonly<Record<string, string>> = {
  CgroupsMode: "--cgroups",
  GIDMap: "--gidmap",
  LogOpt: "--log-opt",
  Mask: "--security-opt mask=",
  Mount: "--mount",
  ReadOnlyTmpfs: "--read-only-tmpfs=",
  SeccompProfile: "--security-opt seccomp=",
  SecurityLabelFileType: "--security-opt label=filetype:",
  SecurityLabelLevel: "--security-opt label=level:",
  SecurityLabelType: "--security-opt label=type:",
  SubGIDMap: "--subgidname",
  SubUIDMap: "--subuidname",
  Timezone: "--tz",
  UIDMap: "--uidmap",
  Ulimit: "--ulimit",
  Unmask: "--security-opt unmask=",
};

/** Boolean keys that map to podman options. */
const podmanFlags: Readonly<Record<string, readonly string[]>> = {
  EnvironmentHost: ["--env-host"],
  NoNewPrivileges: ["--security-opt", "no-new-privileges"],
  SecurityLabelDisable: ["--security-opt", "label=disable"],
  SecurityLabelNested: ["--security-opt", "label=nested"],
};

/**
 * Keys that are converted elsewhere, or are irrelevant because logs go to the journal and images are pulled in advance.
 */
const skippedKeys = new Set(
  [
    "Image",
    "Group",
    "Network",
    "NetworkAlias",
    "IP",
    "IP6",
    "Pod",
    "Volume",
    "LogDriver",
    "StartWithPod",
  ]
    .concat([
      "HealthOnFailure",
      "HealthInterval",
      "HealthRetries",
      "HealthStartPeriod",
      "HealthTimeout",
      "HealthLogDestination",
      "HealthMaxLogCount",
    ])
    .concat(["HealthMaxLogSize", "Retry", "RetryDelay", "ExposeHostPort", "ContainerName"]),
);

/** Translates a quadlet section to compose keys, and to the extra keys of `quadletKeys`. */
export function sectionPairs(unit: UnitFile, section: string): readonly Pair[] {
  const pairs: Pair[] = [];
  const podman: YamlNode[] = [];
  for (const key of unit.keys(section)) {
    const settings = unit.all(section, key);
    const last = settings.at(-1);
    if (!last || skippedKeys.has(key)) continue;
    const same = sameAsCompose[key];
    if (same) pairs.push({ name: same[0], at: last.at, value: valueOf(settings, same[1]) });
    else if (podmanOptions[key]) podman.push(...settings.flatMap((each) => optionOf(key, each)));
    else if (podmanFlags[key]) {
      if (isYes(last.value)) podman.push(...podmanFlags[key].map((word) => text(word, last.at)));
    } else if (key === "PodmanArgs") podman.push(...listOf(settings, "words"));
    else pairs.push(...special(unit, section, key, settings));
  }
  const [first] = podman;
  return first ? [...pairs, { name: "PodmanArgs", at: first, value: list(podman, first) }] : pairs;
}

/** Translates the keys whose format differs from compose. */
function special(
  unit: UnitFile,
  section: string,
  key: string,
  settings: readonly Setting[],
): readonly Pair[] {
  const last = settings.at(-1)!;
  const one = text(last.value, last.at);
  switch (key) {
    case "User": {
      const group = unit.last(section, "Group");
      return [{
        name: "user",
        at: last.at,
        value: group ? text(`${last.value}:${group.value}`, last.at) : one,
      }];
    }
    case "Entrypoint":
      return [{ name: "entrypoint", at: last.at, value: list(entrypoint(last), last.at) }];
    case "HealthCmd":
      return [{ name: "healthcheck", at: last.at, value: healthcheck(unit, section, last) }];
    case "Notify":
      // `Notify=healthy` needs no conversion, because an instance is ready when its health check passes.
      return /^(healthy|false|no|0)$/i.test(last.value)
        ? []
        : [{ name: key, at: last.at, value: one }];
    case "EnvironmentFile":
    case "Secret":
      return [{ name: key, at: last.at, value: list(listOf(settings, "lines"), last.at) }];
  }
  return [{ name: key, at: last.at, value: one }];
}

/** Creates a compose string from a unit's value. */
export function text(value: string, at: YamlNode): YamlNode {
  return scalar(value.replaceAll("$$", "$"), at);
}

export function list(items: readonly YamlNode[], at: YamlNode): YamlNode {
  return new YamlList(items, at.source, at.start, at.end);
}

function isYes(value: string): boolean {
  return /^(1|yes|true|on)$/i.test(value);
}

function valueOf(settings: readonly Setting[], form: Form): YamlNode {
  const last = settings.at(-1)!;
  if (form === "one") return text(last.value, last.at);
  if (form === "span") return text(toComposeDuration(last.value).replace(/^\d+$/, "$&s"), last.at);
  return list(listOf(settings, form), last.at);
}

function listOf(settings: readonly Setting[], form: Form): readonly YamlNode[] {
  return settings.flatMap((each) =>
    (form === "words" ? unitWords(each.value) : [each.value]).map((word) => text(word, each.at))
  );
}

function optionOf(key: string, setting: Setting): readonly YamlNode[] {
  const [flag, start = ""] = podmanOptions[key].split(" ");
  if (flag.endsWith("=")) return [text(flag + setting.value, setting.at)];
  return [text(flag, setting.at), text(start + setting.value, setting.at)];
}

/** Parses `Entrypoint=`, which is a single word or a JSON array. */
function entrypoint(setting: Setting): readonly YamlNode[] {
  const words = jsonWords(setting.value) ?? [setting.value];
  return words.map((word) => text(word, setting.at));
}

function jsonWords(value: string): readonly string[] | undefined {
  if (!value.startsWith("[")) return undefined;
  try {
    return (JSON.parse(value) as unknown[]).map(String);
  } catch {
    return undefined;
  }
}

function healthcheck(unit: UnitFile, section: string, command: Setting): YamlNode {
  const words = jsonWords(command.value);
  const test = command.value === "none"
    ? list([text("NONE", command.at)], command.at)
    : words
    ? list(["CMD", ...words].map((word) => text(word, command.at)), command.at)
    : text(command.value, command.at);
  const others = [
    ["interval", "HealthInterval"],
    ["timeout", "HealthTimeout"],
    ["retries", "HealthRetries"],
    ["start_period", "HealthStartPeriod"],
  ].flatMap(([name, key]): Pair[] => {
    const setting = unit.last(section, key);
    return setting
      ? [{ name, at: setting.at, value: text(toComposeDuration(setting.value), setting.at) }]
      : [];
  });
  const action = unit.last(section, "HealthOnFailure");
  if (action && action.value !== "none") {
    others.push({ name: "restart", at: action.at, value: text("true", action.at) });
  }
  return mapOf([{ name: "test", at: command.at, value: test }, ...others], command.at);
}
