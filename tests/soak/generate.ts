/**
 * Generates the soak test as a lab scenario. The hosts h1 to h3 are the cluster, and h4 runs the clients and the checks
 * (`tests/lab/templates/soak/checks/soak.py`). h5 runs only as a clone of another host. A run with fewer operations is a prefix of a
 * longer run with the same seed.
 */
import { SeededRandom } from "../../core/sim/mod.ts";
import { type ChangeKind, Changes, isChangeAt } from "./changes/schedule.ts";
import {
  awaitBackground,
  completion,
  inBackground,
  judged,
  retry,
  succeeding,
} from "./commands.ts";
import { drawFault } from "./faults.ts";
import { hosts, type Operation, Operations, serviceOf, sites } from "./operations.ts";
import { type Storage, storages } from "./storages.ts";
import { createCluster, firstDeploy, upgrade } from "./first_steps.ts";
import { longOperationAt } from "./long_operations.ts";
import { allDown, allHostsAlive, on, onAllHosts, type Step } from "./steps.ts";
import { releasedCommits, releaseName } from "../lab/released.ts";

export interface SoakOptions {
  readonly seed: number;
  readonly operations: number;
  /** A released commit, whose executable is tested instead of this checkout. */
  readonly release?: string;
  /** Continues after a broken invariant, and fails at the end. */
  readonly keepGoing?: boolean;
  readonly storage?: Storage;
  /** Makes every operation a change by an administrator, of these kinds in turn. An empty list selects all kinds. */
  readonly onlyChanges?: readonly ChangeKind[];
}

/** Only limits the time before the lab reports a hang. */
const secondsPerOperation = 120;

/** Returns the released commit on which the cluster starts. Without `release`, a run with an odd seed upgrades from the last one. */
export function firstRelease(
  { seed, release }: Pick<SoakOptions, "seed" | "release">,
): string | undefined {
  return release ?? (seed % 2 === 1 ? releaseName(releasedCommits.at(-1)!) : undefined);
}

export function generateSoak(
  { seed, operations: count, release, keepGoing, storage = storages.bindfs, onlyChanges }:
    SoakOptions,
): string {
  const random = new SeededRandom(seed).stream("soak");
  const operations = new Operations(random, release === undefined);
  const first = firstRelease({ seed, release });
  const upgrades = first !== release;
  const steps = [
    firstDeploy(random, operations, { isReleased: first !== undefined, upgrades }),
    ...upgrades ? upgrade(random, operations) : [],
  ];
  const changes = new Changes(random, operations, { seed, storage, kinds: onlyChanges });
  while (steps.length <= count) {
    const number = steps.length;
    if (release) steps.push(drawStep(random, operations, storage));
    else if (onlyChanges || isChangeAt(number)) steps.push(changes.next(number));
    else steps.push(drawStep(random, operations, storage, longOperationAt(number)));
  }
  return [
    `# Soak test with seed ${seed} and ${count} operations.`,
    "areas: cluster compose data sites status updates",
    "hosts: 5",
    "debian: 13",
    "kernel: vxlan",
    `takes: ${count * secondsPerOperation}s`,
    `needs: khutulun examples${first ? ` khutulun-released\nreleases: ${first}` : ""}`,
    `packages: ${storage.packages}`,
    "",
    ...createCluster(first ? `khutulun-released-${first}` : "khutulun", storage),
    ...steps.flatMap(({ title, effects, lines }, number) => [
      "",
      `h4# soak begin ${effects.join(" ")} # Operation ${number}: ${title}`,
      ...lines,
      ...onAllHosts("soak record"),
      `h4# soak check${keepGoing ? "" : " && soak verdict"}`,
    ]),
    "",
    ...purge(release ? "--purge" : "--volumes"),
    "",
  ].join("\n");
}

function drawStep(
  random: SeededRandom,
  operations: Operations,
  storage: Storage,
  fixed?: Operation,
): Step {
  const host = random.pick(hosts);
  const draw = random.next();
  if (draw < 0.12 && !fixed) return twoAtOnce(random, operations);
  const operation = fixed ??
    (random.chance(0.1) ? operations.drain() : operations.next(random.pick(sites)));
  if (draw < 0.22) return interrupted(operation, host, random.integer(1, 6));
  return draw < 0.5 ? withFault(operation, host, random, storage) : undisturbed(operation, host);
}

function undisturbed(operation: Operation, host: string): Step {
  const commands = [...succeeding(operation.before), judged(operation), ...completion(operation)];
  return { ...operation, lines: on(host, [...commands, "soak recover"]) };
}

function interrupted(operation: Operation, host: string, seconds: number): Step {
  return {
    title: `${operation.title}, with Ctrl-C`,
    effects: operation.effects,
    lines: on(host, [
      ...succeeding(operation.before),
      `soak interrupt ${seconds} ${operation.command}`,
      ...retry(operation),
    ]),
  };
}

function withFault(
  operation: Operation,
  host: string,
  random: SeededRandom,
  storage: Storage,
): Step {
  const victim = random.pick(hosts);
  const fault = drawFault(random, victim, storage.unit);
  return {
    title: `${operation.title}, while ${fault.title}`,
    effects: [
      ...operation.effects,
      allDown,
      ...(fault.sparesWorkloads ? [] : [`disturbs=${victim}`]),
    ],
    lines: [
      ...on(host, succeeding(operation.before)),
      `${host}# ${inBackground(operation.command)}; sleep ${random.integer(0, 6)}`,
      ...fault.lines,
      ...storage.afterFault,
      ...allHostsAlive(),
      ...on(host, [awaitBackground, ...retry(operation)]),
    ],
  };
}

/** Two hosts change different services, or release the same service. */
function twoAtOnce(random: SeededRandom, operations: Operations): Step {
  const [site, other] = [random.pick(sites), random.pick(sites)];
  if (site === other) {
    const [first, second] = [operations.release(site), operations.release(site)];
    return {
      title: `two releases of ${site} at once`,
      effects: first.effects,
      lines: [
        `h1# ${inBackground(first.command)}; sleep ${random.integer(0, 6)}`,
        `h2# ${second.command} || true`,
        `h1# ${awaitBackground}`,
        `h1# soak recover && soak serves ${site} '${first.release}|${second.release}'`,
      ],
    };
  }
  const [first, second] = [operations.next(site), operations.next(other)];
  return {
    title: `${first.title}, and ${second.title} at once`,
    effects: [...first.effects, ...second.effects],
    lines: [
      ...on("h1", [...succeeding(first.before), ...succeeding(second.before)]),
      `h1# ${inBackground(judged(first))}`,
      ...on("h2", [judged(second), ...completion(second)]),
      ...on("h1", [awaitBackground, ...completion(first), "soak recover"]),
    ],
  };
}

function purge(option: string): string[] {
  return [
    "h4# systemctl stop client # The final purge",
    ...[...sites.map(serviceOf), "front"].map((service) =>
      `h1# soak succeeds khutulun service delete ${service} ${option}`
    ),
    "h1# for each in prod staging; do khutulun data purge $each/shop --confirm; done; sleep 5",
    ...onAllHosts("soak leftovers"),
    "h4# soak verdict",
  ];
}
