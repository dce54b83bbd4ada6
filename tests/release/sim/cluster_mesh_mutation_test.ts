/**
 * Mutation tests for services that change themselves: each checker must detect its injected bug, and report nothing
 * without it.
 */
import assert from "node:assert/strict";
import { FileError, type Files } from "../../../core/ports/mod.ts";
import type { ClusterParts } from "../../../core/sim/cluster/mod.ts";
import { historyFindings } from "../../support/cluster/cluster_checkers.ts";
import { clusterParts, refOf } from "../../support/cluster/cluster_service.ts";
import {
  childFindings,
  proposalFindings,
  viewFindings,
} from "../../support/cluster/mesh_checkers.ts";
import { childTemplate } from "../../support/cluster/mesh_parts.ts";
import { MeshedCluster } from "../../support/cluster/meshed_cluster.ts";
import { overridden } from "../../support/cluster/overridden.ts";
import { modelLanguage } from "../../support/simulation/simulated_host.ts";

type Mutation = NonNullable<ClusterParts["wrapPorts"]>;

const mutateState =
  (bend: (files: Files, host: string) => Partial<Files>): Mutation => (ports, host) => ({
    ...ports,
    stateFiles: overridden(ports.stateFiles, bend(ports.stateFiles, host)),
  });

/** Changes the text that agents read from the documents that match `path`. */
const misread = (
  path: RegExp,
  change: (text: string, host: string, path: string) => string,
): Mutation =>
  mutateState((files, host) => ({
    readText: async (each) => {
      const text = await files.readText(each);
      return path.test(each) ? change(text, host, each) : text;
    },
  }));

type Render = NonNullable<ClusterParts["renderer"]>["render"];

const render: Render = (file, values) => clusterParts.renderer!.render(file, values);

/** Scales a service from three replicas to two, and returns the findings. */
async function scaleDownFindings(
  parts: Partial<ClusterParts>,
  before?: (meshed: MeshedCluster) => void,
): Promise<string> {
  const meshed = await MeshedCluster.started(3, parts);
  before?.(meshed);
  await meshed.scale(2);
  await meshed.cluster.clock.advance(30_000);
  return meshed.copies.findings.join("\n");
}

Deno.test("mutation: the checkers detect a host that acknowledges a drain while its programs still use the replica", async () => {
  let whole: string | undefined;
  const stale: Render = async (file, values) => {
    const text = whole ?? await render(file, values);
    if (text.includes("web-2") && !text.includes("perhaps")) whole = text;
    return text;
  };
  const renderer = { render: stale, close: () => Promise.resolve() };
  assert.equal(await scaleDownFindings({}), "");
  assert.match(
    await scaleDownFindings({ renderer }),
    /has acknowledged the drain of .*still uses it/,
  );
});

Deno.test("mutation: the checkers detect a replica that stops before its clients have acknowledged the drain", async () => {
  let at: string | undefined;
  // Hide the client's relationship from all hosts except the client's own.
  const hasty = misread(
    /\/clout\.\d+$/,
    (text, host) =>
      at !== undefined && host !== at ? text.replaceAll("khutulun.leads_to", "was") : text,
  );
  // The client's host reads a new graph later than the other hosts.
  const slowly: (bend?: Mutation) => Mutation = (bend) => (ports, host) => {
    const bent = bend?.(ports, host) ?? ports;
    return mutateState((files) => ({
      readText: async (path) => {
        if (host === at && /\/clout\.\d+$/.test(path)) await ports.clock.sleep(2_000);
        return await files.readText(path);
      },
    }))(bent, host);
  };
  const begin = (meshed: MeshedCluster) => {
    at = meshed.hostOf("client-0")!.name;
  };
  assert.equal(await scaleDownFindings({ wrapPorts: slowly() }, begin), "");
  at = undefined;
  assert.match(
    await scaleDownFindings({ wrapPorts: slowly(hasty) }, begin),
    /stops after \d+ ms while .* uses it/,
  );
});

Deno.test("the checkers detect a client whose mesh view still lists a stopped replica", async () => {
  const found = async (isBlind: boolean) => {
    const meshed = await MeshedCluster.started(3);
    const { cluster, service } = meshed;
    const fault = { fail: "ESTALE" } as const;
    assert.deepEqual(await cluster.clock.run(viewFindings(cluster, service)), []);
    if (isBlind) meshed.hostOf("client-0")!.injectFault({ subject: /\/state/, fault });
    const { agent } = cluster.hosts.find((each) => each !== meshed.hostOf("client-0"))!
      .agentProcess!;
    const request = { ref: refOf(service), inputs: { count: 2 } };
    await cluster.clock.run(agent!.handlers.services.deploy(request));
    await cluster.clock.advance(30_000);
    return (await cluster.clock.run(viewFindings(cluster, service))).join("\n");
  };
  assert.equal(await found(false), "");
  assert.match(await found(true), /client-0 is routed to web-2 h\d, which stopped/);
});

