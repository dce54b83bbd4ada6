/** Tests for lifecycle scripts: which operations run when, and the `once` wrapper that runs them. */
import { deepEqual, equal, match, rejects } from "node:assert/strict";
import type { JsonObject } from "../../core/base/mod.ts";
import type { Item, ItemOperation } from "../../core/plugin/mod.ts";
import type { FakeCommand } from "../../core/sim/mod.ts";
import { sha256 } from "../../core/store/files/sha256.ts";
import { eventually } from "../support/eventually.ts";
import { PluginHost } from "../support/plugins/plugin_host.ts";
import { item } from "../support/plugins/plugin_requests.ts";

const folder = "/var/lib/khutulun/data/khutulun.shop.tables-0";
const profile = "org.khutulun:1.0::";

function operation(name: string, inputs: JsonObject = {}): ItemOperation {
  const fileName = `${name}.sh`;
  return {
    types: [`${profile}Lifecycle.Standard`],
    files: [{ path: `/state/${fileName}`, digest: sha256(fileName), fileName }],
    inputs,
    digest: sha256(`${name} ${JSON.stringify(inputs)}`),
  };
}

/** Returns an item with a script for each of these operations. `all` maps operation names to inputs. */
function tables(all: Readonly<Record<string, JsonObject>>, parts: Partial<Item> = {}): Item {
  const operations = Object.entries(all)
    .map(([name, inputs]) => [`standard.${name}`, operation(name, inputs)]);
  return item({
    id: "tables-0",
    types: [`${profile}Software`],
    operations: Object.fromEntries(operations),
    ...parts,
  });
}

/** A fake `once` wrapper, which only updates the operations' records. */
const once: FakeCommand = ([path, name, mark, _script, ...undone], { disk }) => {
  const at = path.slice(0, path.lastIndexOf("/"));
  const former = [`${name}.out`, ...[name, ...undone].map((each) => `${each}.done`)];
  for (const each of former.map((each) => `${at}/${each}`)) {
    if (disk.find(each)) disk.remove(each);
  }
  disk.writeNew(`${at}/${name}.out`, new Uint8Array(), 0o644);
  disk.writeNew(`${at}/${name}.done`, new TextEncoder().encode(`${mark}\nby=${name}\n`), 0o644);
  return {};
};

/** Applies the plugin's steps, and returns the names of the operations that ran. */
async function run(host: PluginHost, wanted: Item, verb: "reconcile" | "remove" = "reconcile") {
  const { steps } = await host.apply("script", verb, [wanted]);
  return steps.flatMap(({ do: effect }) => "exec" in effect ? [effect.exec.argv[1]] : []).join(" ");
}

function onHost(work: (host: PluginHost) => Promise<void>): Promise<void> {
  return PluginHost.with({ commands: { once } }, async (host) => {
    host.machine.disk.makeDirectory("/state", 0o755, true);
    for (const name of ["create", "configure", "start", "modify", "stop", "delete"]) {
      const bytes = new TextEncoder().encode(`${name}.sh`);
      host.machine.disk.writeNew(`/state/${name}.sh`, bytes, 0o644);
    }
    await work(host);
  });
}

Deno.test("operations run once, and rerun if their inputs change", () =>
  onHost(async (host) => {
    const all = { create: {}, configure: { port: 80 }, start: {}, stop: {}, delete: {} };
    const { steps, items } = await host.apply("script", "reconcile", [tables(all)]);
    const [first, second] = steps.filter(({ do: effect }) => "exec" in effect);
    const undone = ["configure", "start", "stop", "delete"];
    const argv = [`${folder}/once`, "create", "-", "./create.sh", ...undone];
    const env = { KHUTULUN_NAMESPACE: "default", KHUTULUN_SERVICE: "shop" };
    deepEqual(first.do, { exec: { argv, env, lasting: true } });
    deepEqual([second.needs, second.gate], [[first.key], "start"]);
    equal("exec" in second.do && second.do.exec.env?.port, "80");
    deepEqual([items[0].phase, items[0].attributes], [
      "ready",
      { host: "h1", address: "10.0.0.1", outputs: { by: "start" } },
    ]);
    equal(await run(host, tables({ ...all, create: { size: 1 } })), "");
    equal(await run(host, tables({ ...all, configure: { port: 81 } })), "stop configure start");
    const changed = { ...all, configure: { port: 81 } };
    equal(await run(host, tables(changed, { revision: 2 })), "stop start");
    equal(await run(host, tables(changed, { revision: 2, want: "stopped" })), "stop");
    equal(await run(host, tables(changed, { revision: 3 })), "start");
    const gone = tables({}, { want: "absent", types: [] });
    equal(await run(host, gone, "remove"), "stop delete");
    deepEqual(host.machine.disk.find(folder), undefined);
  }));

