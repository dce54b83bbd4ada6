import assert from "node:assert/strict";
import { type QueryOptions, type ReadReply, readReply, writeQuestion } from "./_dns_examples.ts";
import { copy } from "./_examples.ts";
import { dnsTypes, readQuery } from "./dns_query.ts";
import { replyBytesMax, writeReply } from "./dns_reply.ts";
import { nameService } from "./dns_names.ts";
import { type KnownNames, Zone } from "./dns_zone.ts";

const zone = new Zone("home");
const web = [0, 1, 2].map((index) => copy("web", index, { ports: { http: 8080 + index } }));
const db = [copy("db", 0, { address: "fd00::5", ports: { sql: 5432 } })];
const shop = nameService({ all: { web, db }, to: { web: web.slice(0, 2), db } });

/** Loads the data for a query from a fixed cluster with two services and one host. */
function lookUp({ services, alone }: ReturnType<Zone["subjectOf"]>): KnownNames {
  const known = [["shop", shop], ["team/shop", shop]] as const;
  const refs = services.map((ref) =>
    ref.namespace === "default" ? ref.service : `${ref.namespace}/${ref.service}`
  );
  return {
    services: new Map(known.filter(([ref]) => refs.includes(ref))),
    ...(alone === "alpha" && { address: "10.0.0.9" }),
    isNamespace: alone === "team",
  };
}

interface Way extends QueryOptions {
  readonly turn?: number;
  readonly over?: "udp" | "tcp";
  readonly known?: (subject: ReturnType<Zone["subjectOf"]>) => KnownNames | undefined;
}

function ask(name: string, { turn = 0, over = "udp", known = lookUp, ...asking }: Way = {}) {
  const query = readQuery(writeQuestion(name, asking));
  assert.ok(query);
  const reply = zone.answer(query, known(zone.subjectOf(query)), turn);
  const bytes = writeReply(query, reply, replyBytesMax(query, over));
  return { ...readReply(bytes), bytes };
}

/** Summarises a reply as its error or its records. */
function told({ code, answers }: ReadReply): string {
  if (code !== 0) return ["malformed", "failed", "none", "unsupported", "refused"][code - 1];
  return answers.map((each) => each.split(" ").slice(1).join(" ")).join(", ") || "no data";
}

Deno.test("Zone.answer() resolves hosts, nodes, replicas and ports, and returns no data for parent names", () => {
  const cases: [string, number, string][] = [
    ["alpha", dnsTypes.a, "A 10.0.0.9"],
    ["alpha", dnsTypes.aaaa, "no data"],
    ["web.shop", dnsTypes.a, "A 10.0.0.1, A 10.0.0.2"],
    ["WEB.Shop", dnsTypes.a, "A 10.0.0.1, A 10.0.0.2"],
    ["web.shop.default", dnsTypes.a, "A 10.0.0.1, A 10.0.0.2"],
    ["web.shop.team", dnsTypes.a, "A 10.0.0.1, A 10.0.0.2"],
    ["web.shop", dnsTypes.aaaa, "no data"],
    ["web-2.shop", dnsTypes.a, "A 10.0.0.3"],
    ["db.shop", dnsTypes.aaaa, "AAAA fd00:0:0:0:0:0:0:5"],
    ["db.shop", dnsTypes.any, "AAAA fd00:0:0:0:0:0:0:5"],
    ["db.shop", dnsTypes.a, "no data"],
    [
      "_http._tcp.web.shop",
      dnsTypes.srv,
      "SRV 8080 web-0.shop.home.khutulun.internal, SRV 8081 web-1.shop.home.khutulun.internal",
    ],
    ["_sql._tcp.db-0.shop.team", dnsTypes.srv, "SRV 5432 db-0.shop.team.home.khutulun.internal"],
    ["_http._tcp.web.shop", dnsTypes.a, "no data"],
    ["_tcp.web.shop", dnsTypes.srv, "no data"],
    ["shop", dnsTypes.a, "no data"],
    ["team", dnsTypes.a, "no data"],
    ["shop.team", dnsTypes.a, "no data"],
    ["beta", dnsTypes.a, "none"],
    ["job.shop", dnsTypes.a, "none"],
    ["web.bank", dnsTypes.a, "none"],
    ["x.web.shop.team", dnsTypes.a, "none"],
    ["_sql._tcp.web.shop", dnsTypes.srv, "none"],
    ["_http._sctp.web.shop", dnsTypes.srv, "none"],
    ["_x._http._tcp.web.shop", dnsTypes.srv, "none"],
    ["_tcp", dnsTypes.srv, "none"],
  ];
  for (const [name, type, expected] of cases) {
    assert.equal(told(ask(`${name}.home.khutulun.internal`, { type })), expected, name);
  }
});

Deno.test("Zone.answer() includes the SOA record in negative answers, and refuses other zones", () => {
  const soa = "home.khutulun.internal SOA home.khutulun.internal";
  assert.deepEqual(ask("nobody.home.khutulun.internal").authority, [soa]);
  assert.deepEqual(ask("web.shop.home.khutulun.internal", { type: 28 }).authority, [soa]);
  assert.deepEqual(ask("home.khutulun.internal", { type: dnsTypes.soa }).answers, [soa]);
  for (const name of ["example.org", "khutulun.internal", "web.shop.away.khutulun.internal", ""]) {
    assert.equal(told(ask(name)), "refused", name);
  }
});

