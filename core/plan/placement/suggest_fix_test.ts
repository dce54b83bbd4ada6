import assert from "node:assert/strict";
import { hasErrors, problemInComposeTerms } from "../../base/mod.ts";
import { findCommand } from "../../cli/parser/find_command.ts";
import { loadRoutes } from "../../cli/routes.ts";
import { graph, host, type NodeOptions, plan, type PolicyOptions } from "../_shop.ts";
import type { HostInventory } from "./inventory.ts";
import type { ServicePlanInput } from "../service/service_plan.ts";

const routes = await loadRoutes();

interface Given {
  readonly nodes?: Record<string, NodeOptions>;
  readonly policies?: Record<string, PolicyOptions>;
  readonly needs?: ServicePlanInput["needs"];
}

/** Returns the suggested fix for the one instance that cannot be placed. */
function fix(hosts: readonly HostInventory[], given: Given = {}): string {
  const { nodes = { web: {} }, policies = {}, needs } = given;
  const { problems } = plan(graph(nodes, policies), hosts, needs && { needs });
  assert.ok(hasErrors(problems));
  assert.deepEqual([...new Set(problems.map(({ code }) => code))], ["PLAN_REFUSED"]);
  for (const [, command] of problems[0].fix!.matchAll(/\b(khutulun [a-z ]+[a-z])\b/g)) {
    assert.equal(typeof findCommand(routes, command.split(" ").slice(1)), "object", command);
  }
  return problems[0].fix!;
}

function placement(properties: PolicyOptions["properties"], targets = ["web"]): PolicyOptions {
  return { type: "Placement", targets, properties };
}

const addHost = "dd a host (khutulun cluster token create, then khutulun join TOKEN there)";
const full = { capacity: { cpus: 4, memoryBytes: 4 * 2 ** 30 } };

Deno.test("suggestFix() suggests uncordoning a host only if the instance would then fit", () => {
  const [cordoned, drained] = [host("a", { isCordoned: true }), host("b", { isDraining: true })];
  const again = 'Uncordon host "a" (khutulun host uncordon a)';
  assert.equal(fix([cordoned]), again);
  assert.equal(fix([cordoned, drained]), again);
  assert.equal(fix([host("id-a", { name: "a", isCordoned: true })]), again, "by its name");
  const nodes = { web: { properties: { cpus: 8 } } };
  assert.equal(fix([host("a", { isCordoned: true, ...full })], { nodes }), `A${addHost}`);
});

Deno.test("suggestFix() suggests no new host if a policy allows only a host that is being drained", () => {
  const pinned = graph({ web: {} }, { there: placement({ hosts: ["b"] }) });
  const { instances } = plan(pinned, [host("a"), host("b")]);
  const hosts = [host("a"), host("b", { isDraining: true })];
  const [{ fix }] = plan(pinned, hosts, { before: { clout: pinned, instances } }).problems;
  assert.equal(fix, 'Let policy "there" name another host ("a")');
});

Deno.test("suggestFix() names the host that is closest to fitting, and the missing amount", () => {
  const nodes = { web: { properties: { cpus: 4, memory: 2 * 2 ** 30 } } };
  const busy = (id: string, cpus: number, gib: number) =>
    host(id, { ...full, used: { cpus, memoryBytes: gib * 2 ** 30 } });
  assert.equal(
    fix([busy("a", 2, 0), busy("b", 0.5, 0)], { nodes }),
    'Lower property "cpus": host "b" has the most room, and is 0.5 processors short',
  );
  assert.equal(
    fix([busy("a", 0, 4), busy("b", 0, 2.25)], { nodes }),
    'Lower property "memory": host "b" has the most room, and is 256 MiB of memory short',
  );
  assert.match(
    fix([busy("a", 0, 3), busy("b", 1, 0)], { nodes }),
    /"cpus".* host "b" .* 1 processor short, or lower property .*"memory".* host "a" .* 1024 MiB/,
  );
});

Deno.test("suggestFix() suggests adding a host or relaxing the policy if replicas must be separated", () => {
  const many = { type: "Redundancy", targets: ["web"], properties: { min: 2 } };
  for (const type of ["Scattering", "Separation"]) {
    const wide = { type, targets: ["web"], properties: { mode: "strict" } };
    assert.equal(
      fix([host("a")], { policies: { many, wide } }),
      `A${addHost}, reduce the number of instances, or give policy "wide" the mode "preferred"`,
    );
  }
});

