import assert from "node:assert/strict";
import type { ProblemError } from "../../core/base/mod.ts";
import type { Item } from "../../core/plugin/mod.ts";
import { splitCommand } from "../../core/sim/unit_file.ts";
import { PluginHost } from "../support/plugins/plugin_host.ts";
import { item, relation } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

const unit = "khutulun.shop.backup-0.service";
const enter = ["podman", "exec", "-i", "khutulun.shop.db-0"];

function inside(
  properties: Item["properties"] = {},
  attributes: Item["attributes"] = { enter },
): Item {
  const types = ["org.khutulun:1.0::Inside", "org.khutulun:1.0::Dependency"];
  return item({
    id: "backup-0",
    types: ["org.khutulun:1.0::Process"],
    properties: { command: ["backup", "--all"], ...properties },
    relations: [relation({ requirement: "inside", types, other: { id: "db-0", attributes } })],
  });
}

const environment = { MODE: "a b", RATE: "50%" };

Deno.test("the process plugin runs a program inside another instance, with the program's variables and working directory", async () => {
  await PluginHost.with({}, async (host) => {
    const place = await host.call("process", "place", [inside()]);
    assert.deepEqual(place.items[0].needsCommands, ["podman"]);
    assert.deepEqual(place.items[0].attributes?.enter, enter);
    const there = inside({ environment, working_directory: "/srv/rows" });
    await host.apply("process", "reconcile", [there]);
    const before = [
      "env",
      "MODE=a b",
      "RATE=50%",
      "sh",
      "-c",
      'cd -- "$0" && exec "$@"',
      "/srv/rows",
    ];
    const [{ argv, env }] = host.machine.running();
    const script = `exec ${
      enter.join(" ")
    } env "MODE=$KHUTULUN_INSIDE_MODE" "RATE=$KHUTULUN_INSIDE_RATE" "$@"`;
    assert.deepEqual(argv, ["sh", "-c", script, "sh", ...before.slice(3), "backup", "--all"]);
    assert.deepEqual(env, { KHUTULUN_INSIDE_MODE: "a b", KHUTULUN_INSIDE_RATE: "50%" });
    for (const check of [false, true]) {
      const { items } = await host.call("process", "interact", [there], { argv: ["ls"], check });
      const { argv, cwd } = items[0].command!;
      assert.deepEqual([argv.slice(argv.indexOf("podman")), cwd], [
        [...enter, ...before, "ls"],
        "/",
      ]);
    }
  });
});

Deno.test("podman reads the variables of a program inside a container from a private file, from the next restart on", async () => {
  await PluginHost.with({}, async (host) => {
    const { disk } = host.machine;
    const podman = ["podman", "exec", "--env=INVOCATION_ID"];
    const there = inside({ environment: { PASSWORD: "first" } }, { enter: [...podman, "db"] });
    const path = `${host.facts.paths.units}/${unit}`;
    const file = path.replace(/service$/, "podman.env");
    const execOf = async () => {
      const { items } = await host.call("process", "interact", [there], {
        argv: ["ls"],
        check: true,
      });
      return items[0].command!.argv;
    };
    await host.apply("process", "reconcile", [there]);
    const text = disk.texts()[path];
    assert.doesNotMatch(text, /first/);
    assert.deepEqual([disk.texts()[file], disk.stat(file)?.mode], ["PASSWORD=first\n", 0o600]);
    assert.deepEqual(await execOf(), [...podman, `--env-file=${file}`, "db", "ls"]);

    // An earlier version wrote the values into the unit. An upgrade does not restart that unit.
    const earlier = text.replace(`--env-file=${file} db`, "db env PASSWORD=first");
    assert.match(earlier, /first/);
    for (const each of [path, file]) disk.remove(each);
    disk.writeNew(path, new TextEncoder().encode(earlier), 0o644);
    host.ledger.get("backup-0")!.delete(`file:${file}`);
    await host.processes.run({ argv: ["systemctl", "daemon-reload"], timeoutMs: 1_000 });
    assert.deepEqual((await host.apply("process", "reconcile", [there])).steps, []);
    assert.deepEqual(await execOf(), [...podman, "db", "env", "PASSWORD=first", "ls"]);
    await host.apply("process", "reconcile", [{ ...there, revision: 2 }]);
    assert.doesNotMatch(disk.texts()[path], /first/);
  });
});

