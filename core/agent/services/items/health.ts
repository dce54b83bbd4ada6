import { assert, type Json, type Redactor, sameJson, toProblem } from "../../../base/mod.ts";
import { type Clout, type Policy, type Value, valueMapToJson } from "../../../clout/mod.ts";
import { durationMs, partsOfInstanceId } from "../../../plan/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import type { Command, Probes } from "../../../ports/mod.ts";
import { describeFailure } from "../../runtime/context/commands.ts";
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
  /** The prefix of `command` that runs it inside the instance. */
  readonly enter?: readonly string[];
  readonly url?: string;
  readonly path?: string;
  /** A port number, or the name of a reserved Port node. Defaults to the instance's first port. */
  readonly port?: string;
}

export interface CheckPorts {
  readonly probes: Probes;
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

const healthCheckType = "org.khutulun:1.0::HealthCheck";
const intervalDefaultMs = 10_000;
const timeoutDefaultMs = 2_000;
const startDefaultMs = 60_000;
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
  const { command, enter } = found;
  const { timeoutMs } = check;
  if (command !== undefined) {
    try {
      const { pid } = built.item.attributes;
      const result = enter
        ? await ports.containerChecks.run(
          { enter, pid },
          command.slice(enter.length),
          timeoutMs,
          signal,
        )
        : await ports.containerChecks.runCommand(
          `${built.item.name} ${pid}`,
          { ...await ports.enter(built, command, timeoutMs), timeoutMs },
          signal,
        );
      return result.exit === 0
        ? { ok: true, detail: `"${command.join(" ")}" exited with code 0` }
        : { ok: false, detail: describeFailure(command, result, timeoutMs, ports.redactor) };
    } catch (error) {
      const { what, why } = toProblem(error, `run "${command.join(" ")}"`);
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
    if (found.enter) return found.command;
    const { argv, env = {}, cwd = "/" } = await enter(built, found.command, check.timeoutMs);
    const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
    return ["env", `--chdir=${cwd}`, ...variables, ...argv];
  }
  const url = urlOf(found, built.item);
  if (url !== undefined) return ["curl", "-fsS", "--output", "/dev/null", url];
  const place = addressOf(found.port, built.item);
  // Bash opens a TCP connection for this path (bash(1), "Redirection").
  return place && ["bash", "-c", ': < "/dev/tcp/$0/$1"', place.address, String(place.port)];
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
  const { json, waits, problems } = evaluate(properties);
  for (const [name, why] of waits) return `property "${name}" waits for ${why}`;
  for (const [name, why] of problems) return `property "${name}": ${why}`;
  const { command, inside: isInside = false } = json;
  const { enter = [] } = isInside === true ? item.attributes : {};
  if (isInside === true && (!Array.isArray(enter) || enter.length === 0)) {
    return "the check must run inside the instance, but the plugin does not support that";
  }
  return {
    ...(Array.isArray(command) && {
      command: [...enter as Json[], ...command].map((word) => text(word) ?? ""),
    }),
    ...(isInside === true && { enter: (enter as Json[]).map(String) }),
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
