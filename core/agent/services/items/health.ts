import { assert, type Json, type Redactor, sameJson, toProblem } from "../../../base/mod.ts";
import { type Clout, type Policy, type Value, valueMapToJson } from "../../../clout/mod.ts";
import { durationMs, partsOfInstanceId } from "../../../plan/mod.ts";
import { hasTrait, type Item } from "../../../plugin/mod.ts";
import { type Command, type Files, ifMissing, type Probes } from "../../../ports/mod.ts";
import { describeFailure } from "../../runtime/context/commands.ts";
import {
  healthCheckType,
  insertingCommand,
  markedNames,
  replaceMarks,
  secretArgumentsOf,
  startValueFile,
  takesSecretArguments,
  withoutEvents,
  withSecretMarks,
} from "../state/argument_secrets.ts";
import { argumentTextOf } from "../state/secret_values.ts";
import type { BuiltItem } from "./built_item.ts";
import type { ContainerChecks } from "./container_checks.ts";

/** A parsed `HealthCheck` policy. */
export interface HealthCheck {
  /** The check's target. It is evaluated for each instance, because each instance has its own port. */
  readonly properties: ReadonlyMap<string, Value>;
  readonly intervalMs: number;
  readonly timeoutMs: number;
  /** How long an instance may take to pass the check for the first time. */
  readonly startMs: number;
  /** The number of consecutive failures after which the instance is restarted. By default it is never restarted. */
  readonly restartAfter?: number;
}

/** The target of a check, in order of precedence: a command, a URL, an HTTP path on the port, or a TCP connection. */
interface Target {
  readonly command?: readonly string[];
  /** The prefix that runs `command` inside the instance. */
  readonly enter?: readonly string[];
  /** The directory of the secret files, if `command` has marks for secrets. */
  readonly secrets?: string;
  readonly url?: string;
  readonly path?: string;
  /** A port number, or the name of a reserved Port node. Defaults to the instance's first port. */
  readonly port?: string;
}

export interface CheckPorts {
  readonly probes: Probes;
  readonly files: Pick<Files, "readBytes">;
  readonly containerChecks: Pick<ContainerChecks, "run" | "runCommand">;
  /** Removes secret values from a command's output. */
  readonly redactor?: Redactor;
  /** Wraps a command so that it runs with the instance's user, environment and working directory. */
  enter(
    built: BuiltItem,
    argv: readonly string[],
    timeoutMs?: number,
  ): Promise<Omit<Command, "timeoutMs">>;
}

const intervalDefaultMs = 10_000;
const timeoutDefaultMs = 2_000;
export const startDefaultMs = 60_000;
const targetProperties = new Set(["command", "inside", "url", "path", "port"]);

export function readHealthChecks(clout: Clout): ReadonlyMap<string, HealthCheck> {
  const checks = new Map<string, HealthCheck>();
  for (const policy of clout.service.policies) {
    if (!policy.types.includes(healthCheckType)) continue;
    const check = readCheck(policy);
    for (const target of policy.targets) {
      const group = clout.service.groups.find((each) => each.name === target);
      for (const name of group?.members ?? [target]) checks.set(name, check);
    }
  }
  return checks;
}

/** Returns the nodes whose health check is new in `after`, or has another target. */
export function nodesWithChangedCheck(
  before: Clout | undefined,
  after: Clout,
): ReadonlySet<string> {
  const earlier = before && readHealthChecks(before);
  const changed = [...readHealthChecks(after)].filter(([node, { properties }]) => {
    const known = earlier?.get(node)?.properties;
    return !known || !sameJson(valueMapToJson(known), valueMapToJson(properties));
  });
  return new Set(changed.map(([node]) => node));
}

