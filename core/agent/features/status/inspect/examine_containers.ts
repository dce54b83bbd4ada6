import { formatBytes, formatServiceRef } from "../../../../base/mod.ts";
import { hasType } from "../../../../clout/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { DoctorFinding } from "../../../services/overview/views.ts";
import { containerType } from "../../../services/state/secrets_read.ts";
import { instancesOf } from "../../../services/state/service_state.ts";
import { ownName } from "./examine_system.ts";

type Parts = Pick<EngineContext, "files" | "host" | "options" | "processes" | "store">;

/** What `podman info` says, as far as it is read here. */
interface PodmanInfo {
  readonly version: { readonly Version: string };
  readonly store: { readonly graphDriverName: string; readonly graphRoot: string };
  readonly host: {
    readonly idMappings: Readonly<
      Record<"uidmap" | "gidmap", readonly { readonly size: number }[] | null>
    >;
  };
}

/** The oldest release of podman with which containers were tried. */
const oldestPodman = [4, 3];
/** The oldest release whose quadlets say all that is needed. */
const oldestQuadlets = [4, 6];
const quadletGenerator = "/usr/lib/systemd/system-generators/podman-system-generator";
/** Less room than this is too little for many an image. */
const roomBytesMin = 1_000_000_000;
/** How many ids podman wants for a user, and where the first of them may begin (login.defs(5)). */
const subordinateIds = 65_536;
const firstSubordinateId = 100_000;

/**
 * Says whether containers can run on this host, and what stands in their way. Podman is asked where it is there; where it is not,
 * that is a fault only if services have containers here.
 */
export async function examineContainers(parts: Parts): Promise<DoctorFinding[]> {
  const { options, processes } = parts;
  const check = "podman";
  if (await processes.which("podman") === undefined) return [await examineAbsence(parts)];
  if (options.systemd === "none") {
    return [{ check, status: "ok", message: "Not used: containers need systemd" }];
  }
  const isUser = options.systemd === "user";
  if (isUser && await processes.which("newuidmap") === undefined) {
    return [{
      check,
      status: "warning",
      message: "It cannot run containers of a user: the command newuidmap is missing",
      fix: installing(parts, { debian: "uidmap", fedora: "shadow-utils" }),
    }];
  }
  const argv = ["podman", "info", "--format", "json"];
  const { exit, stdout, stderr } = await processes.run({ argv, timeoutMs: 30_000 });
  if (exit !== 0) {
    const why = stderr.trim().split("\n").at(-1) || "podman info does not answer";
    const fix = "Fix what it says; to see it again: podman info";
    return [{ check, status: "warning", message: `It cannot run containers: ${why}`, fix }];
  }
  const info: PodmanInfo = JSON.parse(stdout);
  return [
    ...await examineVersion(parts, info),
    ...isUser ? [await examineIds(parts, info)] : [],
    await examineStorage(parts, info),
    await examineFirewall(parts),
  ];
}

async function examineAbsence(parts: Parts): Promise<DoctorFinding> {
  const check = "podman";
  const waiting = await containersHere(parts);
  if (waiting.length === 0) {
    return { check, status: "ok", message: "Not installed: only containers need it" };
  }
  return {
    check,
    status: "failed",
    message: `Not installed: ${waiting.join(", ")} cannot start`,
    fix: installing(parts, { debian: "podman", fedora: "podman" }),
  };
}

/** Returns the containers that are wanted on this host. Services that cannot be read are told of by another check. */
async function containersHere({ host, store }: Parts): Promise<string[]> {
  const found: string[] = [];
  for (const ref of await store.services()) {
    const graph = await store.graph(ref).listed().catch(() => undefined);
    for (const { id, host: on, vertex, want } of instancesOf(graph)) {
      const node = graph!.spec.clout.vertexes.get(vertex);
      if (on !== host || want !== "running" || !node || !hasType(node, containerType)) continue;
      found.push(`${formatServiceRef(ref)}/${id}`);
    }
  }
  return found;
}

/** Says how to install a package, as the distribution calls it. */
export function installing(
  { options }: Pick<Parts, "options">,
  names: { readonly debian: string; readonly fedora: string },
): string {
  const distribution = String(options.facts.distribution);
  if (/\bdebian\b/.test(distribution)) return `Run, as root: apt-get install ${names.debian}`;
  return /\b(fedora|rhel|centos)\b/.test(distribution)
    ? `Run, as root: dnf install ${names.fedora}`
    : `Install the package ${names.debian}`;
}

