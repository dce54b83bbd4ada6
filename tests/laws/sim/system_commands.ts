/** Models of the programs that manage packages, accounts, owners and packet filter rules. */
import type { FakeCommand, MemoryDisk } from "../../../core/sim/mod.ts";
import { changeOwner } from "../../support/plugins/fake_owners.ts";
import { optionValues, readText, writeText } from "./disk.ts";
import type { HostPrograms } from "./programs.ts";

const installMs = 1_500;
const versionFile = (name: string): string => `/usr/share/${name}/version`;
const automaticFile = (name: string): string => `/var/lib/apt/automatic/${name}`;

/** A package file is its control text. Like apt, the model refuses a downgrade unless an option allows it. */
export const aptInstall: FakeCommand = (argv, { disk }) => {
  const packages = argv.filter((word) => word.endsWith(".deb")).map((path) =>
    controlOf(disk, path)
  );
  const isDowngrade = packages.some(({ name, version }) =>
    `${version}\n` < (readText(disk, versionFile(name)) ?? "")
  );
  if (isDowngrade && !argv.includes("--allow-downgrades")) {
    return {
      exit: 100,
      stderr: "E: Packages were downgraded and -y was used without --allow-downgrades.\n",
    };
  }
  const end = (): void =>
    packages.forEach(({ name, version }) => writeText(disk, versionFile(name), `${version}\n`));
  return { lasts: { forMs: installMs, end } };
};

function controlOf(
  disk: MemoryDisk,
  path: string,
): { readonly name: string; readonly version: string } {
  const [, name, version] = /^Package: (.*)\nVersion: (.*)$/m.exec(readText(disk, path)!)!;
  return { name, version };
}

const succeed: FakeCommand = () => ({});

export const packageCommands: Readonly<Record<string, FakeCommand>> = {
  "dpkg-query": (argv, { disk }) => {
    const names = argv.slice(4);
    const lines = names.flatMap((name) => {
      const version = readText(disk, versionFile(name));
      return version === undefined ? [] : [`${name}\tinstalled\t${version}`];
    });
    return { exit: lines.length === names.length ? 0 : 1, stdout: lines.join("") };
  },
  "apt-get": succeed,
  "apt-mark": ([, verb, ...words], { disk }) => {
    const names = words.filter((word) => !word.startsWith("-"));
    for (const name of names) {
      if (verb === "auto") writeText(disk, automaticFile(name), "");
      if (verb === "manual") disk.removeAll(automaticFile(name));
    }
    const shown = verb === "showauto" ? names.filter((name) => disk.find(automaticFile(name))) : [];
    return { stdout: shown.map((name) => `${name}\n`).join("") };
  },
  unshare: aptInstall,
};

export const accountCommands: Readonly<Record<string, FakeCommand>> = {
  getent: ([, , key], { disk }) => {
    const line = (readText(disk, "/etc/passwd") ?? "").split("\n").find((each) =>
      each.split(":").slice(0, 3).includes(key)
    );
    return line ? { stdout: `${line}\n` } : { exit: 2 };
  },
  useradd: (argv, { disk }) => {
    const [[id], [comment]] = ["--uid", "--comment"].map((name) => optionValues(argv, name));
    writeText(
      disk,
      "/etc/passwd",
      `${readText(disk, "/etc/passwd")}${argv.at(-1)}:x:${id}:${id}:${comment}:/:/bin/false\n`,
    );
    return {};
  },
  userdel: ([, name], { disk }) => {
    writeText(
      disk,
      "/etc/passwd",
      readText(disk, "/etc/passwd")!.replace(new RegExp(`^${name}:.*\n`, "m"), ""),
    );
    return {};
  },
  groupadd: succeed,
  groupdel: succeed,
  chown: (argv, { disk }) => {
    changeOwner(disk, argv.at(-3)!, argv.at(-1)!);
    return {};
  },
  chmod: ([, mode, ...words], { disk }) => {
    const path = words.at(-1)!;
    const old = disk.stat(path)?.mode ?? 0;
    const symbolic: Readonly<Record<string, number>> = {
      "o=": old & ~0o7,
      "o-rx": old & ~0o5,
      "o+rx": old | 0o5,
    };
    disk.change(path, { mode: symbolic[mode] ?? parseInt(mode, 8) });
    return {};
  },
  stat: (argv, { disk }) => {
    const paths = argv.slice(1).filter((word) => word.startsWith("/"));
    if (argv.includes("--format=%d")) return { stdout: paths.map((_, at) => `${at}\n`).join("") };
    const lines = paths.flatMap((path) => {
      const info = disk.stat(path);
      if (!info) return [];
      const bits = ((info.kind === "directory" ? 0x4000 : 0x8000) | info.mode).toString(16);
      return [
        `${bits} ${info.uid}:${info.gid} ${nameOf(info.uid, "nobody")}:${
          nameOf(info.gid, "nogroup")
        } ${path}\n`,
      ];
    });
    return { stdout: lines.join(""), exit: lines.length === paths.length ? 0 : 1 };
  },
};

export const passwdText =
  "root:x:0:0::/root:/bin/sh\nnobody:x:65534:65534::/:/bin/false\nnogroup:x:65534:65534::/:/bin/false\n";

function nameOf(id: number, nobody: string): string {
  return id === 0 ? "root" : id === 65534 ? nobody : `khutulun-${id}`;
}

export function nftCommand(programs: HostPrograms): FakeCommand {
  return (argv) => {
    const [, verb, what] = argv;
    const { tables } = programs;
    if (verb !== "list") programs.applyRules(argv.slice(1).join(" "));
    if (verb !== "list" || what === "chains") return {};
    if (what === "tables") {
      return { stdout: [...tables.keys()].map((name) => `table inet ${name}\n`).join("") };
    }
    const rules = tables.get(argv.at(-1)!);
    return rules === undefined
      ? { exit: 1, stderr: "Error: No such file or directory\n" }
      : { stdout: rules };
  };
}
