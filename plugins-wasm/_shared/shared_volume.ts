import { Json } from "../../plugin-pdk/assemblyscript/mod";

/** Whether a directory is a volume on a share. Unlike another directory with a path, it is populated by a container's image. */
export function isSharedVolume(properties: Json): bool {
  return properties.booleanOr("shared_volume", false);
}