async function examineVersion(
  { files, options }: Parts,
  { version: { Version: version } }: PodmanInfo,
): Promise<DoctorFinding[]> {
  const check = "podman";
  if (isBefore(version, oldestPodman)) {
    const oldest = oldestPodman.join(".");
    return [{
      check,
      status: "warning",
      message: `podman ${version} is too old: containers may not start`,
      fix: `Upgrade the distribution to one with podman ${oldest} or newer`,
    }];
  }
  const newer = oldestQuadlets.join(".");
  const isOld = isBefore(version, oldestQuadlets);
  const lacks = isOld && options.systemd === "user"
    ? `; before ${newer}, limits of memory and processors do not hold containers`
    : "";
  const { quadlets } = options.paths;
  const reason = isOld
    ? `before podman ${newer}`
    : quadlets === undefined
    ? "where the agent has --root"
    : await files.stat(quadletGenerator) === undefined
    ? `without ${quadletGenerator}`
    : undefined;
  const message = reason === undefined
    ? `Containers are files in ${quadlets}`
    : `Containers are units with "podman run" ${reason}`;
  return [
    { check, status: "ok", message: `podman ${version}${lacks}` },
    { check: "quadlets", status: "ok", message },
  ];
}

export function isBefore(version: string, [major, minor]: readonly number[]): boolean {
  const [its, minorOfIt] = version.split(".").map((each) => parseInt(each));
  return its < major || (its === major && minorOfIt < minor);
}

/** A user's containers have users of their own, whose ids are set aside for that user in two files. */
async function examineIds(
  { files, processes }: Parts,
  { host: { idMappings: { uidmap, gidmap } } }: PodmanInfo,
): Promise<DoctorFinding> {
  const check = "subuids, subgids";
  // The first range is the user itself.
  const [uids, gids] = [uidmap, gidmap].map((each) =>
    (each ?? []).slice(1).reduce((sum, { size }) => sum + size, 0)
  );
  if (uids > 0 && gids > 0) {
    return {
      check,
      status: "ok",
      message: `${Math.min(uids, gids)} of each, for users in containers`,
    };
  }
  const user = await ownName(processes);
  const texts = await Promise.all(
    ["/etc/subuid", "/etc/subgid"].map((each) => files.readText(each).catch(() => "")),
  );
  const first = firstFreeId(texts.join("\n"));
  const range = `${first}-${first + subordinateIds - 1}`;
  const options = [...uids > 0 ? [] : ["--add-subuids"], ...gids > 0 ? [] : ["--add-subgids"]];
  return {
    check,
    status: "warning",
    message: `User "${user}" has none: podman cannot unpack images with files of several users`,
    fix: `Run, as root: usermod ${options.map((each) => `${each} ${range}`).join(" ")} ${user}; ` +
      `then, as ${user}, while no container runs: podman system migrate`,
  };
}

/** Returns the first id behind all ranges of some lines `USER:FIRST:COUNT`: two users with the same ids could change each other's files. */
export function firstFreeId(text: string): number {
  const ends = [...text.matchAll(/^[^:\n]+:(\d+):(\d+)\s*$/gm)].map(([, first, count]) =>
    Number(first) + Number(count)
  );
  return Math.max(firstSubordinateId, ...ends);
}

async function examineStorage(
  { processes }: Parts,
  { store: { graphDriverName: driver, graphRoot: path } }: PodmanInfo,
): Promise<DoctorFinding> {
  const check = "container storage";
  const argv = ["df", "--block-size=1", "--output=avail", path];
  const { stdout } = await processes.run({ argv, timeoutMs: 10_000 });
  const bytes = parseInt(stdout.trim().split("\n").at(-1)!);
  const room = Number.isNaN(bytes) ? `in "${path}"` : `${formatBytes(bytes)} free in "${path}"`;
  const whole = driver === "vfs" ? "; each container takes the room of its whole image" : "";
  const message = `${driver}, ${room}${whole}`;
  if (!(bytes < roomBytesMin)) return { check, status: "ok", message };
  return {
    check,
    status: "warning",
    message: `${message}: new images may not fit`,
    fix: "Make room there; this deletes images that have no name any more: podman image prune",
  };
}

/** Says whom a running firewall lets in: podman opens ports as root, and cannot as a user. */
async function examineFirewall({ options, processes }: Parts): Promise<DoctorFinding> {
  const check = "firewalld";
  const argv = ["systemctl", "is-active", "firewalld", "netavark-firewalld-reload"];
  const { stdout } = await processes.run({ argv, timeoutMs: 10_000 });
  const [firewall, renewal] = stdout.split("\n");
  if (firewall !== "active") return { check, status: "ok", message: "Not running" };
  if (options.systemd === "user") {
    const message = "Running: other hosts reach a container only where a rule opens its port";
    return { check, status: "ok", message };
  }
  const reload = renewal === "active"
    ? ""
    : "; after firewall-cmd --reload they are closed until podman network reload --all";
  const message =
    `Running: its rules do not guard ports of containers, open_to in a template does${reload}`;
  return { check, status: "ok", message };
}
