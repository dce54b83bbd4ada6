/** Runs a container in the user namespace of its service. See `docs/design/confinement.md`. */
import { Host, Item, panic } from "../../plugin-pdk/assemblyscript/mod";
import { runAsOf } from "../_shared/run_as";
import { Options } from "./options";

export function hasUserNamespace(item: Item): bool {
  return runAsOf(item) == "mapped";
}

/** The map has a single range, because podman 4.3 cannot mount an image with several. */
export function addUserNamespace(options: Options, item: Item, host: Host, isInPod: bool): void {
  if (
    !item.types.includes("org.khutulun:1.1::Container") ||
    !item.properties.booleanOr("user_namespace", false)
  ) return;
  if (isInPod) panic(`${item.id}: a container in a pod cannot have user_namespace`);
  if (item.properties.booleanOr("service_user", false)) {
    panic(`${item.id}: user_namespace conflicts with service_user`);
  }
  // Rootless podman always uses a user namespace.
  if (host.systemd == "user") return;
  if (!hasUserNamespace(item)) {
    panic(
      `${item.id}: this host's agent cannot provide user_namespace`,
      "Upgrade Khutulun on this host, and run the agent without --root",
    );
  }
  const map = `0:${item.properties.at("root_id").asInteger()}:65536`;
  options.add("", "--uidmap", map);
  options.add("", "--gidmap", map);
}