Deno.test("after a change, modify runs instead of the setup operations", () =>
  onHost(async (host) => {
    const all = { configure: { port: 80 }, start: {}, modify: { primary: "true" } };
    equal(await run(host, tables(all)), "configure start");
    equal(await run(host, tables({ ...all, modify: { primary: "false" } })), "modify");
    equal(await run(host, tables({ ...all, configure: { port: 81 } })), "modify");
  }));

function boot({ machine: { disk } }: PluginHost, id: string): void {
  const path = "/proc/sys/kernel/random/boot_id";
  disk.makeDirectory("/proc/sys/kernel/random", 0o755, true);
  if (disk.find(path)) disk.remove(path);
  disk.writeNew(path, new TextEncoder().encode(`${id}\n`), 0o444);
}

for (const more of [{}, { modify: {} }]) {
  Deno.test(`after a boot, a node with ${Object.keys(more).length} modify scripts is not ready until start has run again`, () =>
    onHost(async (host) => {
      const all = { create: {}, configure: {}, start: {}, stop: {}, ...more };
      boot(host, "first");
      equal(await run(host, tables(all)), "create configure start");
      boot(host, "second");
      equal((await host.call("script", "observe", [tables(all)])).items[0].phase, "pending");
      equal(await run(host, tables(all)), "start");
      const stopped = tables(all, { want: "stopped" });
      equal(await run(host, stopped), "stop");
      boot(host, "third");
      equal(await run(host, stopped), "");
      equal(await run(host, tables(all, { revision: 2 })), "start");
      boot(host, "fourth");
      equal(await run(host, tables(all, { revision: 3 })), "stop start");
    }));
}

Deno.test("a start that was recorded without its boot runs again only after the next boot", () =>
  onHost(async (host) => {
    const node = tables({ start: {}, stop: {} });
    equal(await run(host, node), "start");
    boot(host, "first");
    equal((await host.call("script", "observe", [node])).items[0].phase, "ready");
    equal(await run(host, node), "");
    boot(host, "second");
    equal(await run(host, node), "start");
  }));

Deno.test("a boot reruns no script of a process", () =>
  onHost(async (host) => {
    const web = tables({ start: {} }, { properties: { command: ["/usr/bin/web"] } });
    boot(host, "first");
    await host.apply("process", "reconcile", [web]);
    boot(host, "second");
    deepEqual((await host.call("process", "reconcile", [web])).steps, []);
  }));

Deno.test("delete does not run for a moved node, and no script runs for a node that was never set up", () =>
  onHost(async (host) => {
    const all = { create: {}, start: {}, stop: {}, delete: {} };
    const gone = tables(all, { want: "absent" });
    equal(await run(host, gone, "remove"), "");
    equal(await run(host, tables(all)), "create start");
    equal(await run(host, { ...gone, isMoved: true }, "remove"), "stop");
  }));

Deno.test("a node with only a delete script runs that script on removal", () =>
  onHost(async (host) => {
    equal(await run(host, tables({ delete: {} })), "");
    equal(await run(host, tables({}, { want: "absent", types: [] }), "remove"), "delete");
  }));

Deno.test("a node with two scripts for the same operation is rejected", () =>
  onHost(async (host) => {
    const one = tables({ create: {} });
    const both = { ...one.operations, "other.create": operation("create") };
    await rejects(
      run(host, { ...one, operations: both }),
      ({ problem }) => /two of its interfaces/.test(problem.why),
    );
  }));

