/** Models of the commands that maintain an overlay network. */
import type { FakeCommand } from "../../../core/sim/mod.ts";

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

/** A fake `sh` that runs the script which replaces the file of remote names: `sh -ec SCRIPT PATH LINE…`. */
export const fakeNamesScript: FakeCommand = ([, , , path, ...lines], { disk }) => {
  if (path === "release") return {};
  disk.makeDirectory(path.slice(0, path.lastIndexOf("/")), 0o700, true);
  if (path in disk.texts()) disk.remove(path);
  disk.writeNew(path, new TextEncoder().encode(`${lines.join("\n")}\n`), 0o600);
  return {};
};
