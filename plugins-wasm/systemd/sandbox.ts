/** The hardening directives of a sandboxed program (systemd.exec(5)), for its unit and for the commands that run beside it. */
import { Json } from "../../plugin-pdk/assemblyscript/mod";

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
 * @param percent The form of a literal "%": doubled in a unit file, where it starts a specifier.
 */
export function sandboxLines(
  sandbox: Json,
  settings: Json,
  bindsLowPorts: bool,
  percent: string,
): string[] {
  if (!sandbox.has("isolates")) return [];
  const isolates = sandbox.booleanOr("isolates", false);
  let all = basicDirectives;
  if (isolates) {
    const ambient = settings.textOr("AmbientCapabilities", "");
    const capabilities = `${bindsLowPorts ? "CAP_NET_BIND_SERVICE" : ""} ${ambient}`.trim();
    all = all.concat(isolatingDirectives).concat([
      `CapabilityBoundingSet=${capabilities}`,
      `TemporaryFileSystem=${quoted(`${sandbox.at("hidden").asText()}:ro`, percent)}`,
    ]);
  }
  const lines: string[] = [];
  for (let i = 0; i < all.length; i++) {
    if (!settings.has(all[i].substring(0, all[i].indexOf("=")))) lines.push(all[i]);
  }
  if (!isolates) return lines;
  const writable = sandbox.textsOr("writable", []);
  for (let i = 0; i < writable.length; i++) lines.push(`BindPaths=${quoted(writable[i], percent)}`);
  const readable = sandbox.textsOr("readable", []);
  for (let i = 0; i < readable.length; i++) {
    // The "-" prefix skips a path that does not exist on this host.
    lines.push(`BindReadOnlyPaths=${quoted(`-${readable[i]}`, percent)}`);
  }
  return lines;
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

/** Always quotes, because a colon would otherwise separate the source from the destination. */
function quoted(path: string, percent: string): string {
  const text = path.split("\\").join("\\\\").split('"').join('\\"').split("%").join(percent);
  return `"${text.split("\n").join(" ").split("\r").join(" ")}"`;
}