Deno.test("two competing controllers create at most twelve generations per hour; mutation: the checkers detect missing flap damping", async () => {
  const rivalry = async (forMs: number, bend?: Mutation) => {
    const meshed = await MeshedCluster.started(1, { wrapPorts: bend }, 2);
    await meshed.letPropose(forMs);
    const [{ asked }] = meshed.witness.lives(meshed.service);
    const findings = [
      ...proposalFindings(meshed.witness),
      ...historyFindings(meshed.witness, meshed.changes),
    ];
    const proposed = asked.filter(({ isProposed }) => isProposed).length;
    return { findings: findings.join("\n"), proposed };
  };
  const { findings, proposed } = await rivalry(3_600_000);
  assert.equal(findings, "");
  assert.ok(proposed >= 4 && proposed <= 12, `${proposed} generations`);
  const asPeople = misread(
    /\/service\.\d+$/,
    (text) => text.replaceAll(/isProposed: true/g, "isProposed: false"),
  );
  assert.match((await rivalry(300_000, asPeople)).findings, /made 13 generations within an hour/);
});

Deno.test("mutation: the checkers detect an out-of-bounds input and a lost proposal", async () => {
  const found = async (parts: Partial<ClusterParts>) => {
    const meshed = await MeshedCluster.started(1, parts);
    await meshed.letPropose(300_000);
    return [
      ...proposalFindings(meshed.witness),
      ...historyFindings(meshed.witness, meshed.changes),
    ].join("\n");
  };
  assert.match(await found({ language: modelLanguage }), /a count of 7, which is out of bounds/);
  // Write the previous value instead of the value that the program proposed.
  const lost = mutateState((files) => ({
    writeNew: (path, content, options) => {
      const isProposed = typeof content === "string" && /\.service\./.test(path) &&
          content.includes("action: propose") || String(content).includes("isProposed: true");
      const text = isProposed ? String(content).replace(/^( +count:) \d+$/m, "$1 1") : content;
      return files.writeNew(path, text, options);
    },
  }));
  assert.match(await found({ wrapPorts: lost }), /acknowledged change .* is lost/);
});

Deno.test("mutation: the checkers detect a script that runs again after it succeeded", async () => {
  const found = async (bend?: Mutation) => {
    let isFailing = true;
    const unnoted: Mutation = (ports, host) => ({
      ...(bend?.(ports, host) ?? ports),
      stateFiles: overridden(ports.stateFiles, {
        writeNew: async (path, content, options) => {
          const isResult = /\/runs\//.test(path) && String(content).includes("state: done");
          if (isResult && isFailing) throw new FileError("EIO", "writeNew", path);
          await ports.stateFiles.writeNew(path, content, options);
        },
      }),
    });
    const { scripts, cluster, service } = await MeshedCluster.started(1, { wrapPorts: unnoted });
    const { agent } = cluster.hosts[0].agentProcess!;
    await cluster.clock.run(agent!.handlers.services.run(refOf(service), { name: "admin.save" }));
    await cluster.clock.advance(10_000);
    for (const host of cluster.hosts) host.crash();
    isFailing = false;
    await cluster.clock.advance(60_000);
    assert.ok(scripts.succeeded > 0);
    return scripts.findings.join("\n");
  };
  // Delete the script's completion record as soon as it is read, instead of after the result is stored in the state.
  const tidy: Mutation = (ports) => ({
    ...ports,
    files: overridden(ports.files, {
      readText: async (path) => {
        const text = await ports.files.readText(path);
        if (/\/runs\/.*\/done$/.test(path)) await ports.files.remove(path);
        return text;
      },
    }),
  });
  assert.equal(await found(), "");
  assert.match(await found(tidy), /runs again on h\d/);
});

Deno.test("mutation: the checkers detect a job that runs again after it succeeded", async () => {
  const found = async (bend?: Mutation) => {
    const meshed = await MeshedCluster.started(1, { wrapPorts: bend });
    const { cluster, copies } = meshed;
    const ran = cluster.hosts.find(({ machine }) =>
      machine.started.some(({ argv }) => argv[1] === "once")
    )!;
    ran.powerOff();
    await cluster.clock.advance(240_000);
    return copies.findings.join("\n");
  };
  const forgetful = misread(
    /\/jobs\/h\d\.yaml$/,
    (text, host, path) =>
      path.endsWith(`/${host}.yaml`) ? text : text.replace(/^spec:[^]*/m, "spec:\n  jobs: {}\n"),
  );
  assert.equal(await found(), "");
  assert.match(await found(forgetful), /once-0 runs again on h\d/);
});

Deno.test("mutation: the checkers detect a child service that outlives its parent", async () => {
  const neverDeleted = mutateState((files) => ({
    writeNew: async (path, content, options) => {
      const isEnd = /\/tenant-ada\/\.service\./.test(path) &&
        String(content).includes("deleting: true");
      if (isEnd) throw new FileError("EIO", "writeNew", path);
      await files.writeNew(path, content, options);
    },
  }));
  const found = async (bend?: Mutation) => {
    const meshed = await MeshedCluster.started(1, { wrapPorts: bend });
    const { cluster, service, witness } = meshed;
    await meshed.letPropose(0);
    const { agent } = meshed.hostOf("scaler-0")!.agentProcess!;
    const who = { ...refOf(service), instance: "scaler-0" };
    const inputs = { version: "c1", count: 1 };
    const request = { template: childTemplate, inputs, why: "a customer" };
    await cluster.clock.run(agent!.mesh.deployService(who, "tenant-ada", request));
    await cluster.clock.advance(10_000);
    await meshed.ask(({ handlers }) => handlers.services.delete(refOf(service), {}));
    await cluster.clock.advance(60_000);
    return childFindings(witness, service).join("\n");
  };
  assert.equal(await found(), "");
  assert.match(await found(neverDeleted), /tenant-ada is there, and its parent alpha is not/);
});