Deno.test("suggestFix() suggests adding the required label, or naming an existing host in the policy", () => {
  const east = { there: placement({ labels: { zone: ["east"] } }) };
  assert.equal(
    fix([host("a"), host("b")], { policies: east }),
    'Label a host for policy "there" (khutulun host label a zone=east)',
  );
  const any = { there: placement({ labels: { zone: ["*"] } }) };
  assert.match(fix([host("a")], { policies: any }), /\(khutulun host label a zone=VALUE\)$/);
  const named = { there: placement({ hosts: ["x"] }) };
  assert.equal(
    fix([host("a"), host("b")], { policies: named }),
    'Let policy "there" name a host of the cluster ("a", "b"), or add host "x"',
  );
  assert.match(
    fix([host("a"), host("x", { isCordoned: true })], { policies: named }),
    /^Uncordon host "x"/,
    "the host that is named is the one to mend",
  );
});

Deno.test("suggestFix() suggests recovering a failed host before adding a host", () => {
  assert.match(fix([host("a", { liveness: "suspect" })]), /^Wait until host "a" answers again/);
  assert.equal(fix([host("a", { liveness: "dead" })]), 'Start host "a" again');
  assert.equal(
    fix([host("a", { liveness: "dead" }), host("b", { liveness: "left" })]),
    `Start host "a" again, or a${addHost}`,
  );
  assert.equal(fix([]), `A${addHost}`);
});

Deno.test("suggestFix() names a missing command or a claim that is in use", () => {
  const needs = new Map([["web", { claims: [], commands: ["podman"] }]]);
  assert.equal(
    fix([host("a", { missingCommands: ["podman"] })], { needs }),
    'Install "podman" on host "a"',
  );
  const strayCommands = new Map([["podman", "/snap/bin/podman"]]);
  assert.equal(
    fix([host("a", { strayCommands })], { needs }),
    'Write "/snap/bin/podman" for "podman" in the template',
  );
  const nodes = {
    web: { to: { port: "port" } },
    port: { type: "Port", properties: { port: 80 } },
  };
  const taken = host("a", { listeners: [{ key: "tcp/80", holder: "nginx (pid 7)" }] });
  assert.equal(
    fix([taken], { nodes }),
    'Free tcp port 80 on host "a", replace the program that holds it (property "replaces"), or change it in the template',
  );
  const nginx = { key: "tcp/80", holder: "nginx (pid 7)", unit: "nginx.service" };
  assert.equal(
    fix([host("a", { listeners: [nginx] })], { nodes }),
    'Adopt the running program that holds tcp port 80 (on host "a": khutulun adopt nginx.service), ' +
      'replace the program (property "replaces"), or change the port in the template',
  );
  const claim = { kind: "tcp", key: "80", namespace: "x", service: "blog", instance: "web-0" };
  assert.equal(
    fix([host("a", { claims: [claim] })], { nodes }),
    'Free tcp port 80 on host "a", or change it in the template',
  );
  const few = { ...nodes, port: { type: "Port", properties: { from: 80, to: 80 } } };
  assert.equal(
    fix([taken], { nodes: few }),
    "Widen the range 80 to 80 in the template",
  );
});

Deno.test("suggestFix() suggests changing a policy whose host count or quota is used up", () => {
  const nodes = { web: { properties: { cpus: 4 } }, cache: { properties: { cpus: 4 } } };
  assert.match(
    fix([host("a", full), host("b", full)], {
      nodes,
      policies: { few: placement({ count: 1 }, ["web", "cache"]) },
    }),
    /^Let policy "few" choose more hosts, or lower property/,
  );
  const shares = {
    type: "Distribution",
    targets: ["web"],
    properties: { label: "zone", ratio: { east: 1 }, mode: "strict" },
  };
  assert.equal(
    fix([host("a", { labels: { zone: "west" } })], { policies: { shares } }),
    'Give policy "shares" the mode "preferred", or add hosts with label "zone"',
  );
});

Deno.test("a placement failure of a compose project names the compose settings", () => {
  const inCompose = (policies: Given["policies"], nodes: Given["nodes"] = { web: {} }) =>
    problemInComposeTerms(plan(graph(nodes, policies), [host("a", full)]).problems[0]);
  const apart = inCompose({
    "web-copies": { type: "Redundancy", targets: ["web"], properties: { min: 2 } },
    "web-apart": { type: "Separation", targets: ["web"], properties: { mode: "strict" } },
  });
  assert.match(apart.why, /^"deploy.placement.max_replicas_per_node" of "web" keeps it apart/);
  assert.match(apart.fix, /, or remove "deploy.placement.max_replicas_per_node" of "web"$/);
  const contradiction = inCompose({
    "web-place": { ...placement({ hosts: ["a"] }), line: 3 },
    "web-place-2": { ...placement({ hosts: ["b"] }), line: 4 },
  });
  const { what, why, fix } = contradiction;
  assert.match(what, /^Cannot apply "deploy.placement.constraints" of "web" together with "deploy/);
  assert.doesNotMatch(`${what} ${why} ${fix}`, /polic|\.yaml/);
  const large = inCompose({}, { web: { properties: { cpus: 5 } } });
  assert.match(large.fix, /^Lower "deploy.resources.reservations.cpus": host "a"/);
});
