/** The kernel setting with which the host routes packets for root's containers. Podman turns it on at each start of a container. */
import { Drift, exec, readFile } from "../../../plugin-pdk/assemblyscript/mod";
import { RunningContainer, unitsOf } from "./running_containers";

const path = "/proc/sys/net/ipv4/ip_forward";

const findSetting = [
  "grep",
  "-RlsE",
  "^\\s*-?net[./]ipv4[./](ip_forward|conf[./]all[./]forwarding)\\s*=\\s*0",
  "--include=*.conf",
  "/etc/sysctl.conf",
  "/etc/sysctl.d",
  "/run/sysctl.d",
  "/usr/local/lib/sysctl.d",
  "/usr/lib/sysctl.d",
  "/etc/ufw/sysctl.conf",
];

/** Reports the setting if it is off, and returns whether it is on. The setting is the administrator's, so it has no repair. */
export function checkIpForward(drift: Drift, containers: RunningContainer[]): bool {
  drift.watchFile(path);
  const file = readFile(path);
  if (file === null || file.text.trim() != "0") return true;
  // Without the result, the fault only lacks the file's name.
  const files = exec(findSetting).stdout.trim().split("\n").join(", ");
  const command = "sysctl -w net.ipv4.ip_forward=1";
  drift.fault(
    "ip-forward",
    "IP forwarding is off",
    `net.ipv4.ip_forward is 0${files == "" ? "" : `, as set in ${files}`}. ` +
      "Other hosts cannot reach published ports, and containers cannot connect to other hosts",
    files == ""
      ? `Run there: ${command}`
      : `Set net.ipv4.ip_forward = 1 in ${files}, then run there: ${command}`,
    unitsOf(containers.filter((each: RunningContainer) => each.isRouted)),
  );
  return false;
}
