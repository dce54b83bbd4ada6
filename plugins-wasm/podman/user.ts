import { Item } from "../../plugin-pdk/assemblyscript/mod";
import { ContainerFile, podmanRelease } from "./container_file";

/** The first podman version whose generator accepts a name in `User=`. Earlier versions turn a name into `--user 0`. */
const namesFrom: f64 = 4_008;

/**
 * Whether the quadlet keeps its `User=` line. New quadlets pass `--user` instead. A quadlet that an earlier version has written keeps
 * the line until the instance is restarted, because a changed line would restart the container.
 */
export function keepsUserLine(item: Item, form: ContainerFile): bool {
  const user = item.properties.textOr("user", "");
  return form.isQuadlet && form.hasRevision(item.revision) &&
    form.text.includes(`\nUser=${user}\n`);
}

/** Returns a notice if the container runs as root because of a kept `User=` line. */
export function userNotices(item: Item, form: ContainerFile): string[] {
  const user = item.properties.textOr("user", "");
  if (!keepsUserLine(item, form) || user == "root" || isNumber(user)) return [];
  const release = podmanRelease();
  if (release.number == 0 || release.number >= namesFrom) return [];
  const service = `${item.json.at("namespace").asText()}/${item.service}`;
  return [
    `The container runs as root, because podman ${release.text} misreads "User=${user}". ` +
    `Check that "${user}" can access its files, then run: khutulun service restart ${service} ${item.id}`,
  ];
}

function isNumber(text: string): bool {
  for (let i = 0; i < text.length; i++) if (!"0123456789".includes(text.charAt(i))) return false;
  return true;
}
