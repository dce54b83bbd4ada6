import assert from "node:assert/strict";
import type { InstanceIssue } from "../state/service_health.ts";
import type { HostFacts } from "./cause.ts";
import { findCauses, type Symptoms } from "./find_causes.ts";

const refOf = (service: string) => ({ namespace: "default", service });

/** A service whose programs have the given issues. */
function service(
  name: string,
  ...troubles: (Partial<InstanceIssue> & Pick<InstanceIssue, "id">)[]
): Symptoms["services"][number] {
  const base = { host: "bravo", how: "failed", isProgram: true } as const;
  return { ref: refOf(name), copies: {}, troubles: troubles.map((each) => ({ ...base, ...each })) };
}

const hostsOf = (...names: string[]): HostFacts[] =>
  names.map((name) => ({ id: name, name, liveness: "alive" }));

const find = (...services: Symptoms["services"]) =>
  findCauses({ services, hosts: hostsOf("alpha", "bravo", "charlie") });

const ended = (exitCode: number) => ({
  reason: `It ended with exit code ${exitCode}`,
  exitCode,
  code: "AGENT_PROCESS_DIED",
});

Deno.test("findCauses() groups failures whose messages differ only in numbers", () => {
  const full = (pid: number, said = "cannot open the index") => ({
    ...ended(1),
    log: [`${pid}: ${said}: No space left on device`],
  });
  const [cause, ...others] = find(
    service("pay", { id: "gate-0", ...full(7) }, { id: "gate-1", host: "alpha", ...full(8) }),
    service(
      "search",
      { id: "index-0", ...full(9) },
      { id: "index-1", host: "charlie", ...full(1_000, "write failed") },
      { id: "index-2", host: "delta", ...full(12) },
    ),
  );
  assert.deepEqual(others, []);
  assert.deepEqual([cause.kind, cause.count, cause.title, cause.reason], [
    "instances",
    5,
    "gate of pay and index of search have failed on 4 hosts",
    "Each instance: it ended with exit code 1",
  ]);
  assert.equal(cause.command, "khutulun why pay/gate-0");
});

Deno.test("findCauses() separates failures with different messages, and failures of different nodes without logs", () => {
  const causes = find(
    service("a", { id: "web-0", ...ended(1) }, { id: "web-1", ...ended(1) }),
    service("b", { id: "web-0", ...ended(1) }),
    service("c", { id: "web-0", ...ended(1), log: ["no such host"] }),
    service("d", { id: "web-0", ...ended(3), log: ["no such host"] }),
  );
  assert.deepEqual(causes.map(({ count }) => count).sort(), [1, 2, 2]);
});

Deno.test("findCauses() groups the same problem across services with different instance names", () => {
  const reason = (id: string) => `Cannot start "${id}": package "nginx" is not available`;
  const [cause, ...others] = find(
    service("a", { id: "web-0", code: "PLUGIN_FAILED", reason: reason("web-0") }),
    service("b", { id: "front-1", code: "PLUGIN_FAILED", reason: reason("front-1") }),
  );
  assert.deepEqual([cause.count, others], [2, []]);
});

Deno.test("findCauses() traces waiting instances to the failure, through ports and other services", () => {
  const causes = find(
    service(
      "shop",
      { id: "letters-0", how: "waits", needs: ["post-0"] },
      { id: "post-0", how: "waits", isProgram: undefined, needs: ["mailer-0"] },
      { id: "mailer-0", ...ended(3), since: "2026-01-01T00:00:00.000Z" },
      { id: "slow-0", how: "waits" },
    ),
    service("wiki", { id: "digest-0", how: "waits", needs: ["shop/letters"] }),
  );
  assert.deepEqual(causes.map(({ title, since, waiting }) => ({ title, since, waiting })), [{
    title: "mailer of shop has failed on bravo",
    since: "2026-01-01T00:00:00.000Z",
    waiting: [{ ref: refOf("shop"), node: "letters" }, { ref: refOf("wiki"), node: "digest" }],
  }]);
});

Deno.test("findCauses() terminates if services wait for each other", () => {
  const causes = find(
    service("a", { id: "x-0", how: "waits", needs: ["b/y"] }),
    service("b", { id: "y-0", how: "waits", needs: ["a/x"] }),
  );
  assert.deepEqual(causes, []);
});

