import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { MemoryState } from "../../../../../tests/support/simulation/memory_store.ts";
import { fail } from "../../../../base/mod.ts";
import { LocalFiles, systemRandom } from "../../../../platform/mod.ts";
import type { Item } from "../../../../plugin/mod.ts";
import type { Processes } from "../../../../ports/mod.ts";
import { RecordingLogger } from "../../../../sim/mod.ts";
import { openStore, type Store } from "../../../../store/mod.ts";
import { createSealKey } from "../../../../trust/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import type { TrustedEnd } from "../../../services/state/trusted_ends.ts";
import type { CheckHolder } from "./end_certificate.ts";
import { HostTrust } from "./host_trust.ts";
import { ReaderFiles } from "./reader_files.ts";
import { TargetAuthorities } from "./target_authorities.ts";
import { TrustedFiles, type TrustedItem } from "./trusted_files.ts";

const dayMs = 86_400_000;
const typeOf = (name: string) => `org.khutulun:1.0::${name}`;

function instance(id: string, end: Partial<TrustedEnd>, parts: Partial<Item> = {}): TrustedItem {
  const item: Item = {
    ...{ id, name: `khutulun.shop.${id}`, kind: "instance", want: "running" },
    ...{ types: [typeOf("Process"), typeOf("Workload")], namespace: "default", service: "shop" },
    ...{ epoch: 1, revision: 1, properties: {}, attributes: {}, claims: {}, capabilities: {} },
    ...{ artifacts: {}, relations: [], owned: [] },
    ...parts,
  };
  const target = { service: "shop", node: "db" };
  const ends = [{ folder: "connection.0", side: "source" as const, target, ...end }];
  return {
    item,
    trusted: { ends, names: [`${id}.home.khutulun.internal`], shown: { to: {} }, certificates: [] },
  };
}

const db = instance("db-0", { folder: "own", side: "target" });
const web = instance("web-0", {});

/** The hosts of one cluster, with a shared clock. */
class Hosts {
  readonly #made: string[] = [];
  #authority: HostTrust | undefined;
  nowMs = Date.UTC(2026, 0, 1);
  holding: Awaited<ReturnType<CheckHolder>> = "there";

  private constructor(readonly store: Store) {}

