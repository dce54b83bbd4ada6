/** Models of the commands that maintain an overlay network. */
import type { FakeCommand, MemoryDisk } from "../../../core/sim/mod.ts";

/** Returns a fake `bridge` command that manages the VXLAN device's peer list. */
export function fakeBridge(hosts: Set<string>): FakeCommand {
  return (argv) => {
    const host = argv.at(-1)!;
    if (argv[2] === "show") {
      const lines = [...hosts].map((each) => `00:00:00:00:00:00 dst ${each} self permanent\n`);
      return hosts.size === 0 ? { exit: 1 } : { stdout: lines.join("") };
    }
    if (argv[2] === "append") hosts.add(host);
    return { exit: argv[2] === "append" || hosts.delete(host) ? 0 : 255 };
  };
}

/** A fake `sh` for the scripts that change DNS names. The script for remote names is `sh -ec SCRIPT PATH LINE…`. */
export const fakeNamesScript: FakeCommand = ([, , , path, ...lines], { disk }) => {
  if (path === "publish" || path === "withhold") editLocalNames(disk, path === "withhold", lines);
  else if (path === "forget") {
    const file = `${lines[0]}/containers/networks/aardvark-dns/${lines[1]}`;
    for (const each of [file, `${file}%int`]) disk.removeAll(each);
  } else if (path !== "release") replaceFile(disk, path, `${lines.join("\n")}\n`);
  return {};
};

/** Models `publish|withhold RUNTIME NETWORK CONTAINER,NAME,…...` of `plugins-wasm/podman/local_names.ts`. */
function editLocalNames(
  disk: MemoryDisk,
  isWithheld: boolean,
  [runtime, network, ...entries]: readonly string[],
): void {
  const given = new Map(
    entries.map((each) => each.split(",")).map(([id, ...names]) => [id, names]),
  );
  for (const container of given.keys()) {
    const path = `${runtime}/${network}.withheld/${container}`;
    if (isWithheld) replaceFile(disk, path, "KHUTULUN_ALIAS_SUFFIX=.withheld\n");
    else if (path in disk.texts()) disk.remove(path);
  }
  const file = `${runtime}/containers/networks/aardvark-dns/${network}`;
  const path = [file, `${file}%int`].find((each) => each in disk.texts());
  if (path === undefined) return;
  const lines = disk.texts()[path].split("\n").map((line) => {
    const fields = line.split(" ");
    const current = fields[3]?.split(",") ?? [];
    const names = given.get(current[0]);
    if (names === undefined) return line;
    const edited = isWithheld
      ? current.map((each) => names.includes(each) ? `${each}.withheld` : each)
      : [...new Set([...current.map((each) => each.replace(/\.withheld$/, "")), ...names])];
    return fields.with(3, edited.join(",")).join(" ");
  });
  replaceFile(disk, path, lines.join("\n"));
}

function replaceFile(disk: MemoryDisk, path: string, text: string): void {
  disk.makeDirectory(path.slice(0, path.lastIndexOf("/")), 0o700, true);
  if (path in disk.texts()) disk.remove(path);
  disk.writeNew(path, new TextEncoder().encode(text), 0o600);
}
