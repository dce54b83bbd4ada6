import assert from "node:assert/strict";
import type { JsonObject } from "../../../../base/mod.ts";
import { SeededRandom } from "../../../../sim/mod.ts";
import type { StateEvent } from "../../../../store/mod.ts";
import { eventTypes } from "../../../runtime/context/event_text.ts";
import { summariseEvents } from "./summarise_events.ts";

const begin = Date.parse("2026-01-02T03:00:00.000Z");

/** Builds events from lines of the form `MINUTE [SERVICE[/ITEM]] TYPE` and their data. */
function events(...lines: readonly (readonly [string, JsonObject?])[]): StateEvent[] {
  return lines.map(([line, data], index) => {
    const [minute, ...words] = line.split(" ");
    const [service, item] = words.length > 1 ? words[0].split("/") : [];
    return {
      id: `b-${index}`,
      at: new Date(begin + Number(minute) * 60_000).toISOString(),
      host: "alpha",
      ...(service && { namespace: "default", service }),
      ...(item && { item }),
      type: words.at(-1)!,
      message: `${item ?? service ?? "It"} is ${words.at(-1)}: it said:\n    no such host`,
      ...(data && { data }),
    };
  });
}

/** Returns the summaries, oldest first, as `STATE TITLE: MORE`. */
function summarised(found: readonly StateEvent[]): string[] {
  return summariseEvents(found).map((draft) => {
    const { state, title, more } = draft.view();
    return [`${state} ${title}`, ...more].join("; ");
  });
}

const deploy = (generation: number) => ({
  action: "deploy",
  generation,
  changes: 2,
  instances: 4,
});

Deno.test("a host outage and the instance moves that it caused form one summary", () => {
  const lost = [{ host: "charlie", hasLeft: false }];
  const found = events(
    ["0 host-dead", { host: "charlie" }],
    ["1 shop failed-over", { action: "fail-over", by: "alpha", generation: 5, lost }],
    ["1 shop/web-0 moved", { generation: 5, from: "charlie", to: "alpha" }],
    ["2 shop/web-0 ready"],
    ["3 wiki/db-0 stranded", { host: "charlie" }],
  );
  assert.deepEqual(summarised(found), [
    "failed charlie is down; shop/web-0 moved to alpha; wiki/db-0 waits for charlie",
  ]);
  const back = events(...Array(5).fill(["0 x"]), [
    "26 host-back",
    { host: "charlie", since: "2026-01-02T03:00:00.000Z" },
  ]).slice(5);
  assert.deepEqual(summarised([...found, ...back]), [
    "moved charlie was down for 26 min; shop/web-0 moved to alpha; wiki/db-0 waited for charlie",
  ]);
  const [draft] = summariseEvents([...found, ...back]);
  const of = (service: string) => draft.view({ namespace: "default", service }).more;
  assert.deepEqual(of("shop"), ["web-0 moved to alpha"]);
});

Deno.test("draining, rebooting and uncordoning a host form one summary, as do repeated outages", () => {
  assert.deepEqual(
    summarised(events(
      ["0 host", { host: "charlie", drained: true, cordoned: true, labels: {}, by: "admin:ann" }],
      ["1 shop changed", { action: "place-again", generation: 7 }],
      ["1 shop/web-0 moved", { generation: 7, from: "charlie", to: "alpha" }],
      ["5 host-dead", { host: "charlie" }],
      ["9 host-back", { host: "charlie" }],
      ["130 host", { host: "charlie", cordoned: false, labels: {} }],
    )),
    ["moved charlie was drained for 2 h 10 min; shop/web-0 moved to alpha; the host was down for 4 min"],
  );
  const flaps = [0, 10, 20].flatMap((minute): [string, JsonObject][] => [
    [`${minute} host-dead`, { host: "charlie" }],
    [`${minute + 2} host-back`, { host: "charlie" }],
  ]);
  assert.deepEqual(summarised(events(...flaps)), ["ready charlie was down 3 times"]);
});

Deno.test("a deploy and its instances becoming ready form one summary, which excludes later instance events", () => {
  const found = events(
    ["0 shop deployed", deploy(1)],
    ["0 shop/web-0 starting"],
    ["1 shop/web-0 ready"],
    ["2 shop deployed", deploy(2)],
    ["2 shop/web-0 changed", { generation: 2 }],
    ["3 shop/web-0 starting"],
  );
  assert.deepEqual(summarised(found), [
    "ready shop was deployed",
    "waits shop was changed; 2 of 4 instances",
  ]);
  const ready = (later: readonly StateEvent[]) => summariseEvents(later, () => true).at(-1)!.state;
  assert.equal(ready(found), "ready", "its service says so");
});

Deno.test("repeated failures of a process form one summary with a count", () => {
  const found = events(
    ["0 shop/mailer-0 failed", { code: "AGENT_PROCESS_DIED" }],
    ["1 shop/mailer-0 restarted"],
    ["2 shop/mailer-0 restarted"],
    ["3 shop/mailer-1 failed"],
  );
  assert.deepEqual(summarised(found), [
    "failed mailer of shop has failed on alpha; no such host; restarted 2 times",
  ]);
  const rest = events(
    ...Array(4).fill(["0 x"]),
    ["9 shop/mailer-0 ready"],
    [
      "10 shop/mailer-1 ready",
    ],
    ["20 shop/mailer-1 failed"],
    ["24 shop/mailer-1 ready"],
  ).slice(4);
  assert.match(summarised([...found, ...rest.slice(0, 1)])[0], /^failed /, "one of two is well");
  assert.match(summarised([...found, ...rest])[0], /^ready mailer of shop failed 3 times; /);
});

