/** The capabilities and the options of `podman run` that affect only a container itself, if it has a user namespace. */
import type { Value } from "../../../clout/mod.ts";
import type { ConfinementGrants } from "../../../store/mod.ts";

/** `NET_RAW` and `NET_ADMIN` are missing, because forged packets could pass the firewalls of other services. */
export const safeCapabilities: readonly string[] = (
  "AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID IPC_LOCK KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID SYS_CHROOT SYS_NICE SYS_PTRACE"
).split(" ");

const switches = ["--init", "--interactive", "--read-only", "--tty"];
const size = /^\d+[bkmg]?$/;
const name = /^\w[\w.-]*$/;

const allowedValues: ReadonlyMap<string, RegExp> = new Map(Object.entries({
  "--add-host": /^\w[\w.-]*:[\w.:-]+$/,
  "--cpu-period": size,
  "--cpu-quota": size,
  "--cpu-shares": size,
  "--dns": /^[\da-f.:]+$/,
  "--dns-option": /^\w[\w:-]*$/,
  "--dns-search": /^[\w.-]+$/,
  // The value keep-groups would keep the groups of the host's root.
  "--group-add": /^(?!keep-groups$)\w[\w.-]*$/,
  "--hostname": name,
  "--memory": size,
  "--memory-swap": size,
  "--network": /^none$/,
  "--pids-limit": /^(-1|\d+)$/,
  "--platform": /^linux(\/\w+){1,2}$/,
  "--security-opt": /^no-new-privileges([:=]true)?$/,
  "--shm-size": size,
  "--stop-signal": /^[\w+-]+$/,
  "--sysctl":
    /^net\.(core\.somaxconn|ipv4\.(ip_unprivileged_port_start|tcp_(syncookies|fin_timeout|keepalive_\w+)))=\d+$/,
  "--tmpfs":
    /^(?!\/(proc|sys)\b)(\/\.?\w[\w.@+-]*)+\/?(:((r[ow]|(no)?exec|nosuid|nodev|(no)?tmpcopyup|(size|mode|uid|gid)=\w+)(,|$))+)?$/,
  "--ulimit": /^(nofile|nproc|memlock|stack)=-?\d+(:-?\d+)?$/,
}));

/** Returns each refused option, with its index in the list. The reasons quote no values. */
export function refusedArguments(
  words: Value,
  { ports }: ConfinementGrants,
): { readonly index: number; readonly why: string }[] {
  if (!Array.isArray(words) || words.some((each) => typeof each !== "string")) {
    return [{ index: 0, why: "The value must be a list of literal options" }];
  }
  const refused: { index: number; why: string }[] = [];
  for (let next = 0; next < words.length;) {
    const index = next;
    const word: string = words[next++];
    if (switches.includes(word)) continue;
    const [, flag = "", joined] = /^(--?[\w-]+)(?:=(.*))?$/s.exec(word) ?? [];
    const value: string = joined ?? (/^-\D/.test(words[next] ?? "--") ? "" : words[next++]);
    const pattern = allowedValues.get(flag);
    if (flag === "--publish") {
      const port = Number(/^127\.0\.0\.1:(\d+):\d+(\/udp)?$/.exec(value)?.[1]);
      if (ports && port >= ports.from && port <= ports.to) continue;
      refused.push({
        index,
        why: "Only a single granted port may be published, on all addresses or on 127.0.0.1",
      });
    } else if (!pattern?.test(value)) {
      refused.push({
        index,
        why: `${pattern ? "This value of the" : "The"} option ${
          flag || "without a name"
        } could give access to the host`,
      });
    }
  }
  return refused;
}
