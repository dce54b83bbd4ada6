/** The deployed service of a case: its commands, and the check that the hosts match its declared values. */
import type { Case, Nodes } from "../cases/model.ts";
import { holdsData, idsOf, isJob, replicasOf } from "../cases/queries.ts";
import { existingOf } from "../project/companions.ts";
import { composeFiles } from "../project/compose.ts";
import { ownSecretOf, qualifiedNameOf, serviceName } from "../project/names.ts";
import { toscaFiles } from "../project/tosca.ts";
import { registerProfile } from "../project/profile_versions.ts";
import type { Files, Observation } from "../world.ts";
import { Builds } from "./builds.ts";
import {
  answerOf,
  type Difference,
  differences,
  isGenerated,
  serversOfSites,
  withFittingCounts,
} from "./declared.ts";
import { failureOf, type Law, type Outcome, type Session, Violation } from "./session.ts";

const pollMs = 1_000;
/** After a command, a rendered file may still be reloaded, and an old replica may still be drained. */
const settleMs = 60_000;

/** The refusals that `--confirm` overrides. */
const confirmable = ["PLAN_DATA_EMPTY", "PLAN_DATA_KEPT", "PLAN_DATA_UNCOPIED"];
/** The manual's refusals for a valid service. Each means that the instances or their data fit on no host, or that policies contradict each other. */
const refusals = ["PLAN_REFUSED", "PLAN_SCALE", "PLAN_DATA_STAYS", "PLAN_STAYS", "PLAN_POLICY"];

export class Service {
  /** The nodes of the deployed template. */
  declared: Nodes = {};
  /** The declared nodes, with the replica counts of `service scale`. */
  current: Nodes = {};
  /** The observation of the last successful check. */
  seen: Observation = { programs: [], jobs: [], marks: [] };
  /** The nodes of the last written template. */
  #written: Nodes = {};

  readonly builds: Builds = new Builds(this);

  constructor(readonly session: Session, readonly generated: Case) {}

  command(noun: string, verb: string, ...args: string[]): string[] {
    return this.session.scoped(noun, verb, serviceName, ...args);
  }

  name(id: string): string {
    return qualifiedNameOf(this.current, id, this.generated.packaging);
  }

  filesOf(nodes: Nodes): Files {
    const { format, packaging } = this.generated;
    return (format === "compose" ? composeFiles : toscaFiles)(nodes, packaging);
  }

  /** Writes a version's files, and returns the command that deploys the version. */
  async write(nodes: Nodes): Promise<string[]> {
    const { session, generated: { format, packaging } } = this;
    const isCompose = format === "compose";
    this.#written = nodes;
    await session.writeFolder(serviceName, this.filesOf(nodes));
    for (
      const { name, value } of Object.keys(nodes).flatMap((id) => ownSecretOf(nodes, id) ?? [])
    ) {
      await session.writeFolder("keys", { [name]: value });
      await session.succeed(session.scoped("secret", "set", name, "--file", `keys/${name}`));
    }
    const running = existingOf(this.declared).map(({ name }) => name);
    const needed = existingOf(nodes).filter(({ name }) => !running.includes(name));
    for (const each of needed) await session.startExisting(each);
    await registerProfile(session, packaging, "deployable");
    if (packaging.isSubstituted) {
      const register = session.scoped(
        "template",
        "register",
        `${serviceName}/inner.yaml`,
        "--name",
        "inner",
      );
      await session.succeed(register, "packaging");
    }
    return this.command(
      "service",
      "deploy",
      `${serviceName}/${isCompose ? "compose" : "service"}.yaml`,
    );
  }

  /** Runs a change, and repeats it with `--confirm` if it would lose data. A refusal must have changed nothing. */
  async change(args: readonly string[]): Promise<Outcome & { readonly isConfirmed?: boolean }> {
    const outcome = await this.session.run(args);
    if (!failsWith(outcome, confirmable)) return outcome;
    await this.checkUnchanged();
    return { ...await this.session.run([...args, "--confirm"]), isConfirmed: true };
  }

  /** Returns whether a command has succeeded. Throws unless a failure is a refusal that has changed nothing. */
  async isAccepted(args: readonly string[], outcome: Outcome, law: Law): Promise<boolean> {
    if (outcome.code === 0) return true;
    if (!this.isRefusal(outcome)) throw failureOf(args, outcome, law);
    await this.checkUnchanged();
    return false;
  }