Deno.test("a process's setup scripts run before its start, and its teardown scripts run after its stop", () =>
  onHost(async (host) => {
    const web = (size: number, parts: Partial<Item> = {}) =>
      tables({ configure: { size }, stop: {}, delete: {} }, {
        properties: { command: ["/usr/bin/web"], restart: "no" },
        ...parts,
      });
    const commands = async (wanted: Item, verb: "reconcile" | "remove" = "reconcile") => {
      const { steps } = await host.apply("process", verb, [wanted]);
      const words = steps.flatMap(({ do: effect }) => "exec" in effect ? [effect.exec.argv] : []);
      return words.map(([program, verb]) => `${program.split("/").at(-1)} ${verb}`)
        .filter((each) => /once|(re)?start|stop$/.test(each)).join(", ");
    };
    equal(await commands(web(1)), "once configure, systemctl start");
    equal(await commands(web(2)), "once configure, systemctl restart");
    equal(await commands(web(2, { want: "stopped" })), "systemctl stop, once stop");
    equal(await commands(web(2)), "once configure, systemctl start");
    const gone = tables({}, { want: "absent", types: [] });
    equal(await commands(gone, "remove"), "systemctl stop, once stop, once delete");
  }));

/** Writes the real `once` wrapper and one script to a temporary folder, then calls `work`. */
async function withOnce(
  script: string,
  work: (
    run: (name: string, mark: string, inputs?: Record<string, string>) => Promise<string>,
    path: string,
  ) => Promise<void>,
): Promise<void> {
  const path = await Deno.makeTempDir();
  try {
    await onHost(async (host) => {
      const { steps } = await host.call("script", "reconcile", [tables({ create: {} })]);
      const [text] = steps.flatMap(({ do: effect }) =>
        "write" in effect && effect.write.path.endsWith("/once") ? [effect.write.text!] : []
      );
      await Deno.writeTextFile(`${path}/once`, text, { mode: 0o755 });
    });
    await Deno.writeTextFile(`${path}/it.sh`, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    await work(async (name, mark, env) => {
      const args = [name, mark, "./it.sh"];
      const { code, stdout } = await new Deno.Command(`${path}/once`, { args, env }).output();
      return `${new TextDecoder().decode(stdout).trim()} ${code}`.trim();
    }, path);
  } finally {
    await Deno.remove(path, { recursive: true });
  }
}

Deno.test("a successful script does not run twice, even with concurrent calls", () =>
  withOnce("sleep 0.2; echo ran", async (run) => {
    deepEqual((await Promise.all([run("create", "-"), run("create", "-")])).sort(), ["0", "ran 0"]);
    deepEqual([await run("configure", "a"), await run("configure", "a")], ["ran 0", "0"]);
    equal(await run("configure", "b"), "ran 0");
  }));

/** Deploys the first version, then fails in `failing` of the second version. Returns the operations that the rollback runs. */
async function rollbackAfterFailure(first: Item, second: Item, failing: string): Promise<string> {
  let operations = "";
  await onHost(async (host) => {
    boot(host, "first");
    await run(host, first);
    const { disk } = host.machine;
    const { steps } = await host.call("script", "reconcile", [second]);
    const records = disk.list(folder).filter((name) => name.endsWith(".done"));
    await withOnce('[ -z "${FAILS-}" ]', async (_run, path) => {
      for (const name of records) {
        await Deno.writeFile(`${path}/${name}`, disk.readBytes(`${folder}/${name}`));
        disk.remove(`${folder}/${name}`);
      }
      for (const { do: effect } of steps) {
        if (!("exec" in effect)) continue;
        const [, name, mark, , ...undone] = effect.exec.argv;
        const env = { FAILS: name === failing ? "1" : "" };
        const args = [name, mark, "./it.sh", ...undone];
        if (!(await new Deno.Command(`${path}/once`, { args, env }).output()).success) break;
      }
      for await (const { name } of Deno.readDir(path)) {
        if (!name.endsWith(".done")) continue;
        disk.writeNew(`${folder}/${name}`, await Deno.readFile(`${path}/${name}`), 0o644);
      }
    });
    operations = await run(host, first);
  });
  return operations;
}

for (
  const [first, second, failing, expected] of [
    ["create configure start stop", "create configure start stop", "configure", "configure start"],
    ["start", "start", "start", "start"],
    ["modify", "modify", "modify", "modify"],
    ["configure", "configure modify", "modify", "configure"],
    ["configure modify", "configure", "configure", "modify"],
  ]
) {
  Deno.test(`after ${failing} of "${second}" has failed, a rollback to "${first}" runs ${expected}`, async () => {
    const version = (names: string, inputs: JsonObject): Item =>
      tables(Object.fromEntries(names.split(" ").map((name) => [name, inputs])));
    const [before, after] = [version(first, { port: 80 }), version(second, { port: 81 })];
    equal(await rollbackAfterFailure(before, after, failing), expected);
  });
}

Deno.test("a failed script is retried, and receives the outputs of its failed run", () =>
  withOnce(
    'echo "id=$id"; [ "$id" = 7 ] || { echo id=7 >>"$KHUTULUN_OUTPUTS"; exit 3; }',
    async (run, path) => {
      equal(await run("create", "-"), "id= 3");
      equal(await run("create", "-"), "id=7 0");
      match(await Deno.readTextFile(`${path}/create.done`), /^-\nid=7\n$/);
      equal(await run("delete", "-"), "id=7 0");
    },
  ));

Deno.test("a successful teardown flags other folders, and each flag repeats a script until it succeeds", () =>
  withOnce('echo ran; exit "${CODE:-0}"', async (run, path) => {
    const tearDown = async (CODE: string): Promise<void> => {
      const flags = ["repeat:missing", `repeat:${path.split("/").at(-1)}`];
      const args = ["remove_source", crypto.randomUUID(), "./it.sh", ...flags];
      const { code } = await new Deno.Command(`${path}/once`, { args, env: { CODE } }).output();
      equal(String(code), CODE);
    };
    equal(await run("add_source", "a"), "ran 0");
    await tearDown("1");
    equal(await run("add_source", "repeat"), "0");
    await tearDown("0");
    equal(await run("add_source", "repeat", { CODE: "3" }), "ran 3");
    equal(await run("add_source", "repeat"), "ran 0");
    equal(await run("add_source", "repeat"), "0");
    equal(await run("add_source", "a"), "0");
  }));

Deno.test("a script's inputs take precedence over earlier outputs and the wrapper's variables", () =>
  withOnce(
    'echo "$size $mark $id"; printf "size=%s\\nid=7" "$size" >>"$KHUTULUN_OUTPUTS"',
    async (run) => {
      equal(await run("configure", "a", { size: "1 '$x", mark: "m" }), "1 '$x m 0");
      equal(await run("start", "a", { size: "2", mark: "m" }), "2 m 7 0");
    },
  ));

Deno.test("a script does not run concurrently even if the once wrapper is replaced during the run", () =>
  withOnce(
    "touch begun; until [ -e go ]; do sleep 0.05; done; echo ran",
    async (run, path) => {
      const first = run("create", "-");
      await eventually(() => Deno.stat(`${path}/begun`).then(() => true, () => false));
      await Deno.copyFile(`${path}/once`, `${path}/newer`);
      await Deno.rename(`${path}/newer`, `${path}/once`);
      await Deno.remove(`${path}/begun`);
      const second = run("create", "-");
      await new Promise((resolve) => setTimeout(resolve, 500));
      const hasBegunTwice = await Deno.stat(`${path}/begun`).then(() => true, () => false);
      await Deno.writeTextFile(`${path}/go`, "");
      deepEqual([hasBegunTwice, await first, await second], [false, "ran 0", "0"]);
    },
  ));

Deno.test("a script's success record is synced to disk before the wrapper exits", () =>
  withOnce("true", async (run, path) => {
    await Deno.mkdir(`${path}/bin`);
    const sync = '#!/bin/sh\n[ ! -e create.done ] || echo "$@" >>kept\n';
    await Deno.writeTextFile(`${path}/bin/sync`, sync, { mode: 0o755 });
    equal(await run("create", "-", { PATH: `${path}/bin:${Deno.env.get("PATH")}` }), "0");
    equal(await Deno.readTextFile(`${path}/kept`).catch(() => "nothing"), ".\n");
  }));
