/**
 * Judges the paths from other machines to this host's ports.
 *
 * A port's witness is the next host in the ring of host ids that the port admits, so each host probes for about one other host. After
 * a failure, a second witness is asked too, and one confirmation is enough. A host without witnesses probes itself from a separate
 * network namespace.
 */
import { containsAddress, isSubnet, parseIp } from "../../../base/mod.ts";
import type { PathResult } from "../../../ports/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import type { PathFailure, PortCheck, Verdict } from "./path_check.ts";
import type { Prober } from "./prober.ts";
import { type LocalHost, successors } from "./service_paths.ts";

const witnessesMax = 4;

/** A witness's verdict on each port that admits the witness. */
type Testimony = ReadonlyMap<PortCheck, Verdict>;

export class PortJudge {
  /** In the last round, a port has failed or a witness has not answered. */
  #isDoubtful = false;

  constructor(
    private readonly context: AgentContext,
    private readonly host: LocalHost,
    private readonly prober: Prober,
  ) {}

  /** Returns a verdict for each check. */
  async judge(checks: readonly PortCheck[]): Promise<Verdict[]> {
    if (checks.length === 0) return [];
    const witnesses = this.#witnesses(checks);
    const wasDoubtful = this.#isDoubtful;
    this.#isDoubtful = false;
    const testimonies = witnesses.size > 0
      ? await Promise.all(
        witnesses.entries().map(([witness, own]) => this.#askWitness(witness, own, wasDoubtful)),
      )
      : [await this.#probeFromOutside(checks)];
    return checks.map((check) => combine(testimonies.flatMap((each) => each.get(check) ?? [])));
  }

  /** Returns the ports that each witness probes. Hosts that are alive are preferred to suspect hosts. */
  #witnesses(checks: readonly PortCheck[]): Map<string, PortCheck[]> {
    const { membership } = this.context;
    const usable = membership.list().filter(({ api, id }) => api && !this.prober.isOlder(id));
    const ring = ["alive", "suspect"].flatMap((wanted) => {
      const ids = usable.filter(({ liveness }) => liveness === wanted).map(({ id }) => id);
      return successors(this.host.id, ids, Infinity);
    }).map((id) => ({ id, address: membership.api(id)!.host }));
    const found = new Map<string, PortCheck[]>();
    for (const check of checks) {
      const admitted = ring.values().filter((each) =>
        (found.size < witnessesMax || found.has(each.id)) && admits(check, each)
      );
      for (const { id } of admitted.take(this.#isDoubtful ? 2 : 1)) {
        found.getOrInsert(id, []).push(check);
      }
    }
    return found;
  }

  async #askWitness(
    witness: string,
    checks: readonly PortCheck[],
    wasDoubtful: boolean,
  ): Promise<Testimony> {
    const api = this.context.membership.api(witness)!;
    const [results, [reach]] = await Promise.all([
      this.prober.ask(witness, this.host.id, checks.map(({ port }) => port)),
      this.prober.sendToHost(witness, wasDoubtful ? [api.port] : []),
    ]);
    if (results) return await this.#interpret(checks, results, { witness, address: api.host });
    this.#isDoubtful = true;
    // A witness whose agent is stopped or slow still answers a SYN.
    const isBlocked = !wasDoubtful || reach?.outcome === "silent" || reach?.outcome === "rejected";
    const verdict: Verdict = !isBlocked
      ? "unknown"
      : await this.prober.isRunning(witness)
      ? { outcome: "cut-off", witness }
      : "undecided";
    return new Map(checks.map((each) => [each, verdict]));
  }

  async #probeFromOutside(all: readonly PortCheck[]): Promise<Testimony> {
    const address = parseIp(this.context.membership.api(this.host.id)?.host ?? "");
    const isPossible = this.host.isRoot && address.length === 4 && address[0] !== 127;
    const checks = isPossible ? all.filter((each) => admits(each)) : [];
    const ports = checks.map(({ port }) => port);
    return await this.#interpret(
      checks,
      await this.prober.sendToHost(this.host.id, ports, "outside"),
    );
  }

  /** A port that fails is probed from this host too, which shows whether a program listens. */
  async #interpret(
    checks: readonly PortCheck[],
    results: readonly PathResult[],
    sender?: { readonly witness: string; readonly address: string },
  ): Promise<Testimony> {
    const own = this.context.membership.api(this.host.id)?.host ?? "";
    const verdicts = new Map(checks.map((check, at): [PortCheck, Verdict] => {
      const { outcome, source } = results[at] ?? { outcome: "unknown" };
      if (outcome === "unknown") return [check, outcome];
      if (outcome !== "open") {
        return [check, check.isOnlyRedirection ? "unknown" : { outcome, witness: sender?.witness }];
      }
      // NAT between the hosts changes the addresses by which the connection is found.
      const isBypassed = check.isRedirected && source !== undefined && parseIp(own).length > 0 &&
        (sender === undefined || isSameAddress(source.host, sender.address)) &&
        this.prober.path.isRedirected(source, { host: own, port: check.port }) === false;
      return [check, isBypassed ? { outcome: "bypassed", witness: sender?.witness } : "passed"];
    }));
    const failed = checks.filter((each) => typeof verdicts.get(each) === "object");
    const controls = await this.prober.sendToHost(this.host.id, failed.map(({ port }) => port));
    for (const [at, { outcome, source }] of controls.entries()) {
      const isBehindNat = (verdicts.get(failed[at]) as PathFailure).outcome === "bypassed" &&
        source !== undefined && !isSameAddress(source.host, own);
      if (outcome === "closed") verdicts.set(failed[at], "no-listener");
      else if (isBehindNat) verdicts.set(failed[at], "unknown");
      else this.#isDoubtful = true;
    }
    return verdicts;
  }
}

/** Whether a port's `open_to` admits a host of the cluster, or without `host` any machine. */
function admits({ clients }: PortCheck, host?: { id: string; address: string }): boolean {
  return clients?.some((each) =>
    each === "all" || host !== undefined &&
      (each === "cluster" || each === host.id ||
        isSubnet(each) && containsAddress(each, host.address))
  ) ?? true;
}

/** A witness that has probed the port outranks a witness that cannot be reached. */
function combine(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.includes("passed")) return "passed";
  const failures = verdicts.filter((each) => typeof each === "object");
  const probed = failures.find(({ outcome }) => outcome !== "cut-off");
  if (probed) return probed;
  if (verdicts.includes("no-listener")) return "no-listener";
  return verdicts.length === 0 || verdicts.includes("unknown")
    ? "unknown"
    : failures[0] ?? "undecided";
}

function isSameAddress(first: string, second: string): boolean {
  return parseIp(first).join() === parseIp(second).join();
}
