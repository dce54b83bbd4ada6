/** Models of the programs that handle files, archives and backups. */
import { packTar } from "modern-tar";
import {
  FakeBorg,
  type FakeCommand,
  type FakeMachine,
  type MemoryDisk,
} from "../../../core/sim/mod.ts";
import { backupFolder } from "../cases/values.ts";
import { namesIn, optionValues, readText, readTree, writeText, writeTree } from "./disk.ts";

const tarHeaderBytes = 512;

/** Returns a tar archive with the one file `text`. All its bytes are ASCII. */
export async function archiveOf(body: string): Promise<string> {
  const header = { name: "text", size: body.length, mtime: new Date(0) };
  return new TextDecoder().decode(await packTar([{ header, body }]));
}

const pathsOf = (argv: readonly string[]): string[] =>
  argv.slice(1).filter((word) => word.startsWith("/"));

/** `nas` is the disk that all hosts have at the backup folder. */
export function fileCommands(nas: MemoryDisk): Record<string, FakeCommand> {
  const diskOf = (path: string, { disk }: FakeMachine): MemoryDisk =>
    path.startsWith(backupFolder) ? nas : disk;
  return {
    ls: (argv, machine) => {
      const path = argv.at(-1)!.replace(/\/$/, "");
      return { stdout: diskOf(path, machine).list(path).join("\n") };
    },
    test: (argv, machine) => ({ exit: diskOf(argv[2], machine).find(argv[2]) ? 0 : 1 }),
    mkdir: (argv, machine) => {
      const mode = argv.includes("-m") ? parseInt(argv[argv.indexOf("-m") + 1], 8) : 0o755;
      for (const path of pathsOf(argv)) diskOf(path, machine).makeDirectory(path, mode, true);
      return {};
    },
    rm: (argv, machine) => {
      for (const path of pathsOf(argv)) diskOf(path, machine).removeAll(path);
      return {};
    },
    mv: (argv, machine) => {
      const [from, to] = pathsOf(argv);
      diskOf(from, machine).rename(from, to);
      return {};
    },
    dd: (argv, _, { stdin }) => {
      writeText(nas, optionValues(argv, "of")[0], String(stdin));
      return {};
    },
    grep: (argv) => {
      const files = Object.entries(nas.texts(argv.at(-1))).filter(([path]) =>
        path.endsWith(".cluster")
      );
      return {
        exit: files.length > 0 ? 0 : 1,
        stdout: files.map((each) => each.join(":")).join(""),
      };
    },
    tar: (argv, machine, { cwd = "/" }) => {
      const [file] = optionValues(argv, "--file");
      if (file === undefined) {
        const [text] = readText(machine.disk, argv[3])!.slice(tarHeaderBytes).split("\0");
        writeText(machine.disk, `${argv[5]}/text`, text);
      } else if (argv[1] === "--create") {
        writeText(nas, file, JSON.stringify(readTree(machine.disk, cwd)));
      } else writeTree(machine.disk, cwd, JSON.parse(readText(nas, file)!));
      return {};
    },
    "systemd-run": pausedCopy,
    find: ([, path, ...tests], { disk }) => ({
      stdout: tests.includes("-empty") && namesIn(disk, path).length > 0 ? `${path}\n` : "",
    }),
    realpath: (argv) => ({ stdout: `${argv.at(-1)}\n` }),
    du: (argv) => ({ stdout: pathsOf(argv).map((path) => `4096\t${path}\n`).join("") }),
    df: () => ({ stdout: `Avail\n${2 ** 40}\n` }),
    findmnt: () => ({ exit: 1 }),
  };
}

/** The transient unit of a backup copies each directory to a numbered folder. Other transient units have no effect. */
const pausedCopy: FakeCommand = (argv, { disk }) => {
  if (!argv.some((word) => word.startsWith("--unit=khutulun-pause."))) return {};
  const [folder] = optionValues(argv, "--working-directory");
  const [input] = optionValues(argv, "--property=StandardInputData");
  const [, line] = /pause\.sh (.*) < /.exec(atob(input))!;
  line.split(" ").forEach((word, at) =>
    writeTree(disk, `${folder}/${at}`, readTree(disk, word.replaceAll("'", "")))
  );
  writeText(disk, `${folder}/complete`, "");
  return {};
};

/** Returns a borg whose archives have the files of their folders. */
export function borgCommand(clock: FakeMachine["clock"]): FakeCommand {
  const borg = new FakeBorg(clock, 500);
  const trees = new Map<string, Record<string, string>>();
  return (argv, machine, command) => {
    const archive = argv.find((word) => word.startsWith("::"))!;
    if (argv[1] === "create") trees.set(archive, readTree(machine.disk, command.cwd!));
    if (argv[1] === "extract") writeTree(machine.disk, command.cwd!, trees.get(archive)!);
    return borg.command(argv, machine, command);
  };
}
