import assert from "node:assert/strict";
import type { Command, CommandResult } from "../../../ports/mod.ts";
import { findStrayCommand } from "./stray_commands.ts";

const files = [
  ...["/usr/bin/python3", "/home/alice/.local/bin/python3"],
  ...["/snap/bin/certbot", "/nix/bin/caddy"],
];

/** A host on which the shell's PATH has more folders than systemd searches. */
const processes = {
  which(name: string): Promise<string | undefined> {
    const path = ["/home/alice/.local/bin", "/usr/bin", "/snap/bin", "/nix/bin"];
    const candidates = name.includes("/") ? [name] : path.map((folder) => `${folder}/${name}`);
    return Promise.resolve(candidates.find((each) => files.includes(each)));
  },
  run({ argv }: Command): Promise<CommandResult> {
    assert.equal(argv[0], "systemd-path");
    const stdout = "/nix/bin:/usr/bin\n";
    return Promise.resolve({ exit: 0, stdout, stderr: "", truncated: false });
  },
};

Deno.test("findStrayCommand() reports unit commands that are in the agent's PATH but not in systemd's search path", async () => {
  const commands = ["python3", "certbot", "caddy", "nothing"];
  const found = await Promise.all(commands.map((each) => findStrayCommand(processes, each)));
  assert.deepEqual(found, [undefined, "/snap/bin/certbot", undefined, undefined]);
});