  static async with(test: (hosts: Hosts) => Promise<void>): Promise<void> {
    const state = await MemoryState.seeded();
    const hosts = new Hosts(await state.clock.run(openStore(state.life().options)));
    try {
      await test(hosts);
    } finally {
      for (const each of hosts.#made) await Deno.remove(each, { recursive: true });
    }
  }

  /** Adds a host and publishes its encryption key. */
  async add(host: string, systemd: "system" | "none" = "system") {
    const own = await Deno.makeTempDir({ prefix: "khutulun-test-" });
    this.#made.push(own);
    const now = () => this.nowMs;
    const clock = { nowMs: now, monotonicMs: now } as AgentContext["clock"];
    const files = new LocalFiles();
    const ports = { clock, random: systemRandom, files };
    const owner = { own, cluster: "c1", host, address: "10.0.0.1" };
    const share = this.#authority?.share();
    const trust = share
      ? await HostTrust.accept(ports, owner, share)
      : this.#authority = await HostTrust.seed(ports, owner);
    await this.store.host(host).write({ id: host } as never);
    await this.store.sealOf(host).write({ certificate: trust.sealKey.certificate });
    const logger = new RecordingLogger();
    const context = { ...ports, store: this.store, logger, host };
    const authorities = new TargetAuthorities(context as never, trust);
    const readers = new ReaderFiles({ files, processes: {} as Processes });
    const parts = { ...ports, logger, readers, host, data: own, systemd };
    const certificateOf = () => Promise.reject(new Error("None of these items has a Certificate"));
    const start = () =>
      new TrustedFiles({
        ...parts,
        certificateOf,
        siteCredentialsOf: certificateOf,
        authorities: () => authorities,
      });
    const trusted = start();
    const provide = (...items: readonly TrustedItem[]) =>
      trusted.provide(items, () => () => Promise.resolve(this.holding));
    const path = (item: string, file: string) =>
      `${own}/trusted/khutulun.shop.${item}/files/${file}`;
    const read = (item: string, file: string) => Deno.readTextFile(path(item, file));
    return { authorities, logger, own, path, provide, read, start, trust, trusted };
  }
}

Deno.test("provide() gives client and server certificates from the same CA, each on its own host", async () => {
  await Hosts.with(async (hosts) => {
    const [alpha, bravo] = [await hosts.add("alpha"), await hosts.add("bravo")];
    const problems = [await alpha.provide(db), await bravo.provide(web)];
    assert.deepEqual(problems.map(({ size }) => size), [0, 0]);
    const authority = await alpha.read("db-0", "own/authority.pem");
    assert.equal(await bravo.read("web-0", "connection.0/authority.pem"), authority);
    for (
      const file of [alpha.path("db-0", "own"), bravo.path("web-0", "connection.0")]
    ) {
      const shown = new X509Certificate(await Deno.readTextFile(`${file}/certificate.pem`));
      assert.ok(shown.verify(new X509Certificate(authority).publicKey));
      assert.equal(Deno.statSync(`${file}/key.pem`).mode! & 0o777, 0o400);
    }
    const before = await bravo.read("web-0", "connection.0/certificate.pem");
    await bravo.provide(web);
    assert.equal(await bravo.read("web-0", "connection.0/certificate.pem"), before);
    const lines = JSON.stringify((await hosts.store.trusted(web.item).listed())!.spec);
    assert.equal(lines.includes("PRIVATE KEY"), false, "no key lies where everybody reads");
  });
});

Deno.test("a barred connection gets no new certificate, but keeps an existing one", async () => {
  await Hosts.with(async (hosts) => {
    const alpha = await hosts.add("alpha");
    const barred = instance("web-0", { isBarred: true });
    assert.equal((await alpha.provide(barred)).size, 0);
    await assert.rejects(alpha.read("web-0", "connection.0/certificate.pem"), Deno.errors.NotFound);
    assert.deepEqual(await hosts.store.trustedServices(), []);
    await alpha.provide(web);
    const before = await alpha.read("web-0", "connection.0/certificate.pem");
    await alpha.provide(barred);
    assert.equal(await alpha.read("web-0", "connection.0/certificate.pem"), before);
  });
});

Deno.test("each target node has its own CA", async () => {
  await Hosts.with(async (hosts) => {
    const alpha = await hosts.add("alpha");
    const target = { service: "shop", node: "ledger" };
    await alpha.provide(db, instance("ledger-0", { folder: "own", side: "target", target }));
    const [own, other] = await Promise.all(
      ["db-0", "ledger-0"].map((each) => alpha.read(each, "own/authority.pem")),
    );
    assert.notEqual(own, other);
  });
});

Deno.test("a certificate is renewed with a third of its lifetime left, and its program is reloaded or restarted", async () => {
  await Hosts.with(async (hosts) => {
    const alpha = await hosts.add("alpha");
    const reloading = instance("api-0", {}, { properties: { reload_signal: "HUP" } });
    await alpha.provide(web, reloading);
    const key = await alpha.read("web-0", "connection.0/key.pem");
    const told = () => alpha.trusted.describe([web, reloading]).map(({ item }) => item.properties);
    const [first, { trusted_files: digest }] = told();
    assert.deepEqual(first, {});
    hosts.nowMs += 50 * dayMs;
    await alpha.provide(web, reloading);
    assert.deepEqual(told(), [{}, { reload_signal: "HUP", trusted_files: digest }]);
    assert.ok(alpha.trusted.requeueAfterMs([web])! <= dayMs);
    hosts.nowMs += 11 * dayMs;
    await alpha.provide(web, reloading);
    const [second, { trusted_files: after }] = told();
    assert.deepEqual(second, { environment: { KHUTULUN_CERTIFICATES: "1" } });
    assert.notEqual(after, digest);
    assert.equal(await alpha.read("web-0", "connection.0/key.pem"), key);
  });
});

Deno.test("the certificate of a former client is revoked once the client has stopped", async () => {
  await Hosts.with(async (hosts) => {
    const alpha = await hosts.add("alpha");
    await alpha.provide(web);
    const { serialNumber } = new X509Certificate(
      await alpha.read("web-0", "connection.0/certificate.pem"),
    );
    const refused = async () => (await alpha.read("db-0", "own/revoked.pem")).split("\n")[0];
    hosts.holding = "leaving";
    await alpha.provide(db);
    assert.equal(await refused(), "# Refused: none");
    assert.equal(alpha.trusted.requeueAfterMs([db]), 15_000);
    hosts.holding = "gone";
    await alpha.provide(db, { item: { ...web.item, want: "absent" } });
    assert.equal(await refused(), `# Refused: ${serialNumber.toLowerCase()}`);
    const left = async () =>
      (await Array.fromAsync(Deno.readDir(alpha.own))).map(({ name }) => name);
    assert.deepEqual(
      (await Array.fromAsync(Deno.readDir(`${alpha.own}/trusted`))).map(({ name }) => name),
      ["khutulun.shop.db-0"],
    );
    hosts.nowMs += 91 * dayMs;
    await alpha.provide(db);
    assert.equal(await refused(), "# Refused: none", "it is over anyway");
    await alpha.trusted.remove("khutulun.shop.db-0");
    assert.equal((await left()).includes("trusted"), false);
  });
});

Deno.test("a certificate that cannot be renewed stays in use until it expires", async () => {
  await Hosts.with(async (hosts) => {
    const alpha = await hosts.add("alpha");
    await alpha.provide(web);
    hosts.nowMs += 70 * dayMs;
    alpha.authorities.recordIssued = () => fail("STATE_CONFLICT", { what: "Others were faster" });
    assert.equal((await alpha.provide(web)).size, 0);
    assert.equal(alpha.logger.lines.length, 1);
    assert.equal(alpha.trusted.requeueAfterMs([web]), 15_000);
    hosts.nowMs += 21 * dayMs;
    assert.equal((await alpha.provide(web)).get("web-0")?.code, "STATE_CONFLICT");
  });
});

Deno.test("certificate files are readable for any user in a container, but for no other user of the host", async () => {
  await Hosts.with(async (hosts) => {
    const alpha = await hosts.add("alpha");
    await alpha.provide(
      instance("web-0", {}, { types: [typeOf("Container"), typeOf("Workload")] }),
    );
    const modeOf = (path: string) => Deno.statSync(path).mode! & 0o777;
    assert.equal(modeOf(alpha.path("web-0", "connection.0/key.pem")), 0o444);
    assert.equal(modeOf(alpha.path("web-0", "connection.0")), 0o755);
    assert.equal(modeOf(`${alpha.own}/trusted/khutulun.shop.web-0`), 0o700);
  });
});

Deno.test("a new host gets no certificate until another host has re-encrypted the CA key for it", async () => {
  await Hosts.with(async (hosts) => {
    const alpha = await hosts.add("alpha");
    await alpha.provide(db);
    const bravo = await hosts.add("bravo");
    const found = (await bravo.provide(web)).get("web-0")!;
    assert.equal(found.code, "TRUST_CONNECTION");
    assert.match(found.why!, /joined/);
    await alpha.authorities.resealForNewHosts();
    assert.equal((await bravo.provide(web)).size, 0);
  });
});

Deno.test("the CAs are rescanned when the hosts change, and the CAs of deleted services are removed", async () => {
  await Hosts.with(async (hosts) => {
    const { authorities, provide } = await hosts.add("alpha");
    await provide(db);
    const gone = { namespace: "default", service: "gone", node: "db" };
    await authorities.of(gone);
    await hosts.store.asked(db.item).write({} as never, 0);
    const trusted = async () => (await hosts.store.trustedServices()).map(({ service }) => service);
    const look = async (afterMs: number) => {
      hosts.nowMs += afterMs;
      await authorities.resealForNewHosts();
      return (await trusted()).join();
    };
    assert.equal(await look(0), "gone,shop");
    assert.equal(await look(90_000), "gone,shop", "it may only seem to be missing");
    assert.equal(
      await look(60_000),
      "gone,shop",
      "nothing is looked at while hosts stay as they are",
    );
    await hosts.add("bravo");
    assert.equal(await look(0), "shop");
    const { to } = (await hosts.store.trusted(db.item).listed())!.spec.nodes.db;
    assert.deepEqual(Object.keys(to), ["alpha", "bravo"]);
    await hosts.store.removeService(db.item, undefined);
    assert.equal(await trusted().then(String), "");
  });
});

Deno.test("a CA that no host can decrypt is replaced for both client and server", async () => {
  await Hosts.with(async (hosts) => {
    const alpha = await hosts.add("alpha");
    await alpha.provide(db, web);
    const before = await alpha.read("db-0", "own/authority.pem");
    const { certificate } = await createSealKey(alpha.trust.authority, "alpha", hosts.nowMs);
    await hosts.store.sealOf("alpha").write({ certificate });
    const { authorities } = alpha;
    assert.equal((await authorities.of({ ...web.item, node: "db" })).authority.certificate, before);
    const again = await hosts.add("alpha");
    await again.provide(db, web);
    const after = await again.read("db-0", "own/authority.pem");
    assert.notEqual(after, before);
    assert.equal(await again.read("web-0", "connection.0/authority.pem"), after);
  });
});

Deno.test("after the agent's start, a printed plan waits for the digests of existing certificates only", async () => {
  await Hosts.with(async (hosts) => {
    const alpha = await hosts.add("alpha");
    const items = [
      instance("web-0", {}, { owned: ["unit:web"], properties: { reload_signal: "HUP" } }),
    ];
    await alpha.trusted.untilDescribed(items, () => assert.fail("It waits"));
    await alpha.provide(...items);
    const restarted = alpha.start();
    assert.notDeepEqual(restarted.describe(items), alpha.trusted.describe(items));
    await restarted.untilDescribed(items, async () => {
      await restarted.provide(items, () => () => Promise.resolve("there"));
    });
    assert.deepEqual(restarted.describe(items), alpha.trusted.describe(items));
  });
});
