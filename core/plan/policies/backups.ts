import {
  didYouMean,
  message,
  type Problem,
  problem,
  type ProblemParts,
  suggest,
} from "../../base/mod.ts";
import {
  type Clout,
  CloutIndex,
  inactiveRequirements,
  Nesting,
  type Policy,
  type Value,
  type Vertex,
} from "../../clout/mod.ts";
import { parseCalendar } from "../schedules/calendar.ts";
import {
  contentKind,
  isDirectoryNode,
  isSharedVolume,
  needsFileSystem,
} from "../instances/held_data.ts";
import { whereOf } from "./placement_policies.ts";
import { scheduleFix } from "../schedules/schedule.ts";
import { isProgram } from "../graph/node_kinds.ts";
import { storageOf } from "../graph/storage.ts";

export type BackupTool = "restic" | "borg" | "tar";

/** The settings of a Backup policy. */
export interface BackupRule {
  readonly policy: string;
  /** The names of the targeted node templates. */
  readonly templates: readonly string[];
  readonly to: string;
  readonly schedule: string;
  readonly keep: number;
  /** The number of days, weeks and months whose newest backup is kept in addition. */
  readonly keepDaily: number;
  readonly keepWeekly: number;
  readonly keepMonthly: number;
  /** If absent, the tool is detected from the repository at `to`. */
  readonly tool?: BackupTool;
  /** The name of a secret. */
  readonly password?: string;
  readonly environment: Readonly<Record<string, string>>;
  /** Secret names, by environment variable. */
  readonly secretValues: Readonly<Record<string, string>>;
  /** Hook commands. Their arguments may contain values that only the host can resolve. */
  readonly before?: Value;
  readonly after?: Value;
  readonly check?: Value;
  readonly node?: string;
  /** The programs that `node` stands for: those that use a target, among the node itself or the inner nodes of a substituted node. */
  readonly programs?: readonly string[];
  /** The programs are stopped or paused during the backup. */
  readonly stops: boolean;
  readonly pauses?: true;
}

const backupType = "org.khutulun:1.0::Backup";

/** Properties that must be known at plan time. */
const planTimeProperties = ["to", "schedule", "tool", "password", "node"] as const;

export function hasBackups(clout: Clout): boolean {
  return backupPolicies(clout).length > 0;
}

export function readBackups(clout: Clout): readonly BackupRule[] {
  const policies = backupPolicies(clout);
  if (policies.length === 0) return [];
  const index = new CloutIndex(clout);
  return policies.map((policy) => ruleOf(policy, index));
}

/** Validates the Backup policies of a graph. */
export function backupProblems(clout: Clout): readonly Problem[] {
  const policies = backupPolicies(clout);
  if (policies.length === 0) return [];
  const index = new CloutIndex(clout);
  const rules = policies.map((policy) => ruleOf(policy, index));
  return policies.flatMap((policy, at) => {
    const invalid = checkResolved(policy) ?? checkDestination(rules[at]) ??
      checkTargets(rules[at], index) ?? checkSharedVolumes(rules[at], index) ??
      checkDuplicate(rules[at], rules.slice(0, at));
    if (invalid === undefined) return [];
    const what = `Policy "${policy.name}" cannot make backups`;
    return [problem("PLAN_POLICY", { what, where: whereOf(policy), ...invalid })];
  });
}

type ValidationError = Pick<ProblemParts, "why" | "fix"> | undefined;

function checkResolved({ properties }: Policy): ValidationError {
  const unknown = planTimeProperties.find((name) =>
    typeof (properties.get(name) ?? "") !== "string"
  );
  if (unknown === undefined) return undefined;
  return {
    why: `The value of "${unknown}" is not known before the service runs`,
    fix: "Use a literal value or an input",
  };
}

function checkDestination({ to, schedule, tool, password }: BackupRule): ValidationError {
  if (schedule !== "by-hand" && parseCalendar(schedule) === undefined) {
    return { why: `"${schedule}" is not a schedule`, fix: scheduleFix(schedule).fix };
  }
  if (!to.startsWith("/") && (tool === "tar" || toolOfAddress(to) === undefined)) {
    return {
      why: `"${to}" is not an absolute path${tool === "tar" ? "" : ", nor a repository"}`,
      fix: message(
        "Use a folder such as /mnt/backup. For other destinations, see: ",
        suggest("type show Backup"),
      ),
    };
  }
  if (tool === "restic" && password === undefined) {
    return { why: "restic needs a password", fix: 'Name a secret in "password"' };
  }
  if (tool === "tar" && password !== undefined) {
    return { why: "tar does not encrypt", fix: 'Leave out "password", or use restic or borg' };
  }
}

export function canBackUp(vertex: Vertex): boolean {
  return needsFileSystem(vertex) && contentKind(vertex.properties.get("content")) !== "scratch";
}