function readCheck({ properties }: Policy): HealthCheck {
  const restartAfter = properties.get("restart_after");
  return {
    properties: new Map([...properties].filter(([name]) => targetProperties.has(name))),
    intervalMs: durationMs(properties.get("interval")) ?? intervalDefaultMs,
    timeoutMs: durationMs(properties.get("timeout")) ?? timeoutDefaultMs,
    startMs: durationMs(properties.get("start")) ?? startDefaultMs,
    ...(typeof restartAfter === "bigint" && { restartAfter: Number(restartAfter) }),
  };
}

export interface CheckResult {
  readonly ok: boolean;
  readonly detail: string;
}

export async function runCheck(
  check: HealthCheck,
  built: BuiltItem,
  ports: CheckPorts,
  signal?: AbortSignal,
): Promise<CheckResult> {
  const found = targetOf(check, built);
  if (typeof found === "string") return { ok: false, detail: found };
  const { command, enter, secrets } = found;
  const { timeoutMs } = check;
  if (command !== undefined) {
    const shown = [...enter ?? [], ...command].map((word) =>
      replaceMarks(word, (name) => `[secret ${name}]`)
    );
    try {
      const { pid } = built.item.attributes;
      const result = enter
        ? await ports.containerChecks.run(
          { enter, pid },
          secrets ? await withValues(command, secrets, ports.files) : command,
          timeoutMs,
          signal,
        )
        : await ports.containerChecks.runCommand(
          `${built.item.name} ${pid}`,
          { ...await enteredCommand(found, built, ports.enter, timeoutMs), timeoutMs },
          signal,
        );
      return result.exit === 0
        ? { ok: true, detail: `"${shown.join(" ")}" exited with code 0` }
        : { ok: false, detail: describeFailure(shown, result, timeoutMs, ports.redactor) };
    } catch (error) {
      const { what, why } = toProblem(error, `run "${shown.join(" ")}"`);
      return { ok: false, detail: why === undefined ? what : `${what}: ${why}` };
    }
  }
  const url = urlOf(found, built.item);
  if (url !== undefined) return at(url, await ports.probes.http(url, timeoutMs, signal));
  const place = addressOf(found.port, built.item);
  if (place === undefined) {
    return { ok: false, detail: "the instance does not have the port that the check needs" };
  }
  const { address, port } = place;
  return at(`${hostIn(address)}:${port}`, await ports.probes.tcp(address, port, timeoutMs, signal));
}

/** Returns a command that performs the check without an agent, or `undefined` if the check has no valid target. */
export async function commandOf(
  check: HealthCheck,
  built: BuiltItem,
  enter: CheckPorts["enter"],
): Promise<readonly string[] | undefined> {
  const found = targetOf(check, built);
  if (typeof found === "string") return undefined;
  if (found.command !== undefined) {
    if (found.enter) {
      return found.secrets
        ? insertingCommand(found.secrets, found.enter, found.command)
        : [...found.enter, ...found.command];
    }
    const { argv, env = {}, cwd = "/" } = await enteredCommand(
      found,
      built,
      enter,
      check.timeoutMs,
    );
    const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
    return ["env", `--chdir=${cwd}`, ...variables, ...argv];
  }
  const url = urlOf(found, built.item);
  if (url !== undefined) return ["curl", "-fsS", "--output", "/dev/null", url];
  const place = addressOf(found.port, built.item);
  // Bash opens a TCP connection for this path (bash(1), "Redirection").
  return place && ["bash", "-c", ': < "/dev/tcp/$0/$1"', place.address, String(place.port)];
}

/** Inserts the values that the secrets had when the instance started. */
async function withValues(
  command: readonly string[],
  directory: string,
  files: CheckPorts["files"],
): Promise<string[]> {
  const values = new Map<string, string>();
  for (const name of markedNames(command)) {
    const started = await files.readBytes(`${directory}/${startValueFile(name)}`)
      .catch(ifMissing(undefined));
    values.set(
      name,
      argumentTextOf(name, started ?? await files.readBytes(`${directory}/${name}`)),
    );
  }
  return command.map((word) => replaceMarks(word, (name) => values.get(name)!));
}

