import assert from "node:assert/strict";
import type { JsonObject } from "../../../base/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import type { EngineContext } from "../engine_context.ts";
import { unmetStartNeeds } from "./start_needs.ts";

const typed = (name: string) => `org.khutulun:1.0::${name}`;

interface Wanted {
  readonly type?: string;
  readonly properties: JsonObject;
  readonly relations?: readonly object[];
  /** The plan has no steps for the item. */
  readonly isIdle?: boolean;
}

/** A host with the user "alice", the group "staff" and the directory "/srv". */
async function unmet(...wanted: readonly Wanted[]): Promise<string[]> {
  const asked: string[] = [];
  const context = {
    host: "h1",
    options: { paths: { data: "/var/lib/khutulun/data" } },
    files: { stat: (path: string) => Promise.resolve(path === "/srv" ? {} : undefined) },
    processes: {
      run: ({ argv }: { argv: readonly string[] }) => {
        asked.push(argv.join(" "));
        return Promise.resolve({ exit: /alice|staff/.test(argv[2]) ? 0 : 2 });
      },
    },
  } as unknown as EngineContext;
  const items = wanted.map(({ type = "Process", properties, relations = [] }, at) => ({
    id: `web-${at}`,
    types: [typed(type)],
    attributes: {},
    properties,
    relations,
  }));
  const steps = wanted.flatMap(({ isIdle }, at) =>
    isIdle ? [] : [{ item: `web-${at}`, gate: "start" }]
  );
  const found = await unmetStartNeeds(
    context,
    items as unknown as Item[],
    steps as unknown as Step[],
  );
  assert.equal(new Set(asked).size, asked.length, "each name is asked for once");
  return found.map(({ what }) => what.replace(" cannot start: there is no", ":"));
}

Deno.test("a plan warns if the host lacks a program's user, group or working directory", async () => {
  const wrong = { user: "bob", group: "crew", working_directory: "/srv/web" };
  assert.deepEqual(await unmet({ properties: wrong }, { properties: { user: "bob" } }), [
    'Instance "web-0": user "bob"',
    'Instance "web-0": group "crew"',
    'Instance "web-0": directory "/srv/web"',
    'Instance "web-1": user "bob"',
  ]);
  const right = { user: "alice", group: "staff", working_directory: "/srv" };
  assert.deepEqual(await unmet({ properties: right }, { properties: { user: "1002" } }), []);
  assert.deepEqual(await unmet({ properties: wrong, isIdle: true }), [], "it is not started");
});

Deno.test("a plan does not warn about users and directories that the service creates or that are in a container", async () => {
  const properties = { user: "bob", working_directory: "/srv/web" };
  const nowhere = { working_directory: "/srv/web" };
  const inside = { side: "source", types: [typed("Inside")] };
  assert.deepEqual(await unmet({ properties, relations: [inside] }), []);
  assert.deepEqual(await unmet({ properties, type: "Container" }), []);
  assert.deepEqual(await unmet({ properties }, { type: "Package", properties: {} }), []);
  const made = { type: "Directory", properties: { path: "/srv/web" } };
  assert.deepEqual(await unmet({ properties: nowhere }, made), []);
  assert.deepEqual(
    await unmet({ properties: { ...properties, settings: { DynamicUser: "true" } } }),
    [],
  );
  const own = "/var/lib/khutulun/data/khutulun.shop.web-0/site";
  assert.deepEqual(await unmet({ properties: { working_directory: own } }), []);
});
