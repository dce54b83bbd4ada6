/** The `data` of a plugin's response to `checkDrift`. Reading it also enforces the plugin's manifest. */
import { optional, readList, readMap, readText, readTexts, ShapeError } from "./_shape.ts";
import { classifyCommand } from "./classify_command.ts";
import type { HostPaths } from "./contract.ts";
import type { CommandKind, Manifest } from "./manifest.ts";
import { PathPatterns } from "./path_patterns.ts";

export interface DriftReport {
  /** The resources whose services must be reconciled. */
  readonly lost: readonly string[];
  readonly faults: readonly DriftFault[];
  readonly watch: DriftWatch;
  /** The plugin receives this text in its next call, unless the agent has restarted. */
  readonly memo?: string;
}

/** A fault of the host that a reconcile pass does not repair. */
export interface DriftFault {
  readonly id: string;
  /** The agent appends the host's name. */
  readonly title: string;
  readonly why: string;
  readonly fix?: string;
  /** A resource of each affected instance. */
  readonly resources: readonly string[];
  /** The commands that repair the fault, and restart no program. */
  readonly repair: readonly (readonly string[])[];
}

/** The agent runs these commands and reads these files periodically, and calls the plugin if a result has changed. */
export interface DriftWatch {
  readonly commands: readonly (readonly string[])[];
  readonly files: readonly string[];
}

const watchedMax = 16;
const faultsMax = 64;
const repairCommandsMax = 4_096;

export function readDriftReport(data: unknown, manifest: Manifest, paths: HostPaths): DriftReport {
  const map = readMap(data, "data");
  const watch = readMap(map.watch ?? {}, "data.watch");
  const readable = new PathPatterns([...manifest.reads, ...manifest.writes], paths, []);
  return {
    lost: readTexts(map.lost, "data.lost"),
    faults: readEach(map.faults, "data.faults", faultsMax, (each, path) => {
      const fault = readMap(each, path);
      return {
        id: readText(fault.id, `${path}.id`),
        title: readText(fault.title, `${path}.title`),
        why: readText(fault.why, `${path}.why`),
        fix: optional(fault.fix, `${path}.fix`, readText),
        resources: readTexts(fault.resources, `${path}.resources`),
        repair: readEach(fault.repair, `${path}.repair`, repairCommandsMax, command("change")),
      };
    }),
    watch: {
      commands: readEach(watch.commands, "data.watch.commands", watchedMax, command("observe")),
      files: readEach(watch.files, "data.watch.files", watchedMax, (each, path) => {
        const file = readText(each, path);
        if (!readable.match(file)) throw new ShapeError(path, 'must match a path under "reads"');
        return file;
      }),
    },
    memo: optional(map.memo, "data.memo", readText),
  };

  function command(kind: CommandKind): (value: unknown, path: string) => string[] {
    return (value, path) => {
      const argv = readTexts(value, path);
      if (classifyCommand(argv, manifest.commands) === kind) return argv;
      throw new ShapeError(path, `must match a rule "${kind}" under "commands"`);
    };
  }
}

function readEach<T>(
  value: unknown,
  path: string,
  lengthMax: number,
  read: (entry: unknown, path: string) => T,
): T[] {
  const entries = readList(value ?? [], path);
  if (entries.length > lengthMax) throw new ShapeError(path, `has more than ${lengthMax} entries`);
  return entries.map((each, index) => read(each, `${path}[${index}]`));
}