/** Asks the instance's plugin for the command. The plugin never receives the value of a secret. */
async function enteredCommand(
  { command = [], secrets }: Target,
  built: BuiltItem,
  enter: CheckPorts["enter"],
  timeoutMs: number,
): ReturnType<CheckPorts["enter"]> {
  if (secrets === undefined) return await enter(built, command, timeoutMs);
  // A sandbox has the command in a transient unit, so the shell must run inside the sandbox. A container may have no shell.
  if (!hasTrait(built.item, "mountsFiles") && built.item.attributes.enter === undefined) {
    return await enter(built, insertingCommand(secrets, [], command), timeoutMs);
  }
  const entered = await enter(built, ["true"], timeoutMs);
  const prefix = withoutEvents(entered.argv.slice(0, -1));
  return { ...entered, argv: insertingCommand(secrets, prefix, command) };
}

/** Returns the URL to request, or `undefined` for a TCP check. */
function urlOf({ url, path, port }: Target, item: Item): string | undefined {
  if (url !== undefined) return url;
  const place = path === undefined ? undefined : addressOf(port, item);
  return place && `http://${hostIn(place.address)}:${place.port}${path}`;
}

function hostIn(address: string): string {
  return address.includes(":") ? `[${address}]` : address;
}

/** Evaluates a check's target for one instance. Returns the reason as a string if that fails. */
function targetOf(
  { properties }: HealthCheck,
  { confinement, item, evaluate }: BuiltItem,
): Target | string {
  if (confinement?.violation !== undefined) return confinement.violation;
  assert(evaluate !== undefined, "only instances have health checks");
  const { json, waits, problems } = evaluate(
    takesSecretArguments(item) ? withSecretMarks(properties) : properties,
  );
  for (const [name, why] of waits) return `property "${name}" waits for ${why}`;
  for (const [name, why] of problems) return `property "${name}": ${why}`;
  const { command, inside: isInside = false } = json;
  const { enter = [] } = isInside === true ? item.attributes : {};
  if (isInside === true && (!Array.isArray(enter) || enter.length === 0)) {
    return "the check must run inside the instance, but the plugin does not support that";
  }
  const words = Array.isArray(command) ? command.map((word) => text(word) ?? "") : undefined;
  const [marked, provided] = [markedNames(words ?? []), secretArgumentsOf(item)];
  if (marked.some((name) => !provided?.names.includes(name))) {
    return 'property "command" has the character U+0000, which no argument can contain';
  }
  const prefix = (enter as Json[]).map(String);
  return {
    ...(words && { command: words }),
    ...(isInside === true && { enter: marked.length > 0 ? withoutEvents(prefix) : prefix }),
    ...(marked.length > 0 && { secrets: provided!.directory }),
    url: text(json.url),
    path: text(json.path),
    port: text(json.port),
  };
}

function at(place: string, { ok, detail }: CheckResult): CheckResult {
  return { ok, detail: `${place}: ${detail}` };
}

/** Resolves a port number or Port node name to an address. Defaults to the first reserved port. */
function addressOf(
  wanted: string | undefined,
  item: Item,
): { readonly address: string; readonly port: number } | undefined {
  const reserved = item.relations.filter((each) =>
    each.side === "source" && each.other.attributes.port !== undefined
  );
  const number = wanted === undefined ? NaN : Number(wanted);
  const found = reserved.find(({ other }) =>
    wanted === undefined || partsOfInstanceId(other.id).node === wanted ||
    Number(other.attributes.port) === number
  );
  if (!found) return Number.isInteger(number) ? { address: "127.0.0.1", port: number } : undefined;
  const { address: bound, port } = found.other.attributes;
  const address = typeof bound === "string" && bound !== "" ? bound : found.other.address;
  return { address, port: Number(port) };
}

function text(value: Json | undefined): string | undefined {
  return typeof value === "number" ? String(value) : typeof value === "string" ? value : undefined;
}