Deno.test("the summary of a killed program shows the signal instead of its last log line", () => {
  const found = events(
    ["0 shop/web-0 failed", { ended: "It was ended by signal SIGKILL" }],
    ["1 shop/web-0 restarted"],
    ["1 shop/web-0 ready"],
  );
  assert.deepEqual(summarised(found), [
    "ready web of shop was down for 1 min; It was ended by signal SIGKILL; restarted",
  ]);
});

Deno.test("events from the first release are summarised with their original message", () => {
  const say = (message: string, index: number): StateEvent => {
    const [type, text] = message.split(": ", 2);
    const isOfHost = type.startsWith("host");
    const [, item] = /^(web-0)/.exec(text) ?? [];
    return {
      ...{ id: `b-${index}`, at: new Date(begin + index).toISOString(), host: "alpha", type },
      ...(!isOfHost &&
        { namespace: "default", service: "shop", data: { generation: index > 2 ? 2 : 1 } }),
      ...(item && { item }),
      message: text,
    };
  };
  const found = [
    'deployed: Generation 1 of "shop" is deployed',
    'host: Host "bravo" is drained',
    'host-lost: Host "bravo" is given up',
    'failed-over: Generation 2 of "shop" is placed anew by host "alpha"',
    'moved: web-0 moves to host "alpha"',
    "ready: web-0 is ready",
  ].map(say);
  assert.deepEqual(summarised(found), [
    "ready shop was deployed",
    'stopped Host "bravo" is drained',
    'stopped Host "bravo" is given up',
    'moved Generation 2 of "shop" is placed anew by host "alpha"; shop/web-0 moves to host "alpha"',
  ]);
  assert.deepEqual(summariseEvents(found).map(({ host }) => host).slice(1, 3), ["bravo", "bravo"]);
});

/** Event types that must always appear in a summary. */
const failures: ReadonlySet<string> = new Set([
  ...["failed", "degraded", "restarted", "stranded", "rolled-back", "move-failed", "trigger-held"],
  ...["host-dead", "host-lost", "failed-over"],
]);

Deno.test("for random event sequences, every failure appears in a summary, and ids and times are consistent", () => {
  for (let seed = 1; seed <= 300; seed++) {
    const random = new SeededRandom(`stories ${seed}`);
    const pick = <T>(from: readonly T[]): T => from[Math.floor(random.next() * from.length)];
    const hosts = ["alpha", "bravo", "charlie"];
    let minute = 0;
    const found = events(...Array.from({ length: 120 }, (): [string, JsonObject] => {
      const type = pick(eventTypes);
      minute += pick([0, 0, 1, 5, 90]);
      const isOfHost = type.startsWith("host") || type.includes("registered");
      const subject = pick(["shop", "shop", "wiki"]) + pick(["", "/web-0", "/web-1", "/db-0"]);
      return [`${minute} ${isOfHost ? "" : `${subject} `}${type}`, {
        action: pick([
          "deploy",
          "delete",
          "restart",
          "place-again",
          "move",
          "roll-back",
          "propose",
        ]),
        generation: Math.floor(random.next() * 9),
        changes: Math.floor(random.next() * 3),
        host: pick(hosts),
        from: pick(hosts),
        to: pick(hosts),
        state: pick(["done", "failed"]),
        run: pick(["1", "2"]),
        name: pick(["backup", "scale"]),
        trigger: "grown",
        inputs: ["count"],
        lost: [{ host: pick(hosts) }],
        ...pick<JsonObject>([{}, { cordoned: true }, { cordoned: false }, { drained: true }]),
      }];
    }));
    const drafts = summariseEvents(found);
    const covered = new Set(drafts.flatMap((draft) => draft.events));
    const missed = found.filter(({ type, id, data }) =>
      (failures.has(type) || (type === "run-ended" && data!.state === "failed")) && !covered.has(id)
    );
    assert.deepEqual(missed, [], `seed ${seed}`);
    const views = drafts.map((draft) => draft.view());
    assert.equal(new Set(views.map(({ id }) => id)).size, views.length, `seed ${seed}: ids`);
    for (const { title, at, until, more } of views) {
      assert.notEqual(title, "");
      assert(until === undefined || until >= at, `seed ${seed}: ${title}`);
      assert(
        more.length <= 13 && !/undefined|NaN/.test([title, ...more].join()),
        `${title} ${more}`,
      );
    }
  }
});

Deno.test("a move is complete only when the instance is ready on its new host", () => {
  const found = events(
    ["0 shop changed", { action: "move", instance: "db-0", to: "bravo", generation: 2 }],
    ["1 shop/db-0 stopped"],
    ["2 shop/db-0 ready"],
    ["3 shop/db-0 moved", { from: "alpha", to: "bravo", generation: 3 }],
    ["4 shop/db-0 removed"],
    ["5 shop/db-0 ready"],
  );
  for (let count = 1; count < found.length; count++) {
    assert.deepEqual(summarised(found.slice(0, count)), ["waits db-0 of shop is moving to bravo"]);
  }
  assert.deepEqual(summarised(found.with(5, { ...found[5], host: "bravo" })), [
    "moved db-0 of shop moved to bravo",
  ]);
});
