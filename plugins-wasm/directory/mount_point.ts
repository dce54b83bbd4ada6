import { Host, Item, Json, JsonKind, panic, plainValue } from "../../plugin-pdk/assemblyscript/mod";
import { mountArgument, mountPath } from "../_shared/unit_syntax";
import { MountInfo } from "./mount_info";

const builtInTypes = ["org.khutulun:1.0::Directory", "org.khutulun:1.1::Directory"];

/** Network file systems, which systemd mounts after the network is up regardless of the source's format. */
const networks = ["ceph", "cifs", "glusterfs", "nfs", "nfs4", "smb3"];

/** The maximum length of a systemd unit name. */
const unitLengthMax = 255;

/** The desired mount of a Directory node that has a `source`. */
export class MountPoint {
  readonly unit: string;
  private readonly filesystem: string;
  private readonly options: string;

  constructor(readonly item: Item, readonly source: string, readonly path: string) {
    this.filesystem = item.properties.textOr("filesystem", "nfs");
    this.options = item.properties.textOr("options", "");
    this.unit = mountUnitOf(path);
    if (path == "/") panic(`${item.id}: nothing can be mounted on "/"`);
    if (this.unit.length > unitLengthMax) {
      panic(`${item.id}: path is too long for a mount: "${path}"`);
    }
  }

  /** Whether the item owns the mount unit. */
  get isOwned(): bool {
    return this.item.owns(`unit:${this.unit}`);
  }

  /**
   * Whether a different source is mounted. Only remote sources are compared, because local devices may be listed under
   * other names.
   */
  hasOtherSource(mounted: MountInfo): bool {
    return isRemote(this.source) && isRemote(mounted.source) &&
      withoutSlash(this.source) != withoutSlash(mounted.source);
  }

  /** Returns the mount unit's definition for the systemd plugin. */
  unitOn(host: Host): Json {
    return unitLocation(this.unit, host).setText("text", this.text());
  }

  private text(): string {
    const lines = [
      "[Unit]",
      `Description=${plainValue(`${this.item.id} of ${this.item.service}`)}`,
      "",
      "[Mount]",
      `What=${mountArgument(this.source)}`,
      `Where=${mountPath(this.item.id, this.path)}`,
      `Type=${mountArgument(this.filesystem)}`,
    ];
    if (this.options.length > 0) lines.push(`Options=${mountArgument(this.options)}`);
    const isNetwork = isRemote(this.source) || networks.includes(this.filesystem) ||
      this.options.split(",").includes("_netdev");
    const target = isNetwork ? "remote-fs.target" : "local-fs.target";
    return lines.concat(["", "[Install]", `WantedBy=${target}`, ""]).join("\n");
  }
}

/** Returns a mount unit's name and path for the systemd plugin. */
export function unitLocation(unit: string, host: Host): Json {
  return Json.object().setText("name", unit).setText("path", `${host.units}/${unit}`)
    .setText("enabling", "link");
}

/**
 * Returns the source to mount, or an empty string if the directory is not a mount point. A derived type may use its own
 * `source` property for another purpose, so it counts as a mount only if it also sets `filesystem`.
 */
export function sourceOf(item: Item): string {
  const source = item.properties.find("source");
  if (source === null || source.kind != JsonKind.Text) return "";
  const text = source.asText();
  const filesystem = item.properties.find("filesystem");
  if (filesystem !== null) return filesystem.kind == JsonKind.Text ? text : "";
  if (item.types.length == 0 || !builtInTypes.includes(item.types[0])) return "";
  if (isRemote(text)) return text;
  panic(
    `${item.id}: source "${text}" needs the property filesystem, such as ext4; only HOST:/PATH defaults to nfs`,
  );
  return "";
}

/** Whether a source is on another machine, such as `nas:/export/web` or `//nas/web`. */
function isRemote(source: string): bool {
  if (source.startsWith("//")) return true;
  const at = source.indexOf(":/");
  return at > 0 && !source.substring(0, at).includes("/") && !source.startsWith("://", at);
}

function withoutSlash(source: string): string {
  return source.endsWith("/") ? source.substring(0, source.length - 1) : source;
}

/** Returns the unit name that systemd requires for a mount point, like `systemd-escape --path`. */
export function mountUnitOf(path: string): string {
  const bytes = Uint8Array.wrap(String.UTF8.encode(path));
  let name = "";
  for (let i = 1; i < bytes.length; i++) {
    const byte = bytes[i];
    const isAlphanumeric = (byte >= 0x30 && byte <= 0x39) || (byte >= 0x41 && byte <= 0x5a) ||
      (byte >= 0x61 && byte <= 0x7a);
    const isPlain = isAlphanumeric || byte == 0x3a || byte == 0x5f || (byte == 0x2e && i > 1);
    if (byte == 0x2f) name += "-";
    else if (isPlain) name += String.fromCharCode(byte);
    else name += "\\x" + byte.toString(16).padStart(2, "0");
  }
  return `${name}.mount`;
}
