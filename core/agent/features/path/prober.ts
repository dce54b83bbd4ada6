/** Sends probes from this host, and asks other hosts for theirs. */
import type { PacketPath, PathProbe, PathResult } from "../../../ports/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { askHost, isOlderAgent } from "../../runtime/members/ask_hosts.ts";
import { probeTimeoutMs } from "./path_check.ts";

const answerTimeoutMs = probeTimeoutMs + 2_000;
/** An agent that does not know the request is asked again after this time. */
const olderAgentMs = 600_000;

export class Prober {
  /** When each older agent has refused the request. */
  readonly #refusedMs = new Map<string, number>();
  /** The heartbeats that `isRunning` has read, in this round and in the previous round. */
  #heartbeats = new Map<string, Promise<string | undefined>>();
  #previousHeartbeats = this.#heartbeats;

  /** @param mayBeRedirected Whether a port's listening socket may be the one with which podman reserves the port. */
  constructor(
    private readonly context: AgentContext,
    readonly path: PacketPath,
    private readonly mayBeRedirected: (port: number) => boolean,
  ) {}

  startRound(): void {
    [this.#previousHeartbeats, this.#heartbeats] = [this.#heartbeats, new Map()];
  }

  send(probes: readonly PathProbe[]): Promise<PathResult[]> {
    return probes.length === 0 ? Promise.resolve([]) : this.path.probe(probes, probeTimeoutMs);
  }

  /**
   * Probes ports at the address that a host of the cluster has announced. Returns no result for any other host. A rule can also reset
   * the host's own connections, so for these a port with a listening program counts as open.
   */
  async sendToHost(
    host: string,
    ports: readonly number[],
    from?: "outside",
  ): Promise<PathResult[]> {
    const address = this.context.membership.api(host)?.host;
    if (address === undefined) return [];
    const results = await this.send(
      ports.map((port) => ({ protocol: "tcp", to: { host: address, port }, from })),
    );
    if (host !== this.context.host || from !== undefined) return results;
    const refused = ports.filter((port, at) =>
      results[at].outcome === "closed" && !this.mayBeRedirected(port)
    );
    if (refused.length === 0) return results;
    const listening = await this.path.listeningPorts(address, refused);
    return results.map((each, at) => listening.has(ports[at]) ? { outcome: "open" } : each);
  }

  /** Asks `sender` to probe ports of `host`. Returns `undefined` if no answer arrives. */
  async ask(
    sender: string,
    host: string,
    ports: readonly number[],
  ): Promise<readonly PathResult[] | undefined> {
    const { clock } = this.context;
    if (sender === this.context.host) return await this.sendToHost(host, ports);
    if (this.isOlder(sender)) return undefined;
    const finished = new AbortController();
    const answer = await Promise.race([
      askHost(
        this.context,
        sender,
        (peer) => peer.upkeep({ ask: "probe", host, ports: [...ports] }),
      ),
      clock.sleep(answerTimeoutMs, finished.signal).then(() => undefined, () => undefined),
    ]).finally(() => finished.abort());
    if (answer?.unknown && isOlderAgent(answer.unknown)) {
      this.#refusedMs.set(sender, clock.monotonicMs());
    }
    return answer?.value?.probes;
  }

  isOlder(host: string): boolean {
    return this.context.clock.monotonicMs() - (this.#refusedMs.get(host) ?? -Infinity) <
      olderAgentMs;
  }

  /**
   * Tells a blocked path from a host that has just lost power, which gossip reports only later. Returns false if the host's heartbeat
   * has not changed since the call in the previous round.
   */
  async isRunning(host: string): Promise<boolean> {
    if (host === this.context.host) return true;
    const read = (): Promise<string | undefined> => this.context.store.heartbeat(host);
    const [before, now] = await Promise.all([
      this.#previousHeartbeats.get(host),
      this.#heartbeats.getOrInsertComputed(host, () => read().catch(() => undefined)),
    ]);
    return now !== undefined && now !== before;
  }
}
