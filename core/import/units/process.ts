import { Float, parseDurationMs } from "../../base/mod.ts";
import type { Writable } from "../../yaml/mod.ts";
import {
  type Draft,
  duration,
  literal,
  looksSecret,
  type NodeDraft,
  type SecretNames,
  size,
  type TemplatePath,
} from "../draft/mod.ts";
import { restartOf } from "./unit_sections.ts";
import { execLine } from "./exec_line.ts";
import type { Setting, UnitFile } from "./unit_file.ts";
import { toComposeDuration, unitWords } from "./words.ts";

/** The conversion state of one systemd service. */
export interface ProcessImport {
  readonly draft: Draft;
  readonly unit: UnitFile;
  readonly node: NodeDraft;
  readonly secrets: SecretNames;
  /** Whether the unit runs to completion instead of running continuously. */
  readonly isJob: boolean;
}

type KeyImport = (
  context: ProcessImport,
  last: Setting,
  all: readonly Setting[],
) => TemplatePath | void;

/** Converters for the [Service] keys that map to `Process` properties. Other keys are copied to `settings`. */
const keys: Readonly<Record<string, KeyImport>> = {
  ExecStart(it, last, all) {
    const { words, prefix } = execLine(last.value);
    const place = it.node.at("properties", "command");
    it.node.properties.set("command", words.map(literal));
    if (all.length > 1) {
      addNote(it, "lost", last, `only the last of ${all.length} commands is run`, place);
    }
    if (/[-+!]/.test(prefix)) {
      addNote(
        it,
        "lost",
        last,
        `the "${prefix}" command prefix: the command runs with the process's privileges, and a failure is not ignored`,
        place,
      );
    }
    return place;
  },

  Type(it, last) {
    if (/^(simple|exec|idle|oneshot)$/.test(last.value)) return;
    if (last.value === "forking") {
      const fix = "Add the option that keeps it in the foreground";
      addNote(
        it,
        "decide",
        last,
        "the program forks into the background, where it cannot be supervised",
        undefined,
        fix,
      );
      return;
    }
    const what =
      "the process counts as ready as soon as it runs, without waiting for its readiness notification";
    addNote(
      it,
      "differs",
      last,
      what,
      undefined,
      "To wait for readiness, add a HealthCheck policy",
    );
  },

  Environment(it, _last, all) {
    for (const { value, at } of all) {
      for (const word of unitWords(value)) {
        const equals = word.indexOf("=");
        const name = word.slice(0, equals);
        if (!/^[A-Za-z_]\w*$/.test(name)) continue;
        it.draft.recordOrigin(at, setVariable(it, name, word.slice(equals + 1), at));
      }
    }
    return it.node.at("properties", "environment");
  },

  EnvironmentFile(it, last, all) {
    const place = it.node.at("properties", "environment_files");
    it.node.properties.set(
      "environment_files",
      all.map(({ value }) => literal(value.replace(/^-/, ""))),
    );
    for (const { value } of all.filter(({ value }) => value.startsWith("-"))) {
      it.draft.addNote("differs", {
        at: last.at,
        service: it.unit.name,
        place,
        item: value.slice(1),
        what: "must exist: the process does not start if the file is missing",
      });
    }
    return place;
  },

  WorkingDirectory(it, last) {
    const path = last.value.replace(/^-/, "");
    if (path.startsWith("/")) return set(it, "working_directory", literal(path));
    addNote(it, "lost", last, `WorkingDirectory=${last.value}: only absolute paths are supported`);
  },

  User: (it, last) => set(it, "user", literal(last.value)),
  Group: (it, last) => set(it, "group", literal(last.value)),

  Restart(it, last) {
    if (!it.isJob) return set(it, "restart", restartOf(last.value));
    if (last.value === "no") return;
    const place = set(it, "retries", 3);
    addNote(
      it,
      "differs",
      last,
      "the job is retried at most 3 times instead of until it succeeds",
      place,
    );
    return place;
  },

  RestartSec: span((it) => it.isJob ? "retry_delay" : "restart_delay"),
  TimeoutStopSec: span(() => "stop_timeout"),
  TimeoutSec: span(() => "stop_timeout"),
  TimeoutStartSec: span((it) => it.isJob ? "time_limit" : undefined),
  RuntimeMaxSec: span((it) => it.isJob ? "time_limit" : undefined),
  MemoryMax: memory,
  MemoryLimit: memory,

  CPUQuota(it, last) {
    const percent = /^(\d+(?:\.\d+)?)%$/.exec(last.value);
    if (percent) return set(it, "cpu_limit", new Float(Number(percent[1]) / 100));
    addNote(it, "lost", last, `CPUQuota=${last.value}`);
  },

  // Ignored, because the process is supervised in the foreground and Khutulun keeps the unit after the process exits.
  PIDFile: () => {},
  RemainAfterExit: () => {},
  BusName: () => {},
};