Deno.test("a program inside another instance never falls back to the host, and host-only settings are rejected", async () => {
  await PluginHost.with({}, async (host) => {
    const unknown = inside({}, {});
    const { items } = await host.call("process", "place", [unknown]);
    assert.equal(items[0].needsCommands, undefined);
    const wrong: [verb: "reconcile" | "interact" | "place", item: Item, why: RegExp][] = [
      ["reconcile", unknown, /db-0, whose plugin provides no command to enter it/],
      ["interact", unknown, /db-0, whose plugin provides no command to enter it/],
      ["place", inside({ exclusive: true }), /db-0, so make that node exclusive instead/],
      ["place", inside({ user: "web" }), /inside db-0, so set "user" on that node instead/],
      ["place", inside({ mesh: true }), /inside db-0, so set "mesh" on that node instead/],
      [
        "place",
        inside({ memory_limit: "9 B" }),
        /db-0, so set "memory_limit" on that node instead/,
      ],
      [
        "place",
        inside({ secret_values: { A: "b" } }),
        /db-0, so set "secret_values" on that node instead/,
      ],
    ];
    for (const [verb, item, why] of wrong) {
      const answer = host.call("process", verb, [item], { argv: ["ls"] });
      await assert.rejects(answer, (error: ProblemError) => why.test(error.problem.why!));
    }
  });
});

Deno.test("processes that a unit starts in a container share its log and control group, and stop with the unit", async () => {
  const container = item({
    id: "db-0",
    types: ["org.khutulun:1.0::Container"],
    properties: { image: "x" },
  });
  for (const systemd of ["system", "user"] as const) {
    await withPodman({ systemd }, async (host) => {
      const { attributes } = (await host.call("podman", "place", [container])).items[0];
      const { enter, leave } = attributes as { enter: string[]; leave: string[] };
      const isUsers = systemd === "user";
      const bus = "DBUS_SESSION_BUS_ADDRESS=unix:path=/dev/null";
      assert.deepEqual(enter, [
        ...isUsers ? ["env", bus] : [],
        ...["podman", "exec", "--interactive", "--env=INVOCATION_ID", "khutulun.shop.db-0"],
      ]);
      await host.apply("process", "reconcile", [inside({}, { enter, leave })]);
      const text = host.machine.disk.texts()[`${host.facts.paths.units}/${unit}`];
      assert.deepEqual(splitCommand(text.match(/^ExecStopPost=-(.*)$/m)![1]), leave);
      const shell = leave.slice(leave.indexOf("/bin/sh"));
      assert.deepEqual(
        leave.slice(0, -shell.length),
        isUsers ? ["env", bus, "podman", "unshare"] : [],
      );
      await assertKillsOwnInvocation(shell);
    });
  }
});

/**
 * Starts two programs that ignore SIGTERM, and asserts that the command kills only the program with its own invocation
 * id.
 */
async function assertKillsOwnInvocation([command, ...args]: readonly string[]): Promise<void> {
  const [own, other] = [crypto.randomUUID(), crypto.randomUUID()].map((id) => {
    const env = { INVOCATION_ID: id, container: "podman" };
    const script = "trap '' TERM; echo; while :; do sleep 0.1; done";
    const command = new Deno.Command("sh", { args: ["-c", script], env, stdout: "piped" });
    return { id, process: command.spawn() };
  });
  for (const { process } of [own, other]) await process.stdout.getReader().read();
  const env = { INVOCATION_ID: own.id, SERVICE_RESULT: "timeout" };
  const { success } = await new Deno.Command(command, { args, env }).output();
  assert(success);
  assert.equal((await own.process.status).signal, "SIGKILL");
  other.process.kill("SIGKILL");
  await other.process.status;
}