Deno.test("findCauses() reports a down host as the cause for its stranded instances", () => {
  const lost = { host: "charlie", how: "lost" } as const;
  const down = { id: "charlie", name: "charlie.lan", liveness: "dead" } as const;
  const tell = (services: Symptoms["services"], more: Partial<Symptoms> = {}) =>
    findCauses({ services, hosts: [...hostsOf("alpha"), down], ...more })
      .map(({ title, reason, count, waiting }) => [title, reason, count, waiting.length]);
  assert.deepEqual(
    tell([service(
      "shop",
      { id: "db-0", ...lost, hasData: true, isStranded: true },
      { id: "web-0", ...lost, isStranded: true },
      { id: "api-0", how: "waits", needs: ["db-0"] },
    )], {
      refusals: [{ ref: refOf("shop"), instances: ["web-0"], host: "charlie", why: "It is full" }],
    }),
    [[
      "charlie.lan is down",
      "db of shop waits for data on this host. No other host can run web of shop: it is full",
      2,
      1,
    ]],
  );
  const moved = { ref: refOf("shop"), copies: { moved: { web: ["charlie"] } }, troubles: [] };
  assert.deepEqual(tell([moved]), [
    ["charlie.lan is down", "Its instances have moved to other hosts", 0, 0],
  ]);
  assert.deepEqual(tell([]), [["charlie.lan is down", "No instance depends on this host", 0, 0]]);
  assert.deepEqual(findCauses({ services: [moved], hosts: [{ ...down, isLost: true }] }), []);
});

Deno.test("findCauses() puts a host with stranded data above failing health checks, and suggests a restore", () => {
  const down = { id: "charlie", name: "charlie", liveness: "dead" } as const;
  const unhealthy = {
    id: "web-0",
    code: "AGENT_UNHEALTHY",
    reason: "its health check failed: 500",
  };
  const db = {
    id: "db-0",
    host: "charlie",
    how: "lost",
    hasData: true,
    directories: ["rows-0", "wal-0"],
  } as const;
  const hosts = [...hostsOf("bravo"), down];
  const backedUp = new Set(["shop rows-0"]);
  const causes = findCauses({ services: [service("shop", unhealthy, db)], hosts, backedUp });
  assert.deepEqual(causes.map(({ kind }) => kind), ["host", "instances"]);
  assert.deepEqual(causes[0].fix!.split("\n").slice(1), [
    "khutulun data restore shop rows-0 --backup latest --to HOST --confirm",
    "khutulun data restore shop wal-0 --from BACKUP --to HOST --confirm",
  ]);
  const idle = findCauses({ services: [service("shop", unhealthy)], hosts });
  assert.deepEqual(idle.map(({ kind }) => kind), ["instances", "host"]);
});

Deno.test("findCauses() groups placement failures by reason", () => {
  const why = "It has 1.5 of the 2 required processors";
  const refusals = ["a", "b"].map((name) => ({
    ref: refOf(name),
    instances: ["web-0"],
    host: "bravo",
    why,
  }));
  const [cause, ...others] = findCauses({ services: [], hosts: hostsOf("bravo"), refusals });
  assert.deepEqual([cause.kind, cause.title, cause.reason, cause.count, others], [
    "place",
    "No other host can run web of a and web of b",
    why,
    2,
    [],
  ]);
});

Deno.test("findCauses() sorts by severity, then by time, and keeps cause ids stable", () => {
  const say = (day: number) => ({
    ...ended(1),
    log: [`day ${"x".repeat(day)}`],
    since: `2026-01-0${day}T00:00:00.000Z`,
  });
  const rollback = { id: "a", kind: "change", title: "The update failed" } as const;
  const causes = find(
    { ...service("a", { id: "backup-0", how: "job", ...ended(2) }), causes: [rollback] },
    service("b", { id: "old-0", ...say(1) }, { id: "new-0", ...say(2) }),
  );
  assert.deepEqual(causes.map(({ title }) => title), [
    "new of b has failed on bravo",
    "old of b has failed on bravo",
    "The update failed",
    "The last run of backup of a has failed on bravo",
  ]);
  const later = find(service("b", { id: "new-0", ...say(2), restarts: 4 }));
  assert.equal(later[0].id, causes[0].id);
  assert.equal(later[0].reason, "It ended with exit code 1. It was restarted 4 times");
});

Deno.test("findCauses() truncates long lists of instances", () => {
  const many = Array.from({ length: 100 }, (_, index) => ({
    id: `web-${index}`,
    host: `h${index}`,
    ...ended(1),
  }));
  const [{ nodes }] = find(
    service("a", ...many.map((each) => ({ ...each, log: ["no database"] }))),
    service("b", { id: "api-0", log: ["no database"] }),
  );
  assert.deepEqual(nodes, ["a/web", "b/api"]);
  const [{ count, failed, title }] = find(service("a", ...many));
  assert.deepEqual([count, failed.length, title], [100, 24, "web of a has failed on 100 hosts"]);
});