function checkTargets(
  { templates, node, programs }: BackupRule,
  index: CloutIndex,
): ValidationError {
  const all = [...index.clout.vertexes.values()];
  const directories = [...new Set(all.filter(canBackUp).map(({ name }) => name))];
  const fix = directories.length > 0
    ? `Write targets: [ ${directories.join(", ")} ]`
    : "Give the service a Directory for its data";
  if (templates.length === 0) return { why: "It has no targets", fix };
  const targets = templates.flatMap((name) => index.ofTemplate(name));
  const invalid = targets.find((each) => !canBackUp(each));
  if (invalid) {
    const why = isDirectoryNode(invalid) ? "is scratch or shared" : "is not a Directory";
    return {
      why: `"${invalid.name}" ${why}, so it has no local data to back up`,
      fix,
    };
  }
  const ids = new Set(targets.map(({ id }) => id));
  const users = all.filter(({ edges }) => edges.some(({ target }) => ids.has(target)))
    .map(({ name }) => name);
  if (node === undefined || programs!.length > 0 || users.includes(node)) return undefined;
  return {
    why: `Node "${node}" uses none of the policy's targets`,
    fix: didYouMean(node, users) ?? 'Leave out "node"',
  };
}

function checkSharedVolumes(
  { pauses, templates, to }: BackupRule,
  index: CloutIndex,
): ValidationError {
  const volumes = templates.flatMap((name) => index.ofTemplate(name)).filter(isSharedVolume);
  if (pauses && volumes.length > 0) {
    return {
      why:
        `A pause works on one host, and the programs of any host can write to the shared volume "${
          volumes[0].name
        }"`,
      fix:
        'Remove "pause". The backup then stops the programs on all hosts, unless "stop" is false',
    };
  }
  const unplaced = volumes.find(({ properties }) => typeof properties.get("path") !== "string");
  if (unplaced) {
    return {
      why: `The path of "${unplaced.name}" is not known before the service runs`,
      fix: 'Set "path" to a literal value or an input',
    };
  }
  const outer = volumes.find(({ properties }) => `${to}/`.startsWith(`${properties.get("path")}/`));
  return outer && {
    why: `The repository "${to}" is inside the shared volume "${outer.name}"`,
    fix: 'Set "to" to a path outside the volume',
  };
}

/**
 * Rejects two policies with the same directory and destination, because each policy would prune the other's backups.
 */
function checkDuplicate(
  { to, templates }: BackupRule,
  earlier: readonly BackupRule[],
): ValidationError {
  const other = earlier.find((each) =>
    each.to === to && each.templates.some((name) => templates.includes(name))
  );
  return other && {
    why: `Policy "${other.policy}" backs up the same directory to "${to}"`,
    fix: "Use a different destination for each policy",
  };
}

function ruleOf(policy: Policy, index: CloutIndex): BackupRule {
  const get = (name: string) => policy.properties.get(name) ?? undefined;
  const text = (name: string) => typeof get(name) === "string" ? get(name) as string : undefined;
  const to = (text("to") ?? "").replace(/(?<=^\/.*[^/])\/+$/, "");
  const templates = index.templatesOf(policy).map((name) => targetDirectory(name, index));
  const node = text("node");
  return {
    policy: policy.name,
    templates,
    to,
    schedule: text("schedule") ?? "by-hand",
    keep: Number(get("keep")) || Infinity,
    keepDaily: periodsOf(get("keep_daily")),
    keepWeekly: periodsOf(get("keep_weekly")),
    keepMonthly: periodsOf(get("keep_monthly")),
    tool: text("tool") as BackupTool | undefined ?? toolOfAddress(to),
    password: text("password"),
    environment: textsOf(get("environment")),
    secretValues: textsOf(get("secret_values")),
    before: get("before"),
    after: get("after"),
    check: get("check"),
    node,
    ...(node !== undefined && { programs: programsOf(node, templates, index) }),
    stops: typeof get("stop") === "boolean" ? get("stop") as boolean : get("before") === undefined,
    ...(get("pause") === true && { stops: true, pauses: true }),
  };
}

function programsOf(node: string, templates: readonly string[], index: CloutIndex): string[] {
  const awaited = inactiveRequirements(index.clout).get(node);
  if (awaited?.some((name) => templates.includes(name))) return [node];
  const nesting = new Nesting(index.clout);
  const targets = new Set(templates.flatMap((name) => index.ofTemplate(name)).map(({ id }) => id));
  return index.ofTemplate(node).flatMap((each) => nesting.implementation(each))
    .filter((each) => isProgram(each) && each.edges.some(({ target }) => targets.has(target)))
    .map(({ name }) => name);
}

/** Reads a retention count. An unresolved count means unlimited, so that no backup is deleted. */
function periodsOf(value: Value | undefined): number {
  const count = Number(value ?? 0);
  return Number.isNaN(count) ? Infinity : count;
}

/** If a target is a machine, returns the directory that holds the machine's disk or file tree. */
function targetDirectory(template: string, index: CloutIndex): string {
  const [vertex] = index.ofTemplate(template);
  return index.clout.vertexes.get((vertex && storageOf(vertex)) ?? "")?.name ?? template;
}

function toolOfAddress(to: string): BackupTool | undefined {
  if (/^(sftp|rest|s3|b2|azure|gs|swift|rclone):/.test(to)) return "restic";
  return /^(ssh:\/\/|[\w.-]+@[\w.-]+:)/.test(to) ? "borg" : undefined;
}

function textsOf(value: Value | undefined): Record<string, string> {
  const entries = value instanceof Map ? [...value] : [];
  return Object.fromEntries(entries.filter(([, each]) => typeof each === "string"));
}

export function backupPolicies({ service }: Clout): readonly Policy[] {
  return service.policies.filter(({ types }) => types.includes(backupType));
}
