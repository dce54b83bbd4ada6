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
  ExecStart(context, last, all) {
    const { words, prefix } = execLine(last.value);
    const place = context.node.at("properties", "command");
    context.node.properties.set("command", words.map(literal));
    if (all.length > 1) {
      addNote(context, "lost", last, `only the last of ${all.length} commands is run`, place);
    }
    if (/[-+!]/.test(prefix)) {
      addNote(
        context,
        "lost",
        last,
        `the "${prefix}" command prefix: the command runs with the process's privileges, and a failure is not ignored`,
        place,
      );
    }
    return place;
  },

  Type(context, last) {
    if (/^(simple|exec|idle|oneshot)$/.test(last.value)) return;
    if (last.value === "forking") {
      const fix = "Add the option that keeps it in the foreground";
      addNote(
        context,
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
      context,
      "differs",
      last,
      what,
      undefined,
      "To wait for readiness, add a HealthCheck policy",
    );
  },

  Environment(context, _last, all) {
    for (const { value, at } of all) {
      for (const word of unitWords(value)) {
        const equals = word.indexOf("=");
        const name = word.slice(0, equals);
        if (!/^[A-Za-z_]\w*$/.test(name)) continue;
        context.draft.recordOrigin(at, setVariable(context, name, word.slice(equals + 1), at));
      }
    }
    return context.node.at("properties", "environment");
  },

  EnvironmentFile(context, last, all) {
    const place = context.node.at("properties", "environment_files");
    context.node.properties.set(
      "environment_files",
      all.map(({ value }) => literal(value.replace(/^-/, ""))),
    );
    for (const { value } of all.filter(({ value }) => value.startsWith("-"))) {
      context.draft.addNote("differs", {
        at: last.at,
        service: context.unit.name,
        place,
        item: value.slice(1),
        what: "must exist: the process does not start if the file is missing",
      });
    }
    return place;
  },

  WorkingDirectory(context, last) {
    const path = last.value.replace(/^-/, "");
    if (path.startsWith("/")) return set(context, "working_directory", literal(path));
    addNote(
      context,
      "lost",
      last,
      `WorkingDirectory=${last.value}: only absolute paths are supported`,
    );
  },

  User: (context, last) => set(context, "user", literal(last.value)),
  Group: (context, last) => set(context, "group", literal(last.value)),

  Restart(context, last) {
    if (!context.isJob) return set(context, "restart", restartOf(last.value));
    if (last.value === "no") return;
    const place = set(context, "retries", 3);
    addNote(
      context,
      "differs",
      last,
      "the job is retried at most 3 times instead of until it succeeds",
      place,
    );
    return place;
  },

  RestartSec: span((context) => context.isJob ? "retry_delay" : "restart_delay"),
  TimeoutStopSec: span(() => "stop_timeout"),
  TimeoutSec: span(() => "stop_timeout"),
  TimeoutStartSec: span((context) => context.isJob ? "time_limit" : undefined),
  RuntimeMaxSec: span((context) => context.isJob ? "time_limit" : undefined),
  MemoryMax: memory,
  MemoryLimit: memory,

  CPUQuota(context, last) {
    const percent = /^(\d+(?:\.\d+)?)%$/.exec(last.value);
    if (percent) return set(context, "cpu_limit", new Float(Number(percent[1]) / 100));
    addNote(context, "lost", last, `CPUQuota=${last.value}`);
  },

  // Ignored, because the process is supervised in the foreground and Khutulun keeps the unit after the process exits.
  PIDFile: () => {},
  RemainAfterExit: () => {},
  BusName: () => {},
};

function setVariable(
  context: ProcessImport,
  name: string,
  value: string,
  at: Setting["at"],
): TemplatePath {
  const use = context.secrets.useFor(name);
  if (use) {
    context.node.map(use.property).set(use.variable, use.secret);
    return context.node.at("properties", use.property, use.variable);
  }
  const place = context.node.at("properties", "environment", name);
  context.node.map("environment").set(name, literal(value));
  if (looksSecret(name, value)) {
    context.draft.addNote("decide", {
      at,
      place,
      service: context.unit.name,
      what: `${name} looks like a secret, and would be stored unencrypted in the cluster state`,
      fix: context.secrets.adviceFor(context.unit.name, name, value),
    });
  }
  return place;
}

/** Keys that may be repeated in a unit, and whose values can be joined with spaces. */
const joinableKeys =
  /^(.*Paths|.*Directories|.*Directory|CapabilityBoundingSet|AmbientCapabilities|SystemCallFilter|RestrictAddressFamilies|SupplementaryGroups|DeviceAllow|UnsetEnvironment|PassEnvironment|.*Preserve)$/;

/** Converts a unit's [Service] section to properties of a `Process` node. */
export function importService(context: ProcessImport): void {
  for (const key of context.unit.keys("Service")) {
    const all = context.unit.all("Service", key);
    const last = all.at(-1);
    if (!last) continue;
    const place = keys[key] ? keys[key](context, last, all) : copyToSettings(context, key, all);
    context.draft.recordOrigin(last.at, place ?? context.node.at());
  }
}

/** Copies a key to the `settings` property, which holds one value per key. */
function copyToSettings(
  context: ProcessImport,
  key: string,
  all: readonly Setting[],
): TemplatePath {
  const place = context.node.at("properties", "settings", key);
  const between = key.startsWith("Exec") ? " ; " : joinableKeys.test(key) ? " " : undefined;
  const last = all.at(-1)!;
  const value = between === undefined ? last.value : all.map((each) => each.value).join(between);
  context.node.map("settings").set(key, literal(value));
  if (between === undefined && all.length > 1) {
    addNote(
      context,
      "lost",
      last,
      `${all.length - 1} of ${all.length} lines ${key}=: a template supports only one`,
      place,
    );
  }
  return place;
}

function set(context: ProcessImport, property: string, value: Writable): TemplatePath {
  context.node.properties.set(property, value);
  return context.node.at("properties", property);
}

function span(propertyOf: (context: ProcessImport) => string | undefined): KeyImport {
  return (context, last) => {
    const property = propertyOf(context);
    const text = toComposeDuration(last.value);
    const milliseconds = parseDurationMs(/^\d+$/.test(text) ? `${text}s` : text);
    if (property !== undefined && milliseconds) {
      return set(context, property, duration(milliseconds));
    }
    if (property === undefined && milliseconds) return copyToSettings(context, last.key, [last]);
  };
}

function memory(context: ProcessImport, last: Setting): TemplatePath | void {
  const amount = size(last.value);
  if (amount !== undefined) return set(context, "memory_limit", amount);
  if (last.value !== "infinity") {
    addNote(context, "lost", last, `${last.key}=${last.value}: only absolute sizes are supported`);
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
