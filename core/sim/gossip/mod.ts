/**
 * Deterministic simulation of the gossip protocol alone, with any number of members and configurable network faults.
 *
 * `GossipSimulator` runs the real `step()` and codec; only sockets and time are simulated. `GossipChecker` checks
 * invariants independently of the protocol. The same seed reproduces a run exactly:
 *
 *     const simulator = new GossipSimulator({ seed: 7, settings: gossipProfiles.lan, faults: { loss: 0.2 } });
 *     simulator.add("alpha");
 *     simulator.add("bravo");
 *     simulator.join("bravo", "alpha");
 *     simulator.run(10_000);
 */
export { type ChaosOptions, type ChaosResult, runChaos } from "./chaos.ts";
export { disagreement, falseFailures, GossipChecker, notifiedAtMs } from "./gossip_checkers.ts";
export {
  GossipSimulator,
  type GossipSimulatorOptions,
  type SimulatedMember,
  type Traffic,
} from "./gossip_simulator.ts";
export { calmNetwork, type Cut, type NetworkFaults, oneWay, partition } from "./network_faults.ts";
