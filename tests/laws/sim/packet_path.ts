/** The packet path of the simulated hosts, as the agents' probes see it. A test adds an administrator's rules. */
import type { Clock, PacketPath, PathOutcome, PathProbe } from "../../../core/ports/mod.ts";
import type { NetworkHost, WitnessNetwork } from "./network.ts";

export interface Packet extends PathProbe {
  /** The address of the sending host. */
  readonly sender: string;
}

const outsideAddress = "169.254.54.2";

export class SimPacketPaths {
  /** The first rule that returns an outcome decides. */
  rules: ((packet: Packet) => PathOutcome | undefined)[] = [];
  /** The addresses of the hosts on which podman's reservation sockets answer. */
  readonly unredirected = new Set<string>();
  /** Receives each probe, each reset of unaccepted connections, and each deletion of UDP flows. */
  onPacket: (packet: Packet) => void = () => {};
  onReset: (ports: readonly number[]) => void = () => {};
  onDelete: (ports: readonly number[], which: string) => void = () => {};

  constructor(
    private readonly clock: Pick<Clock, "sleep">,
    private readonly network: WitnessNetwork,
  ) {}

  of(host: NetworkHost): PacketPath {
    return {
      probe: async (probes, timeoutMs) => {
        const outcomes = probes.map((each) => this.#send(host, { ...each, sender: host.address }));
        await this.clock.sleep(outcomes.includes("silent") ? timeoutMs : 1);
        return outcomes.map((outcome, at) => {
          const address = probes[at].from === "outside" ? outsideAddress : host.address;
          return { outcome, ...outcome === "open" && { source: { host: address, port: 40_000 } } };
        });
      },
      isRedirected: () => !this.unredirected.has(host.address),
      listeningPorts: (address, ports) =>
        Promise.resolve(
          new Set(ports.filter((port) => this.network.probe(host, address, port) === "open")),
        ),
      listensInContainer: (pid, port) => {
        const name = host.programs.all().find(({ process }) => process.pid === pid)?.launch
          .namespace?.name;
        const listens = host.programs.witnesses().some(({ launch, sockets }) =>
          launch.namespace?.name === name && sockets.includes(`tcp/${port}`)
        );
        return Promise.resolve(name === undefined ? undefined : listens);
      },
      deleteUdpFlows: (ports, which) => (this.onDelete(ports, which), 0),
      resetUnaccepted: (endpoints) => (this.onReset(endpoints.map(({ port }) => port)), 0),
      rulesGeneration: () => undefined,
      releaseUnused: () => {},
    };
  }

  #send(host: NetworkHost, packet: Packet): PathOutcome {
    const { from, protocol, to } = packet;
    this.onPacket(packet);
    const namespace = host.programs.all().find(({ process }) => process.pid === from)?.launch
      .namespace;
    if (typeof from === "number" && namespace === undefined) return "unknown";
    const decided = this.rules.map((rule) => rule(packet)).find((each) => each !== undefined);
    if (decided) return decided;
    if (protocol === "dns") {
      const isGateway = namespace!.networks.some(({ address }) =>
        address.replace(/\d+$/, "1") === to.host
      );
      return isGateway ? "open" : "silent";
    }
    const sender = from === "outside" ? { ...host, address: outsideAddress } : host;
    return this.network.probe(sender, to.host, to.port, namespace);
  }
}
