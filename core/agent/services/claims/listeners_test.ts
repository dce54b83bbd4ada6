import assert from "node:assert/strict";
import { FileError } from "../../../ports/mod.ts";
import { Listeners, parseListeners, parseSockets } from "./listeners.ts";

Deno.test("parseListeners() parses the output of ss", () => {
  const text = [
    `udp   UNCONN 0 0      127.0.0.53%lo:53   0.0.0.0:* users:(("resolved",pid=7,fd=12)) uid:101 ino:11 sk:1 cgroup:/ <->`,
    `tcp   LISTEN 0 128          0.0.0.0:8080 0.0.0.0:* users:(("nginx",pid=812,fd=6),("nginx",pid=813,fd=6)) ino:12 sk:2 cgroup:/system.slice/nginx.service <->`,
    `LISTEN 0 128 0.0.0.0:22 0.0.0.0:*`,
    "",
  ].join("\n");
  assert.deepEqual(parseListeners(text), [
    { key: "udp/53", holder: "resolved (pid 7)", inode: "11", pid: "7" },
    {
      key: "tcp/8080",
      holder: "nginx (pid 812)",
      unit: "nginx.service",
      inode: "12",
      pid: "812",
    },
    { key: "tcp/22", holder: "a process of another user" },
  ]);
});

const head =
  "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode";

function socketLine(address: string, state: string, inode: string): string {
  return `   0: ${address} 00000000:0000 ${state} 00000000:00000000 00:00000000 00000000     0        0 ${inode} 1 0`;
}

Deno.test("parseSockets() parses listening IPv4 and IPv6 sockets from /proc/net", () => {
  const text = [
    head,
    socketLine("0100007F:1F90", "0A", "12"),
    socketLine("0100007F:1F90", "01", "13"),
    socketLine("00000000000000000000000000000000:0016", "0A", "14"),
    "",
  ].join("\n");
  assert.deepEqual(parseSockets(text, { protocol: "tcp", listening: "0A" }), [
    { key: "tcp/8080", inode: "12" },
    { key: "tcp/22", inode: "14" },
  ]);
});

/** A fake host with configurable `/proc/net` tables and `ss` output. It counts the calls of `ss`. */
class Host {
  sockets: readonly string[] | undefined = [];
  output = "";
  calls = 0;
  readonly listeners = new Listeners(
    {
      readText: (path) =>
        this.sockets !== undefined && path === "/proc/net/tcp"
          ? Promise.resolve([head, ...this.sockets].join("\n"))
          : Promise.reject(new FileError("ENOENT", "readText", path)),
    },
    {
      run: () => {
        this.calls++;
        return Promise.resolve({ exit: 0, stdout: this.output, stderr: "", truncated: false });
      },
    },
  );
}

const nginx = `tcp LISTEN 0 128 0.0.0.0:8080 0.0.0.0:* users:(("nginx",pid=812,fd=6)) ino:12 sk:2`;
const sshd = `tcp LISTEN 0 128 0.0.0.0:22 0.0.0.0:* ino:14 sk:2`;

Deno.test("find() runs ss only once while the sockets are unchanged", async () => {
  const host = new Host();
  host.sockets = [socketLine("00000000:1F90", "0A", "12"), socketLine("00000000:0016", "0A", "14")];
  host.output = `${nginx}\n${sshd}`;
  const expected = [
    { key: "tcp/8080", holder: "nginx (pid 812)" },
    { key: "tcp/22", holder: "a process of another user" },
  ];
  assert.deepEqual(await host.listeners.find(new Set()), expected);
  assert.deepEqual(await host.listeners.find(new Set()), expected);
  assert.equal(host.calls, 1);
  host.sockets = [host.sockets[0]];
  assert.deepEqual(await host.listeners.find(new Set()), [expected[0]]);
  assert.equal(host.calls, 1, "a closed socket needs no call");
});

Deno.test("find() runs ss again for a new socket, even on the same port", async () => {
  const host = new Host();
  host.sockets = [socketLine("00000000:1F90", "0A", "12")];
  host.output = nginx;
  await host.listeners.find(new Set());
  host.sockets = [socketLine("00000000:1F90", "0A", "99")];
  host.output = nginx.replace("nginx", "caddy").replace("ino:12", "ino:99");
  assert.deepEqual(await host.listeners.find(new Set()), [
    { key: "tcp/8080", holder: "caddy (pid 812)" },
  ]);
  assert.equal(host.calls, 2);
});

Deno.test("find() runs ss again for a socket that opened while ss was running", async () => {
  const host = new Host();
  host.sockets = [socketLine("00000000:0016", "0A", "14")];
  host.output = `${sshd}\ntcp LISTEN 0 128 0.0.0.0:8080 0.0.0.0:* ino:12 sk:2`;
  await host.listeners.find(new Set());
  host.sockets = [...host.sockets, socketLine("00000000:1F90", "0A", "12")];
  host.output = `${sshd}\n${nginx}`;
  assert.deepEqual(await host.listeners.find(new Set(["tcp/22"])), [
    { key: "tcp/8080", holder: "nginx (pid 812)" },
  ]);
});

Deno.test("find() does not run ss for excluded sockets", async () => {
  const host = new Host();
  host.sockets = [socketLine("00000000:1F90", "0A", "12")];
  host.output = nginx;
  assert.deepEqual(await host.listeners.find(new Set(["tcp/8080"])), []);
  assert.equal(host.calls, 0);
});

Deno.test("find() runs ss on every call if the host has no /proc/net tables", async () => {
  const host = new Host();
  host.sockets = undefined;
  host.output = nginx;
  const found = [{ key: "tcp/8080", holder: "nginx (pid 812)" }];
  assert.deepEqual(await host.listeners.find(new Set()), found);
  assert.deepEqual(await host.listeners.find(new Set()), found);
  assert.equal(host.calls, 2);
});
