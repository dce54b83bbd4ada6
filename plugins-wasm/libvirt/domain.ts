import { Host, Item, panic } from "../../plugin-pdk/assemblyscript/mod";
import { checkPath, directoriesOf, portOf, relationsOf } from "../_shared/requirements";
import { bytesOf } from "../_shared/size";
import { digestOf, machineName } from "../_shared/texts";

/**
 * The firmware path at which a guest's systemd finds credentials (systemd.system-credentials(7)). QEMU limits names to
 * 55 bytes.
 */
const credentials = "opt/io.systemd.credentials/";
const firmwareNameMax = 55;

const tagLengthMax = 36;

/**
 * The guest's address, from a range that no network uses (RFC 7335). By default the guest would share its host's
 * address, and could not reach services on the host.
 */
const guestAddress = "<ip family='ipv4' address='192.0.0.2' prefix='27'/>";

/** The host's capabilities and paths that a domain definition depends on. */
export class DomainEnvironment {
  hasKvm: bool = false;
  hasDisk: bool = false;
  hasSeed: bool = false;
  /** The folder that holds the machine's disk. */
  diskFolder: string = "";
  /** The folder for files that are recreated at each start. */
  runtime: string = "";
  console: string = "";
}

/** Derives a stable UUID from the item's name, because libvirt rejects redefining a domain with a different UUID. */
export function uuidOf(item: Item): string {
  const hash = digestOf(`uuid ${item.name}`) + digestOf(`${item.name} uuid`);
  return `${hash.substr(0, 8)}-${hash.substr(8, 4)}-8${hash.substr(13, 3)}-a${hash.substr(17, 3)}-${
    hash.substr(20)
  }`;
}

/** Returns the host path of the artifact or path property with this name, or an empty string if neither is set. */
function fileOf(item: Item, name: string): string {
  const artifact = item.artifacts.find(name);
  if (artifact !== null) return artifact.at("hostPath").asText();
  const path = item.properties.textOr(name, "");
  if (path.length > 0) checkPath(item, name, path);
  return path;
}

/** Returns the definition of an item's domain (libvirt.org/formatdomain.html). */
export function domainXml(item: Item, host: Host, environment: DomainEnvironment): string {
  const isArm = host.facts.textOr("architecture", "") == "aarch64";
  const lines = [
    `<name>${machineName(item.name)}</name>`,
    `<uuid>${uuidOf(item)}</uuid>`,
    `<title>${xml(`${item.id} of ${item.service}`)}</title>`,
    `<description>${
      xml(item.name)
    }.service defines it again at each start: edits are lost.</description>`,
    `<memory unit='b'>${bytesOf(item.properties.at("memory")) as i64}</memory>`,
    `<vcpu>${Math.ceil(item.properties.at("cpus").asNumber()) as i64}</vcpu>`,
    `<cpu mode='${environment.hasKvm ? "host-passthrough" : "maximum"}'/>`,
    "<features><acpi/></features>",
  ];
  if (directoriesOf(item).length > 0) {
    lines.push("<memoryBacking><source type='memfd'/><access mode='shared'/></memoryBacking>");
  }
  const devices = disks(item, environment, isArm).concat(network(item)).concat(filesystems(item))
    .concat([
      `<serial type='pty'><log file='${xml(environment.console)}'/></serial>`,
      "<rng model='virtio'><backend model='random'>/dev/urandom</backend></rng>",
    ]);
  const all = lines.concat(system(item, environment, isArm)).concat(secrets(item, environment))
    .concat(element("devices", "", devices));
  return `${element("domain", ` type='${environment.hasKvm ? "kvm" : "qemu"}'`, all).join("\n")}\n`;
}

function system(item: Item, environment: DomainEnvironment, isArm: bool): string[] {
  const isUefi = isArm || item.properties.textOr("firmware", "") == "uefi";
  const lines = [`<type machine='${isArm ? "virt" : "q35"}'>hvm</type>`];
  if (isUefi) {
    lines.push("<firmware><feature enabled='no' name='secure-boot'/></firmware>");
    lines.push(`<nvram>${xml(environment.diskFolder)}/nvram</nvram>`);
  }
  const names = ["kernel", "initrd"];
  for (let i = 0; i < names.length; i++) {
    const path = fileOf(item, names[i]);
    if (path.length > 0) lines.push(`<${names[i]}>${xml(path)}</${names[i]}>`);
  }
  const words = item.properties.textOr("kernel_arguments", "");
  if (words.length > 0) lines.push(`<cmdline>${xml(words)}</cmdline>`);
  lines.push("<boot dev='hd'/><boot dev='cdrom'/>");
  return element("os", isUefi ? " firmware='efi'" : "", lines);
}

