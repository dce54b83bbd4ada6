import assert from "node:assert/strict";
import { nfsSetupLines } from "./nfs_setup.ts";

function fileLines(given: Parameters<typeof nfsSetupLines>[0]): string[] {
  return nfsSetupLines(given).filter((line) => line.startsWith("  ")).map((line) => line.trim());
}

Deno.test("nfsSetupLines() returns the lines for /etc/exports and /etc/fstab", () => {
  const hosts = { server: "10.0.0.1", client: "10.0.0.2" };
  assert.deepEqual(fileLines({ ...hosts, path: "/mnt/khutulun", mode: "system" }), [
    "/mnt/khutulun 10.0.0.2(rw,sync,no_subtree_check,no_root_squash)",
    "10.0.0.1:/mnt/khutulun /mnt/khutulun nfs hard,_netdev,bg 0 0",
  ]);
});

Deno.test("nfsSetupLines() escapes blanks, brackets an IPv6 server, and squashes root in user mode", () => {
  const hosts = { server: "fd00::1", client: "fd00::2" };
  assert.deepEqual(fileLines({ ...hosts, path: "/my state", mode: "user" }), [
    "/my\\040state fd00::2(rw,sync,no_subtree_check)",
    "[fd00::1]:/my\\040state /my\\040state nfs hard,_netdev,bg 0 0",
  ]);
});
