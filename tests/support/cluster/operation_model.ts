/**
 * A model of the `script` plugin. It runs each operation of `Software` nodes and relationships once, and keeps
 * completion records in a folder on the host.
 */
import type { ResourceId } from "../../../core/plan/mod.ts";
import type { Item, ItemOperation, ItemResponse } from "../../../core/plugin/mod.ts";
import type { ModelHost, PluginModel } from "../../../core/sim/mod.ts";

/** The setup operations in order, followed by the teardown operations. */
const settingUp = ["create", "configure", "add_source", "add_target"];
const leaving = ["remove_source", "delete"];

/** Operations that run again if their inputs change. */
const renewed = new Set(["configure", "add_source", "add_target"]);

export const scripts: PluginModel = async ({ host: { paths, ...own }, items, verb }, host) => {
  const attributes = { host: own.id, address: own.address };
  if (verb === "place") return { items: items.map(({ id }) => ({ id, attributes })) };
  const folders = new Map<Item, Folder>();
  for (const item of items) folders.set(item, await readFolder(item, paths.data, host));
  const answers: ItemResponse[] = [];
  for (const [item, folder] of folders) {
    const { id, owned, want } = item;
    if (verb === "remove") {
      await remove(item, folder, host);
      answers.push({ id, phase: "absent", owned: [] });
      continue;
    }
    const due = want === "running" ? dueOperations(item, folder) : [];
    if (verb === "reconcile") await setUp(item, folder, due, host);
    const phase = due.length > 0 ? "pending" : want === "running" ? "ready" : "stopped";
    answers.push({ id, phase, attributes, owned });
  }
  return { items: answers };
};

interface Folder {
  readonly path: string;
  /** The operations that have succeeded, each with its input digest. */
  readonly notes: ReadonlyMap<string, string>;
  /** Whether any operation was ever started, regardless of its outcome. */
  readonly hasBegun: boolean;
  /** The teardown operations to run; `undefined` if the folder does not exist. */
  readonly ends?: readonly string[];
}

async function readFolder({ name }: Item, data: string, host: ModelHost): Promise<Folder> {
  const path = `${data}/${name}`;
  const { entries } = await host("list_dir", { path });
  const notes = new Map<string, string>();
  for (const entry of entries.filter((each) => each.endsWith(".done"))) {
    const { text = "" } = await host("read_file", { path: `${path}/${entry}` });
    notes.set(entry.slice(0, -".done".length), text.split("\n")[0]);
  }
  const hasBegun = entries.includes("begun");
  if (!entries.includes("once")) return { path, notes, hasBegun };
  const { text = "" } = await host("read_file", { path: `${path}/once` });
  return { path, notes, hasBegun, ends: text.split(" ").filter((each) => each !== "") };
}

function operationOf({ operations = {} }: Item, name: string): ItemOperation | undefined {
  return Object.entries(operations).find(([each]) => each.endsWith(`.${name}`))?.[1];
}

/** Returns the digest stored in an operation's completion record. The operation runs again if the digest changes. */
function markOf(item: Item, name: string): string {
  const digest = operationOf(item, name)?.digest;
  return digest === undefined || !renewed.has(name) ? "-" : digest.slice(7, 15);
}

/** Returns the operations to run: the first outdated operation and all later operations. */
function dueOperations(item: Item, { notes }: Folder): string[] {
  const names = settingUp.filter((name) => operationOf(item, name));
  const first = names.findIndex((name) => notes.get(name) !== markOf(item, name));
  return first < 0 ? [] : names.slice(first);
}

async function setUp(
  item: Item,
  folder: Folder,
  due: readonly string[],
  host: ModelHost,
): Promise<void> {
  if (due.length === 0) return;
  const path = `${folder.path}/once`;
  const needs: string[] = [];
  if (folder.ends === undefined) {
    const ends = leaving.filter((name) => operationOf(item, name));
    // Claim the teardown's completion records in advance; otherwise they would be mistaken for user data at removal.
    const owns = [path, ...ends.map((name) => `${folder.path}/${name}.done`)];
    const step = stepOf(item, folder, `write ${path}`, owns);
    await host("write_file", { step, path, mode: "0755", text: ends.join(" ") });
    needs.push(step.key);
  }
  await run(item, folder, due, { needs, gate: "start" }, host);
}

async function remove(item: Item, folder: Folder, host: ModelHost): Promise<void> {
  const { ends, hasBegun, notes, path } = folder;
  if (ends === undefined) return;
  const due = ends.filter((name) =>
    hasBegun && !notes.has(name) && !(name === "delete" && item.isMoved)
  );
  const needs = await run(item, folder, due, { needs: [], gate: "stop" }, host);
  const step = { ...stepOf(item, folder, `remove ${path}`, []), needs, gate: "stop" as const };
  await host("remove_file", { step, path, recursive: true });
}

/** Appends steps that run the operations in sequence. Returns the key of the last step. */
async function run(
  item: Item,
  folder: Folder,
  names: readonly string[],
  { needs, gate }: { readonly needs: readonly string[]; readonly gate: "start" | "stop" },
  host: ModelHost,
): Promise<readonly string[]> {
  let before = needs;
  for (const name of names) {
    const { path } = folder;
    const step = stepOf(item, folder, `${name} ${path}`, [`${path}/${name}.done`, `${path}/begun`]);
    const undone = undoneBy(name);
    await host("exec", {
      step: { ...step, needs: before, gate },
      argv: [`${path}/once`, name, markOf(item, name), "./save.sh", ...undone],
      env: operationOf(item, name)?.inputs as Record<string, string> | undefined,
      lasting: true,
    });
    before = [step.key];
  }
  return before;
}

/** Returns the operations whose completion records become invalid when the given operation starts. */
function undoneBy(name: string): readonly string[] {
  if (leaving.includes(name)) return settingUp;
  return [...settingUp.slice(settingUp.indexOf(name) + 1), ...leaving];
}

function stepOf({ id }: Item, { path }: Folder, key: string, files: readonly string[]) {
  const owns: ResourceId[] = [`directory:${path}`];
  for (const file of files) owns.push(`file:${file}`);
  return { key, item: id, why: key, owns };
}

/** The subset of the built-in plugin's manifest that the model needs. */
export const scriptsManifest = `
name: script
version: 0.1.0
contract: 2
realises: { nodes: ["org.khutulun:1.0::Software"] }
commands:
- change: [ "/\\\\/.+\\\\/once/", "/[a-z_]+/", "*", "/\\\\.\\\\/.+/", "**" ]
environment: ["*"]
writes: [ "{data}/{name}", "{data}/{name}/*" ]
`;
