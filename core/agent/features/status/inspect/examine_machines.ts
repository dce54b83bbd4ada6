import { lowerFirst } from "../../../../base/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { DoctorFinding } from "../../../services/overview/views.ts";
import { installing, isBefore } from "./examine_containers.ts";

type Parts = Pick<EngineContext, "options" | "processes">;

/** The package that has a command. */
type Packages = Readonly<Record<string, { readonly debian: string; readonly fedora: string }>>;

const named = (debian: string, fedora = debian) => ({ debian, fedora });

/** The first release of libvirt that gives machines ports of their host. */
const portsFrom = [9, 2];

const lookMsMax = 10_000;

/** Says of each type of node that needs more than podman whether this host can run it, and what to install. */
export async function examineMachines(parts: Parts): Promise<DoctorFinding[]> {
  return [
    await examineSystemContainers(parts),
    await examineVirtualMachines(parts),
    await examineBoxes(parts),
    await examineModules(parts),
  ];
}

async function examineSystemContainers(parts: Parts): Promise<DoctorFinding> {
  const check = "system containers";
  const tools = named("systemd-container");
  const why = parts.options.systemd === "system"
    ? await whyMissing(parts, { "systemd-nspawn": tools, machinectl: tools })
    : "Cannot run here: they need systemd, and an agent that runs as root";
  return { check, status: "ok", message: why ?? "Can run" };
}

async function examineVirtualMachines(parts: Parts): Promise<DoctorFinding> {
  const check = "virtual machines";
  const { options, processes } = parts;
  const isArm = options.facts.architecture === "aarch64";
  const why = await whyNoUnits(parts, {
    virsh: named("libvirt-daemon-system libvirt-clients", "libvirt-daemon-kvm libvirt-client"),
    "qemu-img": named(`qemu-utils qemu-system-${isArm ? "arm" : "x86"}`, "qemu-img"),
  });
  if (why !== undefined) return { check, status: "ok", message: why };
  const run = (...argv: string[]) => processes.run({ argv, timeoutMs: lookMsMax });
  // That of a user would be started by the question, in the agent's unit.
  const asked = options.systemd === "system" && await run("virsh", "-c", "qemu:///system", "uri");
  if (asked && asked.exit !== 0) {
    const fix = "Start it: systemctl start libvirtd.socket (or virtqemud.socket)";
    return { check, status: "warning", message: "Cannot start: libvirt does not answer", fix };
  }
  const version = (await run("virsh", "--version")).stdout.trim();
  const isOld = isBefore(version, portsFrom);
  const more = await missing(parts, {
    genisoimage: named("genisoimage"),
    ...(!isOld && { passt: named("passt") }),
  });
  const notes = [
    `Can run, with libvirt ${version}`,
    ...(await run("test", "-w", "/dev/kvm")).exit === 0
      ? []
      : ["they are emulated, and many times slower: the agent cannot use /dev/kvm"],
    ...isOld ? [`ports of the host need libvirt ${portsFrom.join(".")}`] : [],
    ...more ? [`for cloud-init and ports, ${more}`] : [],
  ];
  return { check, status: "ok", message: notes.join("; ") };
}

async function examineBoxes(parts: Parts): Promise<DoctorFinding> {
  const why = await whyNoUnits(parts, { distrobox: named("distrobox"), podman: named("podman") });
  return { check: "boxes", status: "ok", message: why ?? "Can run" };
}

async function examineModules({ processes }: Parts): Promise<DoctorFinding> {
  const path = await processes.which("tofu");
  const message = path === undefined
    ? "Cannot run here yet: put tofu 1.8 or newer (opentofu.org) into /usr/local/bin"
    : `Can run, with ${path}`;
  return { check: "modules", status: "ok", message };
}

async function whyNoUnits(parts: Parts, packages: Packages): Promise<string | undefined> {
  if (parts.options.systemd === "none") return "Cannot run here: they need systemd";
  return await whyMissing(parts, packages);
}

async function whyMissing(parts: Parts, packages: Packages): Promise<string | undefined> {
  const how = await missing(parts, packages);
  return how && `Cannot run here yet: ${how}`;
}

/** Says how to get those of some commands that the host lacks; nothing where it has all. */
async function missing(parts: Parts, packages: Packages): Promise<string | undefined> {
  const lacking = new Set<Packages[string]>();
  for (const [command, names] of Object.entries(packages)) {
    if (await parts.processes.which(command) === undefined) lacking.add(names);
  }
  if (lacking.size === 0) return undefined;
  const all = (family: "debian" | "fedora") => [...lacking].map((each) => each[family]).join(" ");
  return lowerFirst(installing(parts, named(all("debian"), all("fedora"))));
}
