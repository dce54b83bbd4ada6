import { Item, panic } from "../../plugin-pdk/assemblyscript/mod";
import { containerMap } from "../_shared/inline_files";
import { Options } from "./options";

/**
 * Adds the podman option for a mount, with the container's `mount_options` for that path.
 *
 * @param source A host path, or the name of a podman volume.
 * @param end The plugin's own mount options, such as `:ro,z`. May be empty.
 */
export function addMount(
  options: Options,
  item: Item,
  source: string,
  inside: string,
  end: string,
): void {
  const flags = end.length > 0 ? end.substring(1).split(",") : [] as string[];
  const more = containerMap(item, "mount_options").textsOr(inside, []);
  let hasSubpath = false;
  for (let i = 0; i < more.length; i++) {
    if (more[i].includes(",") || more[i].includes(":")) {
      panic(
        `${item.id}: mount_options has "${
          more[i]
        }", but an option cannot contain a comma or a colon`,
      );
    }
    if (!flags.includes(more[i])) flags.push(more[i]);
    hasSubpath = hasSubpath || more[i].startsWith("subpath=");
  }
  if (!hasSubpath) {
    const text = flags.length > 0 ? `:${flags.join(",")}` : "";
    options.add("Volume", "--volume", `${source}:${inside}${text}`);
    return;
  }
  // Podman must resolve the subpath, because a bind mount would follow a symbolic link that a container has created.
  if (source.startsWith("/") || inside.includes(",")) {
    panic(
      `${item.id}: the subpath at "${inside}" needs a directory without a path, and no service_user`,
    );
  }
  const parts = ["type=volume", `source=${source}`, `destination=${inside}`];
  // `--mount` does not know `nocopy`.
  for (let i = 0; i < flags.length; i++) if (flags[i] != "nocopy") parts.push(flags[i]);
  options.add("", "--mount", parts.join(","));
}