function setVariable(
  it: ProcessImport,
  name: string,
  value: string,
  at: Setting["at"],
): TemplatePath {
  const use = it.secrets.useFor(name);
  if (use) {
    it.node.map(use.property).set(use.variable, use.secret);
    return it.node.at("properties", use.property, use.variable);
  }
  const place = it.node.at("properties", "environment", name);
  it.node.map("environment").set(name, literal(value));
  if (looksSecret(name, value)) {
    it.draft.addNote("decide", {
      at,
      place,
      service: it.unit.name,
      what: `${name} looks like a secret, and would be stored unencrypted in the cluster state`,
      fix: it.secrets.adviceFor(it.unit.name, name, value),
    });
  }
  return place;
}

/** Keys that may be repeated in a unit, and whose values can be joined with spaces. */
const joinableKeys =
  /^(.*Paths|.*Directories|.*Directory|CapabilityBoundingSet|AmbientCapabilities|SystemCallFilter|RestrictAddressFamilies|SupplementaryGroups|DeviceAllow|UnsetEnvironment|PassEnvironment|.*Preserve)$/;

/** Converts a unit's [Service] section to properties of a `Process` node. */
export function importService(it: ProcessImport): void {
  for (const key of it.unit.keys("Service")) {
    const all = it.unit.all("Service", key);
    const last = all.at(-1);
    if (!last) continue;
    const place = keys[key] ? keys[key](it, last, all) : copyToSettings(it, key, all);
    it.draft.recordOrigin(last.at, place ?? it.node.at());
  }
}

/** Copies a key to the `settings` property, which holds one value per key. */
function copyToSettings(it: ProcessImport, key: string, all: readonly Setting[]): TemplatePath {
  const place = it.node.at("properties", "settings", key);
  const between = key.startsWith("Exec") ? " ; " : joinableKeys.test(key) ? " " : undefined;
  const last = all.at(-1)!;
  const value = between === undefined ? last.value : all.map((each) => each.value).join(between);
  it.node.map("settings").set(key, literal(value));
  if (between === undefined && all.length > 1) {
    addNote(
      it,
      "lost",
      last,
      `${all.length - 1} of ${all.length} lines ${key}=: a template supports only one`,
      place,
    );
  }
  return place;
}

function set(it: ProcessImport, property: string, value: Writable): TemplatePath {
  it.node.properties.set(property, value);
  return it.node.at("properties", property);
}

function span(propertyOf: (it: ProcessImport) => string | undefined): KeyImport {
  return (it, last) => {
    const property = propertyOf(it);
    const text = toComposeDuration(last.value);
    const milliseconds = parseDurationMs(/^\d+$/.test(text) ? `${text}s` : text);
    if (property !== undefined && milliseconds) return set(it, property, duration(milliseconds));
    if (property === undefined && milliseconds) return copyToSettings(it, last.key, [last]);
  };
}

function memory(it: ProcessImport, last: Setting): TemplatePath | void {
  const amount = size(last.value);
  if (amount !== undefined) return set(it, "memory_limit", amount);
  if (last.value !== "infinity") {
    addNote(it, "lost", last, `${last.key}=${last.value}: only absolute sizes are supported`);
  }
}

function addNote(
  { draft, unit }: ProcessImport,
  kind: "decide" | "differs" | "lost",
  { at }: Setting,
  what: string,
  place?: TemplatePath,
  fix?: string,
): void {
  draft.addNote(kind, {
    at,
    service: unit.name,
    what,
    ...(place && { place }),
    ...(fix && { fix }),
  });
}
