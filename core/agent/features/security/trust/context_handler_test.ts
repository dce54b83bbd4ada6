import assert from "node:assert/strict";
import { MemoryState } from "../../../../../tests/support/simulation/memory_store.ts";
import { type ContextRole, fail } from "../../../../base/mod.ts";
import { LocalFiles, systemClock, systemRandom } from "../../../../platform/mod.ts";
import { type IssuedContextSpec, openStore, type Store } from "../../../../store/mod.ts";
import {
  createKeyPair,
  createRequest,
  formatRing,
  readCertificate,
  revokedProblem,
  revokeIn,
  ringCharactersMax,
} from "../../../../trust/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { ContextHandler, type Requester } from "./context_handler.ts";
import { issuedContextsMax, issuersMax, issuersThrough, makeRoom } from "./context_records.ts";
import { GossipKeyHandler } from "./gossip_key_handler.ts";
import { HostTrust } from "./host_trust.ts";
import { TokenHandler } from "./token_handler.ts";

const dayMs = 86_400_000;
const onHost: Requester = { by: "admin:local" };
const yearToken = { ttlMs: 365 * dayMs, isSingleUse: true };

/** Two hosts on one state. The hosts cannot reach each other, so a revocation stays in the key ring of its host. */
class Hosts {
  nowMs = Date.now();

  constructor(readonly store: Store, readonly trusts: readonly HostTrust[]) {}

  on(index = 0, store = this.store): { contexts: ContextHandler; tokens: TokenHandler } {
    const context = {
      ...{ store, host: `h${index}`, random: systemRandom, clock: { nowMs: () => this.nowMs } },
      ...{ cluster: { id: "c1", name: "test" }, options: { state: "/state" } },
      membership: { liveness: () => "alive" },
      logger: { log() {} },
    } as unknown as AgentContext;
    const trust = this.trusts[index];
    const tokens = new TokenHandler(context, trust);
    const keys = new GossipKeyHandler(context, trust);
    return { contexts: new ContextHandler(context, trust, keys, tokens), tokens };
  }

  /** Issues a context, and returns its holder. */
  async issue(name: string, issuer: Requester, options: IssueOptions = {}): Promise<Requester> {
    const { role = "admin", namespaces, ttlMs, host, store } = options;
    const request = await createRequest(await createKeyPair(), { name, role, namespaces });
    this.nowMs += 1_000;
    const { certificate } = await this.on(host, store).contexts.create({ request, ttlMs }, issuer);
    const { notBeforeMs } = readCertificate(certificate);
    return { by: `${role}:${name}`, context: { name, notBeforeMs } };
  }

  isAccepted({ context }: Requester): boolean {
    return !revokedProblem({ ...context!, role: "admin" }, this.trusts[0].ring.revoked ?? []);
  }

  async statuses(): Promise<string[]> {
    return (await this.on().contexts.list()).map(({ name, status }) => `${name} ${status}`);
  }

  /** Returns a store that runs `before` ahead of its first write of the record. */
  interrupted(before: () => Promise<unknown>): Store {
    const document = this.store.maintenance.contexts();
    let first: Promise<unknown> | undefined;
    const write: typeof document.write = async (...args) => {
      await (first ??= before());
      return await document.write(...args);
    };
    const maintenance = { contexts: () => ({ newest: () => document.newest(), write }) };
    return new Proxy(this.store, {
      get: (store, key: keyof Store) =>
        key === "maintenance" ? maintenance : (store[key] as () => unknown).bind(store),
    });
  }
}

interface IssueOptions {
  readonly role?: ContextRole;
  readonly namespaces?: readonly string[];
  readonly ttlMs?: number;
  readonly host?: number;
  readonly store?: Store;
}

