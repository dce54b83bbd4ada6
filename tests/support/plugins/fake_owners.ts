import type { FakeCommand, FakeMachine, MemoryDisk } from "../../../core/sim/mod.ts";

/** Models the scripts that change owners. Returns `undefined` for any other script. */
export function ownerScript(
  [, , script = "", name = "", path, mode = ""]: readonly string[],
  { disk }: FakeMachine,
): ReturnType<FakeCommand> | undefined {
  if (script.startsWith("install -d -o 0")) {
    disk.makeDirectory(path, 0o755, true);
    disk.change(path, { uid: 0, gid: Number(name), mode: 0o710 });
    return {};
  }
  if (!script.includes("chown") || name === "build") return undefined;
  changeOwner(disk, name, path);
  if (/^[0-7]+$/.test(mode)) disk.change(path, { mode: parseInt(mode, 8) });
  return {};
}

export function changeOwner(disk: MemoryDisk, owner: string, path: string): void {
  const [uid, gid = uid] = owner.split(":").filter(Boolean)
    .map((each) => /^no(body|group)$/.test(each) ? 65534 : Number(/\d+/.exec(each)?.[0] ?? 0));
  disk.change(path, { uid, gid });
}
