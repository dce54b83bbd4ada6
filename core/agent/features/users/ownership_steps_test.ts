import assert from "node:assert/strict";
import { item, relation } from "../../../../tests/support/plugins/plugin_requests.ts";
import type { JsonObject } from "../../../base/mod.ts";
import { arrangeHostPlan, type Step } from "../../../plan/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import { FileError } from "../../../ports/mod.ts";
import type { PlannedItems } from "../../engine/hooks.ts";
import { withOwnershipSteps } from "./ownership_steps.ts";

const path = "/data/shop";
const unit = "/units/khutulun.shop.app-0.service";
const record = "/own/owners/khutulun.shop.data-0";
const marker = `${record}.changing`;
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
  readonly found: { readonly uid: number; readonly mode: number } | FileError;
  readonly directory?: JsonObject;
  readonly texts?: Readonly<Record<string, string>>;
  /** The plugin plans nothing, because the unit is as it should be. */
  readonly isUnchanged?: boolean;
  readonly otherServicePaths?: readonly string[];
  /** A program that starts after app-0. */
  readonly dependent?: string;
}

/** Returns the ordered steps of an update that rewrites the unit of app-0 and restarts it. */
async function update(
  { programs, found, dependent, directory, texts = {}, isUnchanged, otherServicePaths = [] }: Scene,
): Promise<readonly Step[]> {
  const data = item({
    id: "data-0",
    types: ["org.khutulun:1.0::Directory"],
    properties: { mode: "0755", is_closed: true, ...directory },
    attributes: { path },
    owned: otherServicePaths.length > 0 ? [`directory:${path}`] : [],
  });
  const files: Record<string, string> = { [unit]: "", ...texts };
  const parts = {
    options: { own: "/own", systemd: "system", paths: { data: "/data" } },
    userIds: { isServiceUser: (id: number) => Promise.resolve(id === 70_001) },
    own: {
      ledger: { services: () => [{ namespace: "default", service: "other" }] },
      placements: () => ({
        read: () => ({
          items: otherServicePaths.map((path) => ({
            item: item({ id: "db-0", properties: { path } }),
          })),
        }),
      }),
    },
    files: {
      realPath: (at: string) => Promise.resolve(at),
      stat: (at: string) =>
        at === path && found instanceof FileError ? Promise.reject(found) : Promise.resolve(
          at === path && "uid" in found
            ? { kind: "directory", gid: found.uid, ...found }
            : at in files
            ? { kind: "file" }
            : undefined,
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
  if (dependent) planned.push({ ...planned[1], item: dependent, key: "start", needs: [] });
  const waits = dependent ? [{ item: dependent, gate: "start" as const, for: ["app-0"] }] : [];
  const items = [data, ...programs].map((item) => ({ item }));
  const steps = await withOwnershipSteps(
    parts,
    isUnchanged ? [] : planned,
    { asked: items, items } as unknown as PlannedItems,
  );
  const ref = { namespace: "default", service: "shop" };
  const plan = arrangeHostPlan({ host: "a", ref, steps, waits, later: [], problems: [] });
  assert.deepEqual(plan.problems, []);
  return plan.steps;
}

async function verbsOf(scene: Scene): Promise<string> {
  return (await update(scene)).filter(({ key }) => !key.endsWith(marker)).map(({ key }) =>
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
  assert.deepEqual("exec" in effect && effect.exec.argv.slice(3), [
    "999:998",
    path,
    "00700",
  ]);
  assert.equal(await verbsOf({ programs, found: { ...ofService, uid: 70_002 } }), "write restart");
});

/** Returns the arguments of the script that changes the owner. */
async function changeOf(scene: Scene): Promise<readonly string[] | undefined> {
  const effect = (await update(scene)).find(({ key }) => key.startsWith("change"))?.do;
  return effect && "exec" in effect ? effect.exec.argv.slice(3) : undefined;
}

Deno.test("an interrupted change is undone by a rollback, and an interrupted rollback by a deploy", async () => {
  const rollback = {
    programs: [program("app-0", "1.0::Process", { user: "postgres" })],
    found: { uid: 105, mode: 0o700 },
  };
  assert.equal(await changeOf(rollback), undefined);
  assert.deepEqual(await changeOf({ ...rollback, texts: { [marker]: "" } }), [
    "105:105",
    path,
    "",
  ]);
  const texts = { [unit]: "\nUser=khutulun-70001\n", [marker]: "" };
  assert.equal((await changeOf({ programs: [app], found: ofService, texts }))?.[0], "70001:70001");
});

Deno.test("the change skips mount points and the directories of other services", async () => {
  const change = await changeOf({
    programs: [app],
    found: ofRoot,
    directory: { path },
    otherServicePaths: [`${path}/db`, `${path}-other`],
    texts: { "/proc/self/mountinfo": `30 1 8:2 / ${path}/disk rw - ext4 /dev/sdb rw\n` },
  });
  assert.deepEqual(change?.filter((_, at) => change[at - 1] === "-path"), [
    `${path}/disk`,
    `${path}/db`,
  ]);
});

Deno.test("a rollback starts the program that a failed change has stopped, although its unit is unchanged", async () => {
  const scene = { programs: [program("app-0", "1.0::Process")], found: ofRoot, isUnchanged: true };
  assert.deepEqual(await update(scene), []);
  const steps = await update({ ...scene, texts: { [marker]: "" } });
  assert.deepEqual(steps.map(({ key }) => key.split(" ")[0]), [
    "write",
    "stop",
    "change",
    "start",
    "remove",
  ]);
});

Deno.test("a program starts only after an unreadable directory has been examined again", async () => {
  const steps = await update({ programs: [app], found: new FileError("EIO", "stat", path) });
  assert.deepEqual(steps.at(-1)!.needs, ["write", `read owner of ${path}`]);
  const denied = new FileError("EACCES", "stat", path);
  assert.equal(await verbsOf({ programs: [app], found: denied }), "write restart");
});

Deno.test("the marker is removed after the start of a program that waits for another user of the directory", async () => {
  const programs = [app, program("web-0", "1.1::Process", asService)];
  const keys = (await update({ programs, found: ofRoot, dependent: "web-0" })).map(({ key }) =>
    key
  );
  assert.deepEqual(keys.filter((key) => ["restart", "start", `remove ${marker}`].includes(key)), [
    "restart",
    "start",
    `remove ${marker}`,
  ]);
});
