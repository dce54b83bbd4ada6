import { Host, Item, readFile } from "../../plugin-pdk/assemblyscript/mod";
import { ContainerFile } from "./container_file";
import { Options } from "./options";
import { hasNetwork } from "./own_address";

/** The podman option that selects the host's DNS resolver, which `khutulun install --names` sets up. */
const option = "--dns=169.254.53.53";

/**
 * The unit that configures the resolver. Older versions of the unit lack the marker line, and do not serve containers.
 */
const unit = "/etc/systemd/system/khutulun-names.service";
const mark = "\nX-Containers=169.254.53.53\n";

/**
 * Makes a container or pod use the host's resolver, which resolves service names. Containers on a `Network` or on the
 * host network already use it. A running container keeps its current DNS setting, to avoid a restart.
 */
export function addHostNames(options: Options, item: Item, host: Host, form: ContainerFile): void {
  if (host.systemd != "system" || hasNetwork(item) || setsOwnDns(item)) return;
  const isKept = form.text.length > 0 && form.hasRevision(item.revision);
  if (isKept ? form.text.includes(option) : hasHostResolver()) options.addWords([option]);
}

function setsOwnDns(item: Item): bool {
  const words = item.properties.textsOr("podman_arguments", []);
  for (let i = 0; i < words.length; i++) if (words[i].startsWith("--dns")) return true;
  return false;
}

function hasHostResolver(): bool {
  const found = readFile(unit);
  return found !== null && found.text.includes(mark);
}
