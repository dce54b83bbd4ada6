import assert from "node:assert/strict";
import { areas } from "./areas.ts";
import { cloudImageNeed } from "./cloud_image.ts";
import { isFetched } from "./fetched.ts";
import { playInLanes } from "./lanes.ts";
import { releasedCommits, releaseName } from "./released.ts";
import { allScenarios, coreScenarios, idOf, type Scenario } from "./run.ts";
import { needsOf } from "./scenarios.ts";
import { parseTranscript } from "./transcript.ts";

Deno.test("allScenarios() expands by mode, supported version of Debian and release", async () => {
  const all = await allScenarios();
  const idsOf = (name: string): string[] => all.filter((each) => each.name === name).map(idOf);
  assert.equal(new Set(all.map(idOf)).size, all.length);
  assert.equal(idsOf("boot").length, 4);
  assert.deepEqual(idsOf("machines_management"), ["machines_management (system, Debian 13)"]);
  assert.equal(idsOf("cluster_upgrade").length, 2 * releasedCommits.length);
});

Deno.test("every scenario parses and addresses only hosts that it declares", async () => {
  for (const { name, transcript: { hosts, entries } } of await allScenarios()) {
    assert(entries.length > 0, name);
    for (const { host, page, line } of entries) {
      assert(Number(host.slice(1)) <= hosts, `${page ?? name}:${line}: there is no host ${host}`);
    }
  }
});

Deno.test("every scenario names known areas, and every area has a scenario", async () => {
  const all = await allScenarios();
  assert.deepEqual(all.filter(({ transcript }) => transcript.areas.length === 0).map(idOf), []);
  assert.deepEqual(new Set(all.flatMap(({ transcript }) => transcript.areas)), new Set(areas));
  assert.throws(() => parseTranscript("# Title\nareas: data site\n"), /"site" is not one of/);
});

Deno.test("scenarios name only released commits", async () => {
  const known = releasedCommits.map(releaseName);
  for (const { name, transcript } of await allScenarios()) {
    const named = [transcript, ...transcript.entries].flatMap(({ releases = [] }) => releases);
    assert.deepEqual(named.filter((each) => !known.includes(each)), [], name);
  }
});

Deno.test("each entry of the core list names an existing scenario, once", async () => {
  const core = await coreScenarios();
  assert.equal(new Set(core).size, core.length);
});

Deno.test("the core list needs neither micromamba nor the cloud image", async () => {
  const needs = (await coreScenarios()).flatMap(needsOf);
  assert.deepEqual(needs.filter((need) => isFetched(need) || need === cloudImageNeed), []);
});

Deno.test("playInLanes() starts the longest first, and plays exclusive scenarios last and alone", async () => {
  const scenario = (name: string, header: string): Scenario => ({
    name,
    mode: "system",
    debian: "12",
    transcript: parseTranscript(`# Title\n${header}\n`),
  });
  const scenarios = [
    scenario("alone", "takes: 9s\nalone: yes"),
    scenario("short", "takes: 1s"),
    scenario("long", "takes: 5s"),
  ];
  const events: string[] = [];
  await playInLanes(scenarios, [1, 2, 3], async ({ name }, lane) => {
    events.push(`${name} in ${lane}`);
    await Promise.resolve();
    events.push("end");
  });
  assert.deepEqual(events, ["long in 1", "short in 2", "end", "end", "alone in 3", "end"]);
});
