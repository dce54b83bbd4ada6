/** Directed cases for pods and container networks, checked against the same laws as generated cases. */
import { deepEqual, equal } from "node:assert/strict";
import { playCase } from "../laws/checks/play_case.ts";
import { SimWorld } from "../laws/sim/sim_world.ts";

const node = (type: string, rest = {}) => ({
  type,
  properties: {},
  links: {},
  policies: {},
  ...rest,
});
const link = (type: string, properties = {}, rest = {}) => ({ type, properties, ...rest });
const set = (path: string, value: unknown) => ({ path: path.split("."), value });
const edit = (...changes: unknown[]) => ({ edit: "property", changes });
const check = { HealthCheck: { properties: { interval: "1 s" } } };
const replicated = { ...check, Redundancy: { properties: { min: 2, max: 2 } } };

/** Plays a case, and returns the messages with which it refuses changes of networks. */
async function play(nodes: object, ...steps: unknown[]): Promise<string[]> {
  const generated = { format: "tosca", packaging: {}, nodes, steps } as Parameters<
    typeof playCase
  >[1];
  const { failure, outcome, transcript } = await SimWorld.with((world) =>
    playCase(world, generated)
  );
  const text = transcript.join("\n");
  equal(outcome, "passed", `${text}\n${failure?.detail}`);
  equal(
    text.match(/^# Edit/gm)?.length ?? 0,
    steps.filter((each) => "edit" in (each as object)).length,
  );
  return [...new Set(text.match(/(?<=what: )Cannot .* network .*/g))];
}

function pod(policies: object, port = {}) {
  return {
    n0: node("Pod", { links: { n2: link("Reserves", { inside: 8005 }) }, policies }),
    n1: node("Container", { links: { n0: link("Inside") }, isSlow: true }),
    n2: node("Port", { properties: port }),
  };
}

Deno.test("a pod with a health check becomes ready before its client starts, also after a reboot", async () => {
  const client = node("Process", { links: { n0: link("Connection") } });
  await play({ ...pod(check), n3: client }, { operation: "reboot", node: "n0" });
});

Deno.test("a pod's site loses no request while the pod or its container is updated", async () => {
  await play(
    pod(replicated, { sites: ["s2.example.org"] }),
    edit(set("n1.version", 1)),
    edit(set("n0.properties.podman_arguments", ["--label=tier=pod"])),
  );
});

Deno.test("the restarts of a pod are no crashes of its container", async () => {
  const relabel = (label: string) =>
    edit(set("n0.properties.podman_arguments", [`--label=${label}`]));
  await play(pod({}), relabel("a=1"), relabel("a=2"), relabel("a=3"));
});

Deno.test("a client does not wait for the health of a pod whose container needs that client", async () => {
  await play({
    ...pod(check),
    n1: node("Container", { links: { n0: link("Inside"), n3: link("Dependency") } }),
    n3: node("Process", { links: { n0: link("Dependency") } }),
  });
});

Deno.test("a container in a pod gets certificate files", async () => {
  await play({
    n0: node("Pod"),
    n1: node("Container", { links: { n0: link("Inside"), n2: link("Presents") } }),
    n2: node("Certificate", { properties: { names: ["a.example.net"] } }),
  });
});

function connected(network: object, server = {}) {
  return {
    n0: node("Network", { properties: network }),
    n1: node("Container", {
      links: { n0: link("Uses"), n2: link("Reserves", { inside: 8004 }) },
      policies: replicated,
      ...server,
    }),
    n2: node("Port"),
    n3: node("Container", {
      links: { n0: link("Uses"), n1: link("Watch", {}, { lookup: "name" }) },
    }),
  };
}

Deno.test("the plan refuses to modify a network, or to replace it with the same subnet", async () => {
  const refusals = await play(
    connected({ subnet: "10.120.0.0/16" }),
    edit(set("n0.properties.across_hosts", true)),
    edit(set("n0.properties.subnet", "10.121.0.0/16")),
    edit(set("n0.renames", 1)),
    edit(set("n0.properties.isolated", true)),
  );
  deepEqual(refusals, [
    'Cannot change "across_hosts" of network "net0"',
    'Cannot change "subnet" of network "net0"',
    'Cannot create a new network for "anet0" with the subnet 10.120.0.0/16',
  ]);
});

Deno.test("a network becomes elastic and plain again without a rename", async () => {
  deepEqual(
    await play(connected({}), { ...edit(set("n0.properties.elastic", true)), isRolledBack: true }),
    [],
  );
});

Deno.test("a client and its server move to a new network without a lost request", async () => {
  await play(connected({}), edit(set("n0.renames", 1)));
});

Deno.test("a network keeps its subnet if it is renamed together with all its members", async () => {
  const nodes = {
    n0: node("Network", { properties: { subnet: "10.120.0.0/16" } }),
    n1: node("Container", { links: { n0: link("Uses") } }),
  };
  deepEqual(await play(nodes, edit(set("n0.renames", 1), set("n1.renames", 1))), []);
});

Deno.test("replicated clients and servers move to a new network, and back after a failure", async () => {
  const nodes = connected({});
  const links = { n0: link("Uses"), n1: link("Connection", {}, { lookup: "name" }) };
  const n3 = node("Container", { links, policies: { Redundancy: replicated.Redundancy } });
  await play(
    { ...nodes, n3 },
    edit(set("n0.renames", 1)),
    { ...edit(set("n0.renames", 2)), breaks: "n3" },
  );
});
