import { memoryFiles, type SourceFiles } from "../../../core/tosca/mod.ts";

const types = `tosca_definitions_version: tosca_2_0
capability_types:
  Host: { properties: { slots: { type: integer, default: 9 }, memory: { type: integer, default: 99 } } }
relationship_types: { HostedOn: {} }
node_types:
  Machine: { properties: { zone: { type: integer } }, capabilities: { host: Host } }
  Program: { requirements: [ host: { capability: Host, relationship: HostedOn } ] }
service_template:
  node_templates:
`;

/**
 * Generates a random allocation problem from `seed`: a service of at most 50 nodes in which programs allocate capacity
 * from machines.
 *
 * Capacity is ample, exact or slightly short, and has one or two dimensions. Some programs need several machines, and
 * some need a machine in a given zone.
 */
export function allocationProblem(seed: number): SourceFiles {
  const random = seededRandom(seed);
  const machines = 2 + random(23);
  const programs = 2 + random(48 - machines);
  const room = Array.from({ length: machines }, () => ({ slots: 0, memory: 0 }));
  const lines: string[] = [];
  const [hasMemory, hasZones, hasCounts] = [random(2) === 0, random(3) === 0, random(4) === 0];
  const largest = 1 + random(30);
  for (let program = 0; program < programs; program++) {
    const need = { slots: 1 + random(largest), memory: 1 + random(largest) };
    const count = hasCounts && random(4) === 0 ? Math.min(2, machines) : 1;
    const zone = random(3);
    const first = random(machines);
    for (let at = 0; at < count; at++) {
      // Add the capacity to a machine in the required zone, so that the problem is solvable until capacity is reduced
      // below.
      const machine =
        room[machineInZone((first + at) % machines, hasZones ? zone : undefined, machines)];
      machine.slots += need.slots;
      machine.memory += need.memory;
    }
    const allocation = `{ slots: ${need.slots}${hasMemory ? `, memory: ${need.memory}` : ""} }`;
    const filter = hasZones
      ? `, node_filter: { $equal: [ { $get_property: [ SELF, TARGET, zone ] }, ${
        zone % machines
      } ] }`
      : "";
    lines.push(
      `p${program}: { type: Program, requirements: [ host: { node: Machine, count: ${count}, allocation: ${allocation}${filter} } ] }`,
    );
  }
  const slack = random(3);
  for (const [machine, { slots, memory }] of room.entries()) {
    const spare = slack === 0 ? random(5) : slack === 1 ? 0 : -random(2);
    lines.push(
      `m${machine}: { type: Machine, properties: { zone: ${
        machine % 3
      } }, capabilities: { host: { properties: { slots: ${
        Math.max(0, slots + spare)
      }, memory: ${memory} } } } }`,
    );
  }
  const text = lines.map((each) => `    ${each}\n`).join("");
  return memoryFiles(new Map([["main.yaml", types + text]]));
}

/** Returns the next machine in `zone`. Machines are assigned to zones 0, 1 and 2 round-robin. */
function machineInZone(machine: number, zone: number | undefined, machines: number): number {
  if (zone === undefined) return machine;
  const wanted = zone % machines;
  for (let at = 0; at < machines; at++) {
    if (((machine + at) % machines) % 3 === wanted) return (machine + at) % machines;
  }
  return machine;
}

/** Returns a seeded generator (Mulberry32) of integers from 0 up to, but excluding, `bound`. */
function seededRandom(seed: number): (bound: number) => number {
  let state = seed >>> 0;
  return (bound) => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) % Math.max(1, bound);
  };
}