Deno.test("Zone.subjectOf() requests no data for a name that cannot be in the zone", () => {
  const subject = (...labels: string[]) => {
    const query = readQuery(writeQuestion("x"));
    assert.ok(query);
    return zone.subjectOf({ ...query, labels: [...labels, "home", "khutulun", "internal"] });
  };
  const [shop, team] = [["default", "shop"], ["web", "shop"]]
    .map(([namespace, service]) => ({ namespace, service }));
  assert.deepEqual(subject("web", "shop").services[0], shop);
  assert.deepEqual(subject("shop", "web").services[1], team);
  for (const label of ["..", "../..", "a/b", "", "a\0", "*"]) {
    assert.deepEqual(subject("web", label), { services: [] });
    assert.deepEqual(subject(label), { services: [] });
  }
});

Deno.test("Zone.answer() returns SERVFAIL if shared storage has never been reachable", () => {
  const known = () => undefined;
  assert.equal(told(ask("web.shop.home.khutulun.internal", { known })), "failed");
  assert.equal(told(ask("example.org", { known })), "refused");
});

Deno.test("Zone.answer() returns at most eight distinct addresses, and rotates them between queries", () => {
  const many = Array.from({ length: 60 }, (_, index) => copy("web", index, { ports: { http: 1 } }));
  const named = nameService({ all: { web: many }, to: { web: many } });
  const known = () => ({ services: new Map([["shop", named]]) });
  const name = "web.shop.home.khutulun.internal";
  const addresses = (turn: number) =>
    ask(name, { known, turn }).answers.map((each) => each.split(" ")[2]);
  assert.equal(addresses(0).length, 8);
  assert.equal(addresses(0)[0], "10.0.0.1");
  assert.deepEqual(addresses(0.99).slice(0, 2), ["10.0.0.60", "10.0.0.1"]);
  const onOne = nameService({
    all: { web: many.map((each) => ({ ...each, address: "10.0.0.1" })) },
    to: { web: many },
  });
  const reply = ask(name, { known: () => ({ services: new Map([["shop", onOne]]) }) });
  assert.equal(reply.answers.length, 1);
});

Deno.test("writeReply() fits the addresses into 512 bytes, and truncates longer replies so that the client uses TCP", () => {
  const label = "x".repeat(50);
  const many = Array.from(
    { length: 60 },
    (_, index) => copy(label, index, { address: `fd00::${index + 1}`, ports: { http: 1 } }),
  );
  const named = nameService({ all: { [label]: many }, to: { [label]: many } });
  const known = () => ({ services: new Map([["shop", named]]) });
  const name = `${label}.shop.home.khutulun.internal`;
  const addresses = ask(name, { type: dnsTypes.aaaa, known, bytesMax: 0 });
  assert.equal(addresses.isTruncated, false);
  assert.equal(addresses.answers.length, 8);
  assert.ok(addresses.bytes.length <= 512);
  const ports = (way: Way) => ask(`_http._tcp.${name}`, { type: dnsTypes.srv, known, ...way });
  const cut = ports({ bytesMax: 65_535 });
  assert.ok(cut.isTruncated && cut.bytes.length <= 1_232 && cut.answers.length > 0);
  assert.deepEqual(cut.additional, ["OPT 1232 0"]);
  const whole = ports({ over: "tcp" });
  assert.equal(whole.isTruncated, false);
  assert.equal(whole.answers.length, 60);
  assert.equal(whole.additional.length, 60);
  assert.equal(
    whole.additional[59],
    `${label}-59.shop.home.khutulun.internal AAAA fd00:0:0:0:0:0:0:60`,
  );
});

Deno.test("readQuery() sets the right error code for an invalid query, and ignores replies", () => {
  const name = "web.shop.home.khutulun.internal";
  const whole = writeQuestion(name);
  assert.equal(readQuery(whole.slice(0, 11)), undefined);
  assert.equal(readQuery(writeQuestion(name, { flags: 0x8100 })), undefined);
  for (let length = 12; length < whole.length; length++) {
    assert.equal(readQuery(whole.slice(0, length))?.fault, 1);
  }
  assert.equal(readQuery(writeQuestion(name, { flags: 0x2800 }))?.fault, 4);
  assert.equal(readQuery(writeQuestion(name, { class: 3 }))?.fault, 5);
  assert.equal(readQuery(writeQuestion(`${"a".repeat(60)}.`.repeat(5)))?.fault, 1);
  const pointer = writeQuestion("x");
  pointer.set([0xc0, 12], 12);
  assert.equal(readQuery(pointer)?.fault, 1);
  const newer = ask(name, { bytesMax: 1_232, ednsVersion: 1 });
  assert.equal(newer.code, 0); // The upper bits of the response code are in the OPT record.
  assert.deepEqual(newer.additional, ["OPT 1232 1"]);
  assert.equal(ask(name, { bytesMax: 1_232 }).additional[0], "OPT 1232 0");
});

Deno.test("readQuery() and writeReply() do not throw on random bytes", () => {
  let seed = 1;
  const byte = () => (seed = seed * 48_271 % 2_147_483_647) & 255;
  const whole = writeQuestion("_http._tcp.web.shop.home.khutulun.internal", { bytesMax: 1_232 });
  for (let tries = 0; tries < 3_000; tries++) {
    const bytes = tries % 2 ? whole.slice() : Uint8Array.from({ length: 40 }, byte);
    for (let changes = tries % 4; changes >= 0; changes--) bytes[byte() % bytes.length] = byte();
    const query = readQuery(bytes);
    if (query === undefined) continue;
    const reply = zone.answer(query, lookUp(zone.subjectOf(query)), 0);
    readReply(writeReply(query, reply, replyBytesMax(query, "udp")));
  }
});
