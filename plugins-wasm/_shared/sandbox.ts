/** The hardening directives of a sandboxed program (systemd.exec(5)), for its unit and for the commands that run beside it. */
import { Json } from "../../plugin-pdk/assemblyscript/mod";
import { bindPath, temporaryPath } from "./unit_syntax";

/** These need only seccomp, so they also work in a user's manager. */
const basicDirectives = [
  "NoNewPrivileges=yes",
  "RestrictSUIDSGID=yes",
  "RestrictRealtime=yes",
  "LockPersonality=yes",
];

/** `MemoryDenyWriteExecute=` is left out, because it breaks every JIT compiler. */
const isolatingDirectives = [
  "ProtectSystem=strict",
  // "strict" leaves /run writable, and with it the shared /run/lock.
  "ReadOnlyPaths=/run",
  // Unlike "yes", "tmpfs" allows a directory below /home to be mounted.
  "ProtectHome=tmpfs",
  "PrivateTmp=yes",
  "PrivateDevices=yes",
  "ProtectProc=invisible",
  "ProtectKernelTunables=yes",
  "ProtectKernelModules=yes",
  "ProtectKernelLogs=yes",
  "ProtectControlGroups=yes",
  "ProtectClock=yes",
  "ProtectHostname=yes",
  "RestrictNamespaces=yes",
  "RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6 AF_NETLINK",
  "SystemCallArchitectures=native",
  "SystemCallFilter=@system-service",
  "SystemCallErrorNumber=EPERM",
];

/** The prefixes of the settings that restrict or extend a program's access, as opposed to controlling its life cycle. */
const accessPrefixes = (
  "Protect Private Restrict SystemCall Capability Ambient Supplementary NoNew Lock MemoryDeny ProcSubset " +
  "ReadWrite ReadOnly Inaccessible NoExec ExecPaths BindPaths BindReadOnly TemporaryFileSystem Root " +
  "Device IPAddress SocketBind NetworkNamespace UMask Limit StateDirectory CacheDirectory LogsDirectory"
).split(" ");

/**
 * Returns the directives, without those that `settings` replaces.
 *
 * @param sandbox `{isolates, hidden, writable: [path], readable: [path]}`, or an empty object for no sandbox.
 */
export function sandboxLines(
  id: string,
  sandbox: Json,
  settings: Json,
  bindsLowPorts: bool,
): string[] {
  if (!sandbox.has("isolates")) return [];
  const isolates = sandbox.booleanOr("isolates", false);
  let all = basicDirectives;
  if (isolates) {
    const ambient = settings.textOr("AmbientCapabilities", "");
    const capabilities = `${bindsLowPorts ? "CAP_NET_BIND_SERVICE" : ""} ${ambient}`.trim();
    all = all.concat(isolatingDirectives).concat([
      `CapabilityBoundingSet=${capabilities}`,
      `TemporaryFileSystem=${temporaryPath(id, sandbox.at("hidden").asText(), "ro")}`,
    ]);
  }
  const lines: string[] = [];
  for (let i = 0; i < all.length; i++) {
    if (!settings.has(all[i].substring(0, all[i].indexOf("=")))) lines.push(all[i]);
  }
  if (!isolates) return lines;
  const writable = sandbox.textsOr("writable", []);
  for (let i = 0; i < writable.length; i++) lines.push(`BindPaths=${bindPath(id, writable[i])}`);
  const readable = sandbox.textsOr("readable", []);
  for (let i = 0; i < readable.length; i++) {
    // The path may not exist on this host.
    lines.push(`BindReadOnlyPaths=${bindPath(id, readable[i], true)}`);
  }
  return lines;
}

/**
 * The first systemd version that loses the quotes and control characters of a bind mount's path, while it passes the unit to its
 * executor (`execute-serialize.c`).
 */
export const fragilePathsFrom: i32 = 255;

/** Returns a path of the sandbox that has such a character, or an empty string if there is none. */
export function fragilePath(sandbox: Json): string {
  if (!sandbox.booleanOr("isolates", false)) return "";
  const paths = sandbox.textsOr("writable", []).concat(sandbox.textsOr("readable", []));
  for (let i = 0; i < paths.length; i++) {
    for (let n = 0; n < paths[i].length; n++) {
      const code = paths[i].charCodeAt(n);
      if (code < 0x20 || code == 0x22 || code == 0x27 || code == 0x7f) return paths[i];
    }
  }
  return "";
}

/** Returns the settings that also apply to a command beside the program. */
export function accessSettings(settings: Json): string[] {
  const lines: string[] = [];
  const keys = settings.keys();
  for (let i = 0; i < keys.length; i++) {
    for (let n = 0; n < accessPrefixes.length; n++) {
      if (!keys[i].startsWith(accessPrefixes[n])) continue;
      lines.push(`${keys[i]}=${settings.at(keys[i]).asText()}`);
      break;
    }
  }
  return lines;
}