  /** Like the function `isRefusal`, but also accepts the refusal of an edit that podman cannot apply to a network. */
  isRefusal(outcome: Outcome): boolean {
    const forNetwork = changesFixedNetwork(this.declared, this.#written)
      ? ["PLAN_NETWORK_FIXED"]
      : [];
    return isRefusal(outcome, forNetwork);
  }

  async checkUnchanged(): Promise<void> {
    const format = ({ programs }: Observation): string =>
      programs.filter(isGenerated).map(({ role, host, pid }) => `${role}@${host}:${pid}`).sort()
        .join(" ");
    const before = format(this.seen);
    await this.check("operations");
    if (format(this.seen) === before) return;
    throw new Violation(
      "operations",
      "refusal",
      `a refused command changed the programs ${before} to ${format(this.seen)}`,
    );
  }

  /** Waits until the hosts match the current nodes. Unless `keepsData` is false, no data may have changed. */
  async check(law: Law, { keepsData = true, withinMs = settleMs } = {}): Promise<void> {
    const before = this.seen;
    this.seen = await this.until(law, (seen) => this.#differences(seen), withinMs);
    if (keepsData) this.checkData(law, before);
  }

  /** Fails unless the programs have the data of an earlier observation. */
  checkData(law: Law, earlier: Observation): void {
    const lost = lostData(this.current, earlier, this.seen);
    if (lost) throw new Violation(law, "data", lost);
  }

  /** Waits until `find` returns no difference, twice with the world's quiet time in between. */
  async until(
    law: Law,
    find: (seen: Observation) => Difference[] | Promise<Difference[]>,
    withinMs = settleMs,
  ): Promise<Observation> {
    const { world } = this.session;
    const deadlineMs = world.nowMs() + withinMs;
    for (let hasMatched = false;;) {
      const seen = await world.observe();
      const found = await find(seen);
      if (found.length === 0 && hasMatched) return seen;
      if (found.length > 0 && world.nowMs() > deadlineMs) {
        throw new Violation(law, found[0].kind, found.map(({ detail }) => detail).join("\n"));
      }
      hasMatched = found.length === 0;
      await world.sleep(hasMatched ? world.quietMs : pollMs);
    }
  }

  async #differences(seen: Observation): Promise<Difference[]> {
    const found = differences(withFittingCounts(this.current, seen), seen);
    for (const [site, server] of serversOfSites(this.current)) {
      const [answer, wanted] = [
        await this.session.world.request(site),
        answerOf(this.current, server),
      ];
      if (answer !== wanted) {
        found.push({ kind: "site", detail: `${site} answers "${answer}" instead of "${wanted}"` });
      }
    }
    return found;
  }
}

export function isRefusal(outcome: Outcome, others: readonly string[] = []): boolean {
  // The same code also reports a copy that has failed.
  const hasNoHost = outcome.stderr.includes("it cannot be placed on any other host");
  return failsWith(outcome, [...refusals, ...others, ...hasNoHost ? ["AGENT_MOVE"] : []]);
}

/** Whether a network changes a fixed property without a rename, or is replaced by a network with the same subnet. */
function changesFixedNetwork(before: Nodes, after: Nodes): boolean {
  return idsOf(before, "Network").filter((id) => id in after).some((id) => {
    const [old, now] = [before[id], after[id]];
    const changes = (name: string): boolean => old.properties[name] !== now.properties[name];
    const keepsSubnet = "subnet" in old.properties && !changes("subnet");
    if ((old.renames ?? 0) !== (now.renames ?? 0)) return keepsSubnet;
    return ["subnet", "internal", "across_hosts"].some(changes) ||
      keepsSubnet && changes("elastic") && "elastic" in old.properties;
  });
}

function failsWith({ code, errors }: Outcome, codes: readonly string[]): boolean {
  return code !== 0 && errors.length > 0 && errors.every((each) => codes.includes(each));
}

/** Returns the distinct tokens that a program's replicas find in a directory. */
export function tokensOf(
  { programs }: Observation,
  program: string,
  directory: string,
): Set<string> {
  return new Set(
    programs.filter(({ role }) => role === program).flatMap(({ data }) => data[directory] ?? []),
  );
}

/** Describes the first program that no longer has its data. A removed replica takes its own data away. */
function lostData(nodes: Nodes, before: Observation, after: Observation): string | undefined {
  for (const [id, node] of Object.entries(nodes).filter(([, node]) => !isJob(node))) {
    for (const directory of Object.keys(node.links).filter((each) => holdsData(nodes[each]))) {
      const [old, now] = [before, after].map((seen) => tokensOf(seen, id, directory));
      if (old.has("") || now.has("")) continue;
      const kept = old.intersection(now).size;
      const [had, has] = [before, after].map(({ programs }) =>
        programs.filter(({ role }) => role === id).length
      );
      const least = Math.min(old.size, now.size, replicasOf(nodes, id));
      if (kept >= Math.max(least, old.size - Math.max(0, had - has))) continue;
      return `${id} had the data ${[...old]} in ${directory}, and now has ${[...now]}`;
    }
  }
  return undefined;
}
