/** The `doctor` checks for containers. */
import {
  exec,
  Finding,
  Host,
  Json,
  listDirectory,
  parseJson,
  readFile,
  Request,
} from "../../plugin-pdk/assemblyscript/mod";
import { isBefore, programPath } from "../_shared/doctor";
import { failProbe, noSuchPath, probe, probeUnit } from "../_shared/probe";
import { generatorsFolder } from "./container_file";
import { hasStrictForwardPorts, strictPortsFix, strictPortsWhy } from "./port_checks";

const quadletGenerator = "podman-system-generator";
/** Many images do not fit into less space. */
const freeBytesMin: f64 = 1_000_000_000;
/** The number of subordinate ids that podman needs per user, and the lowest such id (login.defs(5)). */
const subordinateIds: i64 = 65_536;
const firstSubordinateId: i64 = 100_000;

export function checkPodman(request: Request): Finding[] {
  const host = request.host;
  if (host.systemd == "none") {
    return [new Finding("podman", "ok", "Not used: containers need systemd")];
  }
  const isUser = host.systemd == "user";
  if (isUser && programPath(request, "newuidmap") == "") {
    const message = "podman cannot run rootless containers: the command newuidmap is missing";
    const fix = "Install the package uidmap, or shadow-utils on Fedora and RHEL";
    return [new Finding("podman", "warning", message, fix)];
  }
  const result = exec(["podman", "info", "--format", "json"], 30_000);
  if (result.failure == "timeout") failProbe(["podman", "info"], result);
  if (!result.isOk) {
    const error = lastLine(result.stderr);
    const why = error == "" ? "podman info failed without an error message" : error;
    const fix = "Correct the error that this command reports: podman info";
    return [new Finding("podman", "warning", `podman cannot run containers: ${why}`, fix)];
  }
  const info = parseJson(result.stdout);
  const findings = checkVersion(host, info.at("version").at("Version").asText());
  if (info.at("host").objectOr("ociRuntime").textOr("name", "") == "runc") {
    findings.push(recommendCrun(request));
  }
  if (isUser) findings.push(checkIds(info.at("host").at("idMappings")));
  findings.push(checkStorage(info.at("store")));
  findings.push(
    !isUser && hasStrictForwardPorts()
      ? new Finding("firewalld", "warning", strictPortsWhy, strictPortsFix)
      : new Finding("firewalld", "ok", describeFirewall(isUser)),
  );
  return isUser ? findings : findings.concat(checkOverlay(request));
}

/** Checks that the host's firewall admits VXLAN packets, if a network on this host spans hosts. */
function checkOverlay(request: Request): Finding[] {
  if (programPath(request, "ip") == "") return [];
  if (!probe(["ip", "-brief", "link", "show", "type", "vxlan"]).stdout.includes("vxlan-")) {
    return [];
  }
  const check = "overlay networks";
  const ufw = readFile("/etc/ufw/ufw.conf");
  let fix = "";
  if (ufw !== null && ufw.text.split("\n").includes("ENABLED=yes")) {
    if (!probe(["ufw", "show", "added"]).stdout.includes("4789")) {
      fix = "ufw allow proto udp from SUBNET to any port 4789";
    }
  } else if (
    isFirewalldActive() && !probe(["firewall-cmd", "--list-all-zones"]).stdout.includes("4789")
  ) {
    fix = "firewall-cmd --permanent --add-rich-rule='rule family=ipv4 source address=SUBNET " +
      "port port=4789 protocol=udp accept', then the same command without --permanent";
  }
  if (fix == "") {
    const message =
      "UDP port 4789 carries unencrypted traffic: allow it only between the cluster's hosts";
    return [new Finding(check, "ok", message)];
  }
  const message =
    "The firewall has no rule for UDP port 4789: containers may not reach other hosts";
  return [new Finding(check, "warning", message, `With the hosts' subnet, run: ${fix}`)];
}

function isFirewalldActive(): bool {
  return firewalldStates().startsWith("active\n");
}

function firewalldStates(): string {
  return probeUnit(["systemctl", "is-active", "firewalld", "netavark-firewalld-reload"]).stdout;
}

/** 4.6 is the first release whose quadlets have all required settings. */
function checkVersion(host: Host, version: string): Finding[] {
  const isOld = isBefore(version, 4, 6);
  const limits = isOld && host.systemd == "user"
    ? "; before 4.6, memory and CPU limits do not apply to rootless containers"
    : "";
  const reason = isOld ? "before podman 4.6" : whyNoQuadlets(host);
  const message = reason == ""
    ? `Containers are files in ${host.quadlets}`
    : `Containers are units with "podman run" ${reason}`;
  return [
    new Finding("podman", "ok", `podman ${version}${limits}`),
    new Finding("quadlets", "ok", message),
  ];
}

