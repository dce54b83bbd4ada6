import assert from "node:assert/strict";
import { item, relation } from "../../../../tests/support/plugins/plugin_requests.ts";
import type { JsonObject } from "../../../base/mod.ts";
import { arrangeHostPlan, type Step } from "../../../plan/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import type { PlannedItems } from "../../engine/hooks.ts";
import { withOwnershipSteps } from "./ownership_steps.ts";

const path = "/data/shop";
const unit = "/units/khutulun.shop.app-0.service";
const record = "/own/owners/khutulun.shop.data-0";
const asService = { run_as: "service", user: "khutulun-70001", user_id: 70_001 };

function program(
  id: string,
  type: string,
  properties: JsonObject = {},
  use: JsonObject = {},
): Item {
  const types = [type, type.replace("1.1", "1.0"), "1.0::Workload"].map((each) =>
    `org.khutulun:${each}`
  );
  return item({
    id,
    types,
    properties,
    relations: [relation({ properties: use, other: { id: "data-0" } })],
  });
}

interface Scene {
  readonly programs: readonly Item[];
  readonly found: { readonly uid: number; readonly mode: number };
  readonly directory?: JsonObject;
  readonly texts?: Readonly<Record<string, string>>;
}

/** Returns the ordered steps of an update that rewrites the unit of app-0 and restarts it. */
async function update({ programs, found, directory, texts = {} }: Scene): Promise<readonly Step[]> {
  const data = item({
    id: "data-0",
    types: ["org.khutulun:1.0::Directory"],
    properties: { mode: "0755", is_closed: true, ...directory },
    attributes: { path },
  });
  const files: Record<string, string> = { [unit]: "", ...texts };
  const parts = {
    options: { own: "/own", systemd: "system", paths: { data: "/data" } },
    userIds: { isServiceUser: (id: number) => Promise.resolve(id === 70_001) },
    files: {
      stat: (at: string) =>
        Promise.resolve(
          at === path ? { kind: "directory", gid: found.uid, ...found } : { kind: "file" },
        ),
      readText: (at: string) => Promise.resolve(files[at] ?? ""),
    },
  } as unknown as Parameters<typeof withOwnershipSteps>[0];
  const step = { item: "app-0", why: "", owns: [], timeoutMs: 1 };
  const text = `[Service]\nUser=${programs[0].properties.user}\n`;
  const planned: Step[] = [
    { ...step, key: "write", needs: [], do: { write: { path: unit, mode: "0644", text } } },
    { ...step, key: "restart", needs: ["write"], gate: "start", do: { exec: { argv: ["true"] } } },
  ];
  const items = [data, ...programs].map((item) => ({ item }));
  const steps = await withOwnershipSteps(
    parts,
    planned,
    { asked: items, items } as unknown as PlannedItems,
  );
  const ref = { namespace: "default", service: "shop" };
  const plan = arrangeHostPlan({ host: "a", ref, steps, waits: [], later: [], problems: [] });
  assert.deepEqual(plan.problems, []);
  return plan.steps;
}

async function verbsOf(scene: Scene): Promise<string> {
  return (await update(scene)).map(({ key }) =>
    key === `write ${record}` ? "record" : key.split(" ")[0]
  ).join(" ");
}

const app = program("app-0", "1.1::Process", asService);
const ofRoot = { uid: 0, mode: 0o755 };
const ofService = { uid: 70_001, mode: 0o750 };

Deno.test("the program stops before the owner changes, and its unit is written afterwards", async () => {
  assert.equal(
    await verbsOf({ programs: [app], found: ofRoot }),
    "stop record change write restart close",
  );
});

Deno.test("the owner changes again for a replica whose unit still has the former user", async () => {
  const scene = { programs: [app], found: ofService };
  assert.equal(
    await verbsOf({ ...scene, texts: { [unit]: "[Service]\n" } }),
    "stop change write restart",
  );
  assert.equal(
    await verbsOf({ ...scene, texts: { [unit]: "\nUser=khutulun-70001\n" } }),
    "write restart",
  );
});

Deno.test("a directory keeps its owner if it existed before, is mounted, has an owner, or is written by an image's user", async () => {
  const directories: JsonObject[] = [{ path }, { source: "nas:/shop" }, { owner: "www-data" }];
  for (const directory of directories) {
    assert.equal(await verbsOf({ programs: [app], found: ofRoot, directory }), "write restart");
  }
  const programs = [app, program("db-0", "1.1::Container", { run_as: "unchanged" })];
  assert.equal(await verbsOf({ programs, found: ofRoot }), "write restart");
});

Deno.test("a directory stays readable for a container that reads it as another user", async () => {
  const reader = program("web-0", "1.1::Container", { run_as: "unchanged" }, { read_only: true });
  assert.equal(
    await verbsOf({ programs: [app, reader], found: ofRoot }),
    "stop record change write restart",
  );
});

Deno.test("a rollback restores the recorded owner and mode, and 1.0 ignores an id that no service has", async () => {
  const programs = [program("app-0", "1.0::Container")];
  const steps = await update({
    programs,
    found: ofService,
    texts: { [record]: "999:998 00700\n" },
  });
  const { do: effect } = steps.find(({ key }) => key.startsWith("change"))!;
  assert.deepEqual("exec" in effect && effect.exec.argv.slice(3), ["999:998", path, "00700"]);
  assert.equal(await verbsOf({ programs, found: { ...ofService, uid: 70_002 } }), "write restart");
});
