/** Gives a container the host's devices. An entry of `devices` has the form `HOST[:CONTAINER][:PERMISSIONS]`. */
import { Item } from "../../plugin-pdk/assemblyscript/mod";
import { Options } from "./options";
import { hasUserNamespace } from "./user_namespace";

export function addDevices(options: Options, item: Item): void {
  const devices = item.properties.textsOr("devices", []);
  for (let i = 0; i < devices.length; i++) {
    const parts = devices[i].split(":");
    const isRenamed = parts.length > 1 && parts[1].startsWith("/") && parts[1] != parts[0];
    if (isRenamed && hasUserNamespace(item)) {
      // In a user namespace, runc can create a device only at its path on the host. That still grants the access.
      options.add("", "--volume", `${parts[0]}:${parts[1]}:dev`);
      parts[1] = parts[0];
    }
    options.add("AddDevice", "--device", parts.join(":"));
  }
}