/** Podman prefers crun by itself, and a running container keeps its runtime. runc works, so this is no warning. */
function recommendCrun(request: Request): Finding {
  const advice = programPath(request, "crun") == ""
    ? "install the package crun"
    : 'set runtime = "crun" in containers.conf';
  const message = `runc. Health checks take less CPU time with crun: ${advice}. ` +
    "Each container changes to crun at its next start";
  return new Finding("container runtime", "ok", message);
}

function whyNoQuadlets(host: Host): string {
  if (host.quadlets == "") return "because the agent runs with --root";
  const generators = generatorsFolder();
  const names = listDirectory(generators);
  return names !== null && names.includes(quadletGenerator)
    ? ""
    : `without ${generators}/${quadletGenerator}`;
}

/** Rootless containers need subordinate user and group ids. */
function checkIds(mappings: Json): Finding {
  const check = "subuids, subgids";
  const uids = countIds(mappings.find("uidmap"));
  const gids = countIds(mappings.find("gidmap"));
  if (uids > 0 && gids > 0) {
    return new Finding(check, "ok", `${min(uids, gids)} of each, for users in containers`);
  }
  const user = probe(["id", "-un"]).stdout.trim();
  const first = max(firstFreeId("/etc/subuid"), firstFreeId("/etc/subgid"));
  const range = `${first}-${first + subordinateIds - 1}`;
  const options = (uids > 0 ? "" : `--add-subuids ${range} `) +
    (gids > 0 ? "" : `--add-subgids ${range} `);
  return new Finding(
    check,
    "warning",
    `User "${user}" has none: podman cannot unpack images with files of several users`,
    `Run, as root: usermod ${options}${user}; then, as ${user}, while no container runs: podman system migrate`,
  );
}

function countIds(map: Json | null): i64 {
  if (map === null || map.isNull) return 0;
  const ranges = map.asList();
  let count: i64 = 0;
  // The first range is the user's own id.
  for (let i = 1; i < ranges.length; i++) count += ranges[i].at("size").asInteger();
  return count;
}

/** Returns the first id after all `USER:FIRST:COUNT` ranges in a file. Users who share ids could change each other's files. */
function firstFreeId(path: string): i64 {
  const lines = probe(["cat", path], noSuchPath).stdout.split("\n");
  let first = firstSubordinateId;
  for (let i = 0; i < lines.length; i++) {
    const fields = lines[i].split(":");
    if (fields.length != 3) continue;
    const end = parseInt(fields[1]) + parseInt(fields[2]);
    if (end > (first as f64)) first = end as i64;
  }
  return first;
}

function checkStorage(store: Json): Finding {
  const check = "container storage";
  const driver = store.at("graphDriverName").asText();
  const path = store.at("graphRoot").asText();
  const bytes = parseInt(lastLine(probe(["df", "--block-size=1", "--output=avail", path]).stdout));
  const free = isNaN(bytes) ? "" : `${formatBytes(bytes)} free `;
  const copies = driver == "vfs" ? "; each container stores a full copy of its image" : "";
  const message = `${driver}, ${free}in "${path}"${copies}`;
  if (!(bytes < freeBytesMin)) return new Finding(check, "ok", message);
  const fix = "Free disk space there, for example by deleting untagged images: podman image prune";
  return new Finding(check, "warning", `${message}: new images may not fit`, fix);
}

/** podman opens ports in firewalld only if it runs as root. */
function describeFirewall(isUser: bool): string {
  const states = firewalldStates();
  if (!states.startsWith("active\n")) return "Not running";
  if (isUser) {
    return "Running: other hosts can reach a container only if a firewall rule opens its port";
  }
  const reload = lastLine(states) == "active"
    ? ""
    : "; after firewall-cmd --reload, these ports are closed until you run podman network reload --all";
  return `Running: firewalld rules do not restrict published container ports, so use open_to in the template${reload}`;
}

/** Formats a size in decimal units: `300 MB`, `8.0 GB`. */
function formatBytes(bytes: f64): string {
  if (bytes < 1000) return `${bytes as i64} ${bytes == 1 ? "byte" : "bytes"}`;
  const units = ["kB", "MB", "GB", "TB", "PB"];
  let amount = bytes / 1000;
  let unit = 0;
  for (; amount >= 999.5 && unit < units.length - 1; unit++) amount /= 1000;
  const tenths = Math.round(amount * 10) as i64;
  return tenths < 100
    ? `${tenths / 10}.${tenths % 10} ${units[unit]}`
    : `${Math.round(amount) as i64} ${units[unit]}`;
}

function lastLine(text: string): string {
  const trimmed = text.trim();
  return trimmed.slice(trimmed.lastIndexOf("\n") + 1);
}
