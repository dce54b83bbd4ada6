/** The parts from which a change by an administrator is built, and the lines that judge its effect. */
import type { SeededRandom } from "../../../core/sim/mod.ts";
import {
  awaitBackground,
  awaitBackgroundAtMost,
  inBackground,
  retry,
  succeeding,
} from "../commands.ts";
import { type Operations, sites } from "../operations.ts";
import { allDown, allHostsAlive, on, type Step } from "../steps.ts";
import type { Storage } from "../storages.ts";

export interface ChangeContext {
  readonly random: SeededRandom;
  readonly operations: Operations;
  readonly storage: Storage;
  /** The number of the step. */
  readonly number: number;
  /** The host that the administrator changes. */
  readonly victim: string;
  /** The host on which the status is read. */
  readonly observer: string;
  readonly third: string;
}

/** A change that may keep clients from the sites until it is undone. */
export interface PathChange {
  readonly title: string;
  /** Effects besides the downtime. Without them, every unit must keep running. */
  readonly effects?: readonly string[];
  readonly prepare?: readonly string[];
  /** The limit starts after the last line. */
  readonly apply: readonly string[];
  readonly undo?: readonly string[];
  /** A URL of the service `extra` that the client requests too. */
  readonly url?: string;
  /** Whether an ordinary operation may run while the change is in force. */
  readonly allowsOperation?: boolean;
}

export const templates = "/mnt/lab/examples/soak/changes";

const operationChance = 0.35;
/** The change may block the operation until it is undone. */
const operationSecondsMax = 45;

export function pathStep(context: ChangeContext, change: PathChange): Step {
  const { random, operations, storage, observer } = context;
  const operation = change.allowsOperation && random.chance(operationChance)
    ? operations.nextWithoutDowntime(random.pick(sites))
    : undefined;
  const during = operation && [
    `${observer}# ${inBackground(operation.command)}`,
    `${observer}# ${awaitBackgroundAtMost(operationSecondsMax)}`,
    ...judge(context, change.url),
  ];
  return {
    title: operation ? `${operation.title}, while ${change.title}` : change.title,
    effects: [allDown, ...change.effects ?? [], ...operation?.effects ?? []],
    lines: [
      ...on(observer, succeeding(operation?.before)),
      ...change.prepare ?? [],
      ...change.apply,
      ...judge(context, change.url),
      ...during ?? [],
      ...change.undo ?? [],
      "h4# soak changed",
      ...storage.afterFault,
      ...operation
        ? [...allHostsAlive(), ...on(observer, [awaitBackground, ...retry(operation)])]
        : [],
      `${observer}# soak await-ready`,
      "h4# soak served",
      ...allHostsAlive(),
    ],
  };
}

/** Starts the limit. After the limit, the client must be served, or the status must name the changed host. */
export function judge({ observer, victim }: ChangeContext, url?: string): string[] {
  return [
    `h4# soak changed; systemd-run -q soak visit${url ? ` '${url}'` : ""}`,
    `${observer}# soak judge ${victim}`,
  ];
}

/** Deploys a template of the changes as the service `extra`. */
export function deployExtra(
  { observer }: ChangeContext,
  template: string,
  inputs: Readonly<Record<string, string>>,
): string {
  return `${observer}# soak succeeds khutulun service deploy ${
    extraArguments(template, inputs)
  } --min-uptime 1s`;
}

export function extraArguments(template: string, inputs: Readonly<Record<string, string>>): string {
  const options = Object.entries(inputs).map(([name, value]) => ` -i ${name}=${value}`);
  return `extra ${templates}/${template}${options.join("")}`;
}

export function deleteExtra({ observer }: ChangeContext): string {
  return `${observer}# soak succeeds khutulun service delete extra`;
}
