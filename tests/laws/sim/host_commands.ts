/** All commands of a simulated host. Programs that run other programs, such as `sh`, select a model by their arguments. */
import type { FakeCommand, MemoryDisk } from "../../../core/sim/mod.ts";
import { fakeBridge, fakeNamesScript } from "../../support/plugins/fake_overlay.ts";
import { ownerScript } from "../../support/plugins/fake_owners.ts";
import { readText } from "./disk.ts";
import { fileCommands } from "./file_commands.ts";
import type { FolderBuilder } from "./folder_builder.ts";
import { unitCommands } from "./launch.ts";
import type { HostPrograms } from "./programs.ts";
import { onceCommand, runCommand } from "./script_runner.ts";
import { accountCommands, aptInstall, nftCommand, packageCommands } from "./system_commands.ts";

const reloadMs = 20;

export interface CommandParts {
  readonly programs: HostPrograms;
  readonly nas: MemoryDisk;
  readonly borg: FakeCommand;
  readonly builder: FolderBuilder;
  /** Returns whether a port of a container answers. */
  answers(container: string, port: string): boolean;
}

/** A health check that runs `false` fails, whichever command wraps it. */
export function hostCommands(parts: CommandParts): Record<string, FakeCommand> {
  return Object.fromEntries(
    Object.entries(commandModels(parts)).map(([name, run]): [string, FakeCommand] => [
      name,
      (argv, ...rest) => runsFalse(argv) ? { exit: 1 } : run(argv, ...rest),
    ]),
  );
}

/** A sandbox gets its command in a variable. */
function runsFalse(argv: readonly string[]): boolean {
  return argv.at(-1) === "false" ||
    argv.some((word) => /^--setenv=KHUTULUN_COMMAND=.*\bfalse\W? <&3/s.test(word));
}

function commandModels(parts: CommandParts): Record<string, FakeCommand> {
  const { programs, nas, borg, builder } = parts;
  const shell = shellCommand(programs);
  const succeed: FakeCommand = () => ({});
  return {
    ...programs.podman.commands,
    ...fileCommands(nas),
    ...packageCommands,
    ...accountCommands,
    ...Object.fromEntries(
      [
        "witness",
        "true",
        "false",
        "ip",
        "newuidmap",
        "setpriv",
        "iptables",
        "setfacl",
        "systemd-tmpfiles",
      ].map((name) => [name, succeed]),
    ),
    borg,
    once: onceCommand(nas, programs),
    run: runCommand(nas),
    nft: nftCommand(programs),
    bridge: bridgeCommand(programs),
    podman: podmanCommand(parts),
    sh: (argv, ...rest) =>
      (/\/builds\.[^/]+\/run$/.test(argv[1]) ? builder.command : shell)(argv, ...rest),
    env: (argv, ...rest) => argv.includes("apt-get") ? aptInstall(argv, ...rest) : {},
    journalctl: (argv) => ({
      stdout: [...programs.errors].filter(([unit]) => argv.some((word) => word.includes(unit))).map(
        ([, why]) => `${why}\n`,
      ).join(""),
    }),
    systemctl: (argv, machine) => {
      const result = machine.systemd!.run(argv);
      if (argv[1] !== "reload" || result.exit !== 0) return result;
      // The agent recognises a finished reload by the time of the unit's last change.
      const end = (): void => {
        machine.systemd!.run(argv);
        argv.slice(2).forEach((unit) => programs.reload(unit));
      };
      return { lasts: { forMs: reloadMs, end } };
    },
  };
}

/** A VXLAN device exists while its unit is active, and has the peers that the unit has added, until a command changes them. */
function bridgeCommand({ machine }: HostPrograms): FakeCommand {
  const devices = new Map<string, { readonly unit: string; readonly peers: Set<string> }>();
  const deviceOf = (argv: readonly string[]): string => argv[argv.indexOf("dev") + 1];
  machine.onStart(({ unit }) => {
    const added = unitCommands(machine, unit, "ExecStartPost").filter(([name]) =>
      name === "bridge"
    );
    const device = unitCommands(machine, unit, "ExecStart").flat().find((word) =>
      word.startsWith("vxlan-")
    );
    const peers = new Set(added.map((argv) => argv.at(-1)!));
    if (device) devices.set(device, { unit: unit!, peers });
  });
  return (argv, ...rest) => {
    const device = devices.get(deviceOf(argv));
    if (!device || !machine.systemd!.active().includes(device.unit)) {
      return { exit: 1, stderr: `Cannot find device "${deviceOf(argv)}"\n` };
    }
    // `fakeBridge` treats a device without peers as missing.
    if (argv[2] === "show" && device.peers.size === 0) return {};
    return fakeBridge(device.peers)(argv, ...rest);
  };
}

function podmanCommand(parts: CommandParts): FakeCommand {
  const { programs } = parts;
  const { podman } = programs;
  return (argv, ...rest) => {
    if (argv[1] === "exec") {
      const [container, ...command] = argv.slice(2).filter((word) => !word.startsWith("-"));
      const isOk = programs.running(container) &&
        (command[0] !== "probe" || parts.answers(container, command[1]));
      return { exit: isOk ? 0 : 1 };
    }
    podman.networksInUse.clear();
    for (const { launch } of programs.all()) {
      for (const { name } of launch.namespace?.networks ?? []) podman.networksInUse.add(name);
    }
    return podman.run(argv, ...rest);
  };
}

function shellCommand(programs: HostPrograms): FakeCommand {
  const { podman } = programs;
  return (argv, machine, command) => {
    const { disk } = machine;
    const [, , script = "", name = "", ...words] = argv;
    if (script.includes("aardvark")) return fakeNamesScript(argv, machine, command);
    if (name === "isolate") programs.applyRules(`table inet ${words[1]} {}`);
    else if (name === "load" && script.startsWith("nft")) {
      programs.applyRules(`table inet ${words[0]} {}`);
    } else if (name === "unload") programs.tables.delete(words[0]);
    else if (!ownerScript(argv, machine) && !script.includes("iptables-restore")) {
      podman.build = () => {
        const context = words.at(-1)!;
        const read = (file: string): string | undefined =>
          readText(podman.shared!, `${context.replace(/^\/state/, "")}/${file}`) ??
            readText(disk, `${context}/${file}`);
        return `${/^FROM (.*)$/m.exec(read("Containerfile")!)![1]}+${read("built")}`;
      };
      return podman.commands.sh(argv, machine, command);
    }
    return {};
  };
}
