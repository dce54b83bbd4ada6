/** Which statuses the hosts read while a compose project on an elastic network changes. */
import { deepEqual, equal, ok } from "node:assert/strict";
import { clusterParts } from "../../support/cluster/cluster_service.ts";
import { rollOutProject, startForProject } from "../../support/cluster/project_rollout.ts";

/** Starts a cluster, and records the remote members that each host's DNS lists. */
async function withNames(hosts) {
  const listed = new Map(), replicaOn = new Map();
  const { directory, process } = clusterParts.models;
  const models = {
    ...clusterParts.models,
    directory(request, functions) {
      for (const { properties: { overlay } } of request.verb === "reconcile" ? request.items : []) {
        const members = overlay.members.filter(({ isListed }) => isListed);
        listed.set(request.host.id, members.map(({ name }) => name));
      }
      return directory(request, functions);
    },
    async process(request, functions) {
      const response = await process(request, functions);
      for (const { id, name } of request.verb === "place" ? request.items : []) {
        const claim = {
          name: "network-address",
          kind: "network-address",
          want: { range: [2, 99] },
        };
        response.items.find((each) => each.id === id).claims = [claim];
        if (id.startsWith("web-")) replicaOn.set(request.host.id, name);
      }
      return response;
    },
  };
  const rollout = await startForProject(hosts, { models });
  const listersOf = (host) =>
    [...listed].filter(([, names]) => names.includes(replicaOn.get(host))).map(([id]) => id);
  return { rollout, listersOf };
}

/** Updates the project, and checks that no name leads to a replica when it stops. */
async function update({ rollout, listersOf }, version, replicas) {
  const listersAtExits = [];
  const stops = rollout.cluster.hosts.map(({ machine, name }) =>
    machine.onExit(() => listersAtExits.push(listersOf(name)))
  );
  const traffic = await rollOutProject(rollout, version, replicas);
  for (const stop of stops) stop();
  deepEqual(listersAtExits, Array(replicas).fill([]));
  return traffic;
}

function assertAllListed({ rollout, listersOf }, replicas) {
  const hosts = rollout.cluster.hosts.filter((_, at) => rollout.versions()[at]);
  for (const { name } of hosts) ok(listersOf(name).length >= replicas - 1, name);
}

Deno.test("a member of a large network reads few statuses, and other hosts read none", async () => {
  const replicas = 11;
  const cluster = await withNames(14);
  using rollout = cluster.rollout;
  equal((await rollOutProject(rollout, "v1", replicas)).outsiderReads, 0);
  const { memberReads, outsiderReads } = await update(cluster, "v2", replicas);
  assertAllListed(cluster, replicas);
  ok(memberReads < 22 * replicas, `${memberReads} reads`);
  equal(outsiderReads, 0);
  equal((await rollOutProject(rollout, undefined, replicas)).outsiderReads, 0);
  equal(await rollout.exists(), false);
});

Deno.test("the acknowledgement of a drain wakes only the draining host", async () => {
  const cluster = await withNames(7);
  using rollout = cluster.rollout;
  await rollOutProject(rollout, "v1", 6);
  const { memberReads } = await update(cluster, "v2", 6);
  ok(memberReads < 220, `${memberReads} reads`);
});

for (const replicas of [3, 10]) {
  Deno.test(`${replicas} replicas are drained by name although every second notification is lost`, async () => {
    const cluster = await withNames(replicas + 1);
    using rollout = cluster.rollout;
    await rollOutProject(rollout, "v1", replicas);
    for (const { agentProcess: { agent: { membership } } } of rollout.cluster.hosts) {
      const send = membership.hint.bind(membership);
      const counts = { statuses: 0, acknowledgements: 0 };
      membership.hint = (hint) => {
        const kind = hint.generation === 0 ? "acknowledgements" : "statuses";
        if (hint.observer === undefined || ++counts[kind] % 2 === 1) send(hint);
      };
    }
    await update(cluster, "v2", replicas);
    // The resync finds the last change, if its notification is lost.
    await rollout.cluster.clock.advance(60_000);
    assertAllListed(cluster, replicas);
  });
}