async function withHosts(test: (hosts: Hosts) => Promise<void>): Promise<void> {
  const store = await openStore((await MemoryState.seeded()).life().options);
  const directory = await Deno.makeTempDir({ prefix: "khutulun-test-" });
  const ports = { clock: systemClock, random: systemRandom, files: new LocalFiles() };
  const ownerOf = (host: string) => ({
    ...{ own: `${directory}/${host}`, cluster: "c1", host, address: "127.0.0.1" },
  });
  try {
    const first = await HostTrust.seed(ports, ownerOf("h0"));
    await test(
      new Hosts(store, [first, await HostTrust.accept(ports, ownerOf("h1"), first.share())]),
    );
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

Deno.test("revoke() names the descendants of a context, and a later cascade revokes them and their tokens", () =>
  withHosts(async (hosts) => {
    const { contexts, tokens } = hosts.on();
    const ann = await hosts.issue("ann", onHost);
    const bob = await hosts.issue("bob", onHost);
    const bot = await hosts.issue("bot", ann);
    const ci = await hosts.issue("ci", bot, { role: "deployer", namespaces: ["shop"] });
    const [ofBot, ofBob] = [
      (await contexts.createToken(yearToken, bot)).view.id,
      (await contexts.createToken(yearToken, bob)).view.id,
    ];
    const { expires: _, ...listed } = (await contexts.list())[3];
    assert.deepEqual(listed, {
      ...{ name: "ci", role: "deployer", namespaces: ["shop"], status: "valid" },
      ...{ issuer: "admin:bot", issuers: ["bot", "ann"] },
    });
    const found = { contexts: ["bot", "ci"], namesakes: [], tokens: [ofBot], hosts: [] };
    const isAccepted = () => [ann, bob, bot, ci].map((each) => hosts.isAccepted(each));
    assert.deepEqual((await contexts.revoke("ann", false)).dependents, {
      ...found,
      isRevoked: false,
    });
    assert.deepEqual(isAccepted(), [false, true, true, true]);
    assert.ok((await tokens.list()).every(({ state }) => state === "usable"));
    assert.deepEqual((await contexts.revoke("ann", true)).dependents, {
      ...found,
      isRevoked: true,
    });
    assert.deepEqual(isAccepted(), [false, true, false, false]);
    assert.deepEqual(await hosts.statuses(), [
      "ann revoked",
      "bob valid",
      "bot revoked",
      "ci revoked",
    ]);
    assert.deepEqual(
      Object.fromEntries((await tokens.list()).map(({ id, state }) => [id, state])),
      { [ofBot]: "revoked", [ofBob]: "usable" },
    );
  }));

Deno.test("a cascade follows certificates through cycles and re-used names", () =>
  withHosts(async (hosts) => {
    const ann = await hosts.issue("ann", onHost);
    const bob = await hosts.issue("bob", onHost);
    const bobsOwn = await hosts.issue("bobs-own", bob);
    const falseBob = await hosts.issue("bob", ann);
    const secondAnn = await hosts.issue("ann", falseBob);
    const last = await hosts.issue("last", secondAnn);
    await hosts.issue("ci", ann, { ttlMs: 1_000 });
    hosts.nowMs += 5_000;
    const newCi = await hosts.issue("ci", onHost);
    const { dependents } = await hosts.on().contexts.revoke("ann", true);
    assert.deepEqual([dependents?.contexts, dependents?.namesakes], [["bob", "last"], ["bob"]]);
    for (const each of [ann, bob, falseBob, secondAnn, last]) assert.ok(!hosts.isAccepted(each));
    for (const each of [bobsOwn, newCi]) assert.ok(hosts.isAccepted(each));
    // This certificate is dated after the revocation, and so in the future.
    const thirdAnn = await hosts.issue("ann", onHost);
    assert.ok(hosts.isAccepted(thirdAnn));
    await hosts.on().contexts.revoke("ann", false);
    assert.ok(!hosts.isAccepted(thirdAnn));
  }));

Deno.test("in a race with a cascade, a new context is either refused or revoked", () =>
  withHosts(async (hosts) => {
    const ann = await hosts.issue("ann", onHost);
    const revokesFirst = hosts.interrupted(() => hosts.on().contexts.revoke("ann", true));
    await assert.rejects(hosts.issue("late", ann, { host: 1, store: revokesFirst }), /_REVOKED/);
    await assert.rejects(hosts.on(1).contexts.createToken(yearToken, ann), /_REVOKED/);
    assert.deepEqual((await hosts.on().tokens.list()).map(({ state }) => state), ["revoked"]);
    const bob = await hosts.issue("bob", onHost);
    const issuesFirst = hosts.interrupted(() => hosts.issue("early", bob, { host: 1 }));
    await hosts.on(0, issuesFirst).contexts.revoke("bob", true);
    assert.deepEqual(await hosts.statuses(), ["ann revoked", "bob revoked", "early revoked"]);
  }));

Deno.test("if the record cannot be written, no context is issued, and only a plain revocation succeeds", () =>
  withHosts(async (hosts) => {
    const [ann, bob] = [await hosts.issue("ann", onHost), await hosts.issue("bob", onHost)];
    const store = hosts.interrupted(() => fail("STATE_FULL", { what: "The disk is full" }));
    await assert.rejects(hosts.issue("ci", onHost, { store }), /STATE_FULL/);
    assert.equal((await hosts.on(0, store).contexts.revoke("ann", false)).dependents, undefined);
    await assert.rejects(hosts.on(0, store).contexts.revoke("bob", true), /STATE_FULL/);
    assert.deepEqual([hosts.isAccepted(ann), hosts.isAccepted(bob)], [false, false]);
  }));

Deno.test("pruning expired records loses neither the issuer chain nor a token", () =>
  withHosts(async (hosts) => {
    const { contexts } = hosts.on();
    const ann = await hosts.issue("ann", onHost, { ttlMs: dayMs });
    const bot = await hosts.issue("bot", ann, { ttlMs: dayMs });
    const joiner = await hosts.issue("joiner", bot, { ttlMs: dayMs });
    const { view } = await contexts.createToken(yearToken, joiner);
    await hosts.issue("ci", bot);
    hosts.nowMs += 40 * dayMs;
    await hosts.issue("bob", onHost);
    assert.deepEqual(await hosts.statuses(), ["joiner expired", "ci valid", "bob valid"]);
    const { dependents } = await contexts.revoke("ann", true);
    assert.deepEqual([dependents?.contexts, dependents?.tokens], [["ci"], [view.id]]);
  }));

Deno.test("at the limits, only ended records give way, and a full list of revocations can be sent", () => {
  const records = Array.from({ length: issuedContextsMax }, (_, index): IssuedContextSpec => ({
    ...{ name: `c${index}`, role: "admin", notBeforeMs: 0, notAfterMs: dayMs },
    ...{ authority: "ca", by: "admin:local", issuers: [] },
  }));
  const acceptance = { nowMs: 1, revoked: [], authorities: ["ca"] };
  assert.throws(() => makeRoom(records, [], acceptance), /TRUST_CONTEXT_LIMIT/);
  const ended = records.with(7, { ...records[7], notAfterMs: 0 })
    .with(9, { ...records[9], authority: "rotated" });
  assert.deepEqual(makeRoom(ended, [], acceptance), ended.toSpliced(7, 1));
  const issuers = records.slice(1, 1 + issuersMax).map(({ name }) => name);
  assert.throws(() => issuersThrough(records[0], [{ ...records[0], issuers }]), /_LIMIT/);
  const revocations = Array.from({ length: 2 * issuedContextsMax }, (_, index) => (
    { role: "admin", name: `${index}`.padEnd(255, "x"), beforeMs: 2e12 } as const
  ));
  const ring = revokeIn({ generation: 1, keys: [], primary: 0 }, ...revocations);
  assert.equal(ring.revoked?.length, revocations.length);
  assert.ok(formatRing(ring).length < ringCharactersMax);
});
