import { must, run } from "../../../tests/lab/command.ts";
import { isFile } from "./executable.ts";

/**
 * Starts an SSH server with a temporary key, copies `$1` into `$2`, and prints the nanoseconds that the copy took. Like a
 * round of a move, the copy keeps hard links, ACLs, extended attributes and holes, and ends with a sync.
 */
const script = `set -e
ip link set lo up; mount -t tmpfs tmpfs /run; mkdir /run/sshd; cd "$2"
ssh-keygen -q -t ed25519 -N '' -f key
/usr/sbin/sshd -f /dev/null -h "$2/key" -o "AuthorizedKeysFile=$2/key.pub" -o StrictModes=no
ssh='ssh -F /dev/null -i key -o ConnectionAttempts=5 -o StrictHostKeyChecking=accept-new -o UserKnownHostsFile=known'
$ssh 127.0.0.1 true
start=$(date +%s%N)
rsync -aHAXS --rsh="$ssh" "127.0.0.1:$1/" copy; sync -f copy
echo $(($(date +%s%N) - start))`;

export async function whyNoRsync(): Promise<string | undefined> {
  if (Deno.uid() !== 0) return "the SSH server's namespaces need root";
  const isInstalled = isFile("/usr/sbin/sshd") && (await run(["which", "rsync"])).exit === 0;
  return isInstalled ? undefined : "it needs: apt-get install openssh-server rsync";
}

/** Returns the milliseconds that rsync takes over SSH on loopback. The server ends with its private namespaces. */
export async function timeRsync(from: string, scratch: string): Promise<number> {
  await Deno.mkdir(scratch);
  try {
    const unshare = ["unshare", "--mount", "--net", "--pid", "--kill-child"];
    const argv = [...unshare, "sh", "-c", script, "sh", from, scratch];
    return Number(await must(argv, { timeoutMs: 600_000 })) / 1e6;
  } finally {
    await Deno.remove(scratch, { recursive: true });
  }
}
