/**
 * Creates sockets in other network namespaces. A socket stays in the namespace in which it was created, so the thread enters a
 * namespace for that one system call, and returns before any other code runs.
 */
import { assert } from "../../../base/mod.ts";
import type { PathProbe, Processes } from "../../../ports/mod.ts";
import { libc } from "../../libc.ts";
import { socketCalls } from "./socket_calls.ts";

type Sender = NonNullable<PathProbe["from"]>;

const networkNamespace = 0x40000000;
const readOnlyCloseOnExec = 0x80000;
const pidfdOpen = 434n;

/** The veth pair to the namespace `outside`. The kernel deletes the pair with the namespace, at the latest when the agent exits. */
const outside = { device: "khutulun-probe", gateway: "169.254.54.1", address: "169.254.54.2" };
const commandTimeoutMs = 10_000;

export class NetworkNamespaces {
  /** A descriptor for `setns`, or -1 if the namespace is unavailable. For a container it is a pidfd, which keeps no namespace alive. */
  readonly #handles = new Map<Sender, number>();
  readonly #used = new Set<Sender>();
  #home: number | undefined;

  constructor(private readonly processes: Pick<Processes, "run">) {}

  /** Finds or creates the senders' namespaces. */
  async prepare(senders: readonly Sender[]): Promise<void> {
    for (const each of senders) this.#used.add(each);
    const missing = new Set(senders.filter((each) => !this.#handles.has(each)));
    if (missing.size === 0 || !this.#canReturn()) return;
    const children = missing.values().some((each) => each !== "outside")
      ? firstChildren()
      : undefined;
    for (const sender of missing) {
      const child = sender === "outside" ? undefined : children?.get(sender);
      this.#handles.set(sender, child ? Number(libc().syscall(pidfdOpen, BigInt(child), 0n)) : -1);
    }
    if (missing.has("outside")) this.#handles.set("outside", await this.#createOutside());
  }

  /** Returns the socket, or -1. */
  socket(sender: Sender | undefined, family: number, type: number): number {
    const { setns, socket } = socketCalls();
    if (sender === undefined) return socket(family, type, 0);
    const handle = this.#handles.get(sender) ?? -1;
    if (handle < 0 || setns(handle, networkNamespace) !== 0) return -1;
    const created = socket(family, type, 0);
    this.#returnHome();
    return created;
  }

  /** An unavailable namespace is released too, so that the next probe tries again. */
  releaseUnused(): void {
    for (const [sender, handle] of this.#handles) {
      if (handle >= 0 && this.#used.has(sender)) continue;
      if (handle >= 0) libc().close(handle);
      this.#handles.delete(sender);
    }
    this.#used.clear();
  }

  /** In a user namespace, a process may be allowed to leave its network namespace, but not to return. */
  #canReturn(): boolean {
    this.#home ??= openCurrentNamespace();
    return socketCalls().setns(this.#home, networkNamespace) === 0;
  }

  #returnHome(): void {
    const hasReturned = socketCalls().setns(this.#home!, networkNamespace) === 0;
    assert(hasReturned, "the thread returns to the host's network namespace");
  }

  async #createOutside(): Promise<number> {
    if (socketCalls().unshare(networkNamespace) !== 0) return -1;
    const handle = openCurrentNamespace();
    this.#returnHome();
    const path = `/proc/${Deno.pid}/fd/${handle}`;
    const { address, device, gateway } = outside;
    const isCreated = await this.#runIp([], [
      `link add ${device} type veth peer name eth0 netns ${path}`,
      `address add ${gateway}/30 dev ${device} scope link`,
      `link set ${device} up`,
    ]) && await this.#runIp(["nsenter", `--net=${path}`], [
      `address add ${address}/30 dev eth0`,
      "link set eth0 up",
      `route add default via ${gateway}`,
    ]);
    if (!isCreated) libc().close(handle);
    return isCreated ? handle : -1;
  }

  async #runIp(prefix: readonly string[], commands: readonly string[]): Promise<boolean> {
    const argv = [...prefix, "ip", "-batch", "-"];
    const stdin = `${commands.join("\n")}\n`;
    return (await this.processes.run({ argv, stdin, timeoutMs: commandTimeoutMs })).exit === 0;
  }
}

function openCurrentNamespace(): number {
  return libc().open(new TextEncoder().encode("/proc/thread-self/ns/net\0"), readOnlyCloseOnExec);
}

/** Returns the oldest child of each process. Many kernels lack the files `/proc/PID/task/TID/children`. */
function firstChildren(): Map<number, number> {
  const found = new Map<number, { readonly pid: number; readonly started: number }>();
  for (const { name } of Deno.readDirSync("/proc")) {
    const fields = /^\d+$/.test(name) ? readStat(name) : undefined;
    if (fields === undefined) continue;
    const [parent, started] = [Number(fields[1]), Number(fields[19])];
    if (started < (found.get(parent)?.started ?? Infinity)) {
      found.set(parent, { pid: Number(name), started });
    }
  }
  return new Map(found.entries().map(([parent, { pid }]) => [parent, pid]));
}

/** Returns the fields of `/proc/PID/stat` after the command's name, or `undefined` if the process has exited. */
function readStat(pid: string): string[] | undefined {
  try {
    const text = Deno.readTextFileSync(`/proc/${pid}/stat`);
    return text.slice(text.lastIndexOf(")") + 2).split(" ");
  } catch {
    return undefined;
  }
}