function secrets(item: Item, environment: DomainEnvironment): string[] {
  const names = item.properties.objectOr("secrets").keys();
  const entries: string[] = [];
  for (let i = 0; i < names.length; i++) {
    if (credentials.length + names[i].length > firmwareNameMax) {
      const lengthMax = firmwareNameMax - credentials.length;
      panic(`${item.id}: secrets has "${names[i]}", which is longer than ${lengthMax} characters`);
    }
    const secret = item.properties.at("secrets").at(names[i]).asText();
    const path = `${environment.runtime}/secret.${secret}`;
    entries.push(`<entry name='${credentials}${xml(names[i])}' file='${xml(path)}'/>`);
  }
  return entries.length == 0 ? entries : element("sysinfo", " type='fwcfg'", entries);
}

function disks(item: Item, environment: DomainEnvironment, isArm: bool): string[] {
  let lines: string[] = [];
  if (environment.hasDisk) {
    lines = element("disk", " type='file'", [
      "<driver name='qemu' type='qcow2' discard='unmap' error_policy='enospace'/>",
      `<source file='${xml(environment.diskFolder)}/disk.qcow2'/>`,
      "<target dev='vda' bus='virtio'/>",
    ]);
  }
  // Attach the seed as a disk, because cloud image kernels may have no CD driver.
  if (environment.hasSeed) {
    lines = lines.concat(readOnly("disk", `${environment.runtime}/seed.iso`, "vdb", "virtio"));
  }
  const iso = fileOf(item, "iso");
  if (iso.length == 0) return lines;
  // Installers need a display.
  return lines.concat(readOnly("cdrom", iso, "sda", isArm ? "scsi" : "sata"))
    .concat(["<graphics type='vnc'><listen type='socket'/></graphics>"]);
}

function readOnly(device: string, path: string, target: string, bus: string): string[] {
  return element("disk", ` type='file' device='${device}'`, [
    "<driver name='qemu' type='raw'/>",
    `<source file='${xml(path)}'/>`,
    `<target dev='${target}' bus='${bus}'/>`,
    "<readonly/>",
  ]);
}

function network(item: Item): string[] {
  const hash = digestOf(`${item.name} mac`);
  const lines = [
    `<mac address='52:54:${hash.substr(8, 2)}:${hash.substr(10, 2)}:${hash.substr(12, 2)}:${
      hash.substr(14, 2)
    }'/>`,
    "<model type='virtio'/>",
  ];
  const bridge = item.properties.textOr("bridge", "");
  if (bridge.length > 0) {
    return element(
      "interface",
      " type='bridge'",
      lines.concat([`<source bridge='${xml(bridge)}'/>`]),
    );
  }
  const ports = relationsOf(item, "port");
  if (ports.length > 0) lines.push(`<backend type='passt'/>${guestAddress}`);
  for (let i = 0; i < ports.length; i++) {
    const port = portOf(ports[i]);
    const protocol = xml(ports[i].other.at("properties").textOr("protocol", "tcp"));
    const range = `<range start='${port}' to='${ports[i].properties.integerOr("inside", port)}'/>`;
    lines.push(`<portForward proto='${protocol}'>${range}</portForward>`);
  }
  return element("interface", " type='user'", lines);
}

function filesystems(item: Item): string[] {
  const directories = directoriesOf(item);
  let lines: string[] = [];
  for (let i = 0; i < directories.length; i++) {
    const each = directories[i];
    if (each.node.length > tagLengthMax) {
      panic(
        `${item.id}: the name of directory "${each.node}" is longer than ${tagLengthMax} characters`,
      );
    }
    const parts = [
      "<driver type='virtiofs'/>",
      // Disable caching, because the host and other guests share the directory.
      "<binary><cache mode='none'/></binary>",
      `<source dir='${xml(each.path)}'/>`,
      `<target dir='${xml(each.node)}'/>`,
    ];
    if (each.isReadOnly) parts.push("<readonly/>");
    lines = lines.concat(element("filesystem", " type='mount'", parts));
  }
  return lines;
}

function element(name: string, attributes: string, lines: string[]): string[] {
  const all = [`<${name}${attributes}>`];
  for (let i = 0; i < lines.length; i++) all.push(`  ${lines[i]}`);
  return all.concat([`</${name}>`]);
}

function xml(text: string): string {
  return text.split("&").join("&amp;").split("<").join("&lt;").split(">").join("&gt;")
    .split("'").join("&apos;");
}
