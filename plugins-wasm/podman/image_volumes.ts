/**
 * Stores an image's `VOLUME` in the mount above it. Podman would cover that folder with an anonymous volume, which is deleted with
 * the container. The image may not be on the host when its unit is planned, so a command decides before each start:
 *
 * 1. If a volume is below a writable mount, the container gets `--image-volume=ignore`, and the image's other volumes as options.
 *    No subfolder is mounted, so a symbolic link in the mount is resolved only inside the container.
 * 2. A new subfolder gets the content, owner and mode that an anonymous volume would have. Podman prepares a temporary volume for a
 *    helper container, which never runs.
 */
import { Host, Item } from "../../plugin-pdk/assemblyscript/mod";
import { volumeOptionsFile, volumeOptionsVariable } from "../_shared/image_volumes";
import { quoteAll } from "../_shared/unit_syntax";
import { Container } from "./container";
import { checkingImages, isConfined } from "./image_check";
import { Mounts, optionValues } from "./mounts";
import { hasServiceUser } from "./privileges";
import { hasUserNamespace } from "./user_namespace";
import { copyFunction, enterFunction, resolveFunction, unsharePrefix } from "./volume_shell";

/** The options that determine the owner of a new volume. */
const ownerFlags = ["--user", "-u", "--userns", "--uidmap", "--gidmap"];

/**
 * A folder is new if it is missing, or if it is an empty mount point that an anonymous volume has left. The marker lets the next
 * start complete an interrupted copy.
 */
const populateFunction = [
  "populate() { top=$(resolve $source 2> /dev/null) && [ -d $top ] || return 0;",
  'folder=$top$subpath${path#"$inside"} marker=.khutulun-incomplete;',
  "case $path in *:*) return;; esac; [ $(realpath -m $folder) = $folder ] || return 0;",
  '[ ! -e $folder ] || [ -d $folder/$marker ] || [ "$(find $folder -prune -type d -empty -uid $root)" ] || return 0;',
  "clean() { podman rm --force --volumes --ignore $name; podman volume rm --force $name; }; clean; trap clean EXIT;",
  'sh -ec "$check" helper $image $image;',
  "podman create --name=$name --pull=never --network=none --log-driver=none --no-healthcheck --image-volume=ignore --workdir=/",
  '--volume=/bin/true:/.true:ro --entrypoint=/.true --volume=$name:$path "$@" $image; podman init $name;',
  "new=$(resolve $name); [ -z $owner ] || chown -hR $owner $new; enter $folder || return 0; exec 9< .; flock 9 || :;",
  '[ -d $marker ] || [ -z "$(ls -A)" ] || return 0; mkdir -p $marker; copy $new; sync -f .; rmdir $marker; };',
].join(" ");

/**
 * The arguments are `FILE IMAGE HELPER ROOT_ID OWNER MOUNTS CHECK HELPER_OPTION…`. `MOUNTS` repeats `INSIDE:SOURCE:SUBPATH:`. Word splitting
 * and globbing are off. An image is untrusted, so only a plain path becomes an option.
 */
const script = [
  "IFS= file=$1 image=$2 name=$3 root=$4 owner=$5 mounts=$6 check=$7; shift 7; unset NOTIFY_SOCKET;",
  enterFunction,
  copyFunction,
  resolveFunction,
  populateFunction,
  'paths=$(podman image inspect --format "{{range \\$path, \\$_ := .Config.Volumes}}{{println \\$path}}{{end}}" $image);',
  "printf '%s\\n' $paths | { ignore= others=; while read -r path; do [ $path ] || continue; path=$(realpath -ms /$path) rest=$mounts;",
  "while inside=${rest%%:*} rest=${rest#*:}; source=${rest%%:*} rest=${rest#*:}; subpath=${rest%%:*} rest=${rest#*:};",
  'do case $path/ in "$inside"/*) break;; esac; done;',
  'if [ $path = "$inside" ]; then :; elif [ $source ]; then ignore=--image-volume=ignore; (populate "$@") < /dev/null > /dev/null;',
  'else case $path in *[!A-Za-z0-9/._@+-]*) ;; *) others="$others --volume=$path";; esac; fi; done;',
  `echo ${volumeOptionsVariable}=` + "${ignore:+$ignore$others} > $file; }",
].join(" ");

/** Returns the start of the command that writes podman's options to a file. The file and `volumeArguments` follow. */
export function volumeCommand(host: Host): string[] {
  return (host.systemd == "user" ? unsharePrefix : [] as string[])
    .concat(["/bin/sh", "-efc", script, "image-volumes"]);
}

/** @param name The name of the container that is about to start. */
export function volumeArguments(
  item: Item,
  container: Container,
  image: string,
  name: string,
): string[] {
  const words = container.options.unquoted();
  const options: string[] = [];
  for (let i = 0; i < ownerFlags.length; i++) {
    const values = optionValues(words, ownerFlags[i]);
    for (let n = 0; n < values.length; n++) options.push(`${ownerFlags[i]}=${values[n]}`);
  }
  const mounts = new Mounts(container).all;
  let table = "";
  for (let i = 0; i < mounts.length; i++) {
    const mount = mounts[i];
    if (mount.inside.includes(":")) continue;
    table += `${mount.inside}:${mount.storesData ? `${mount.source}:${mount.subpath}` : ":"}:`;
    // Podman fills only an empty volume from the image, so that must happen before the subfolder is created.
    if (mount.storesData) options.push(mount.option);
  }
  const root = hasUserNamespace(item) ? item.properties.at("root_id").asInteger() : 0;
  const owner = hasServiceUser(item) ? optionValues(words, "--user")[0] : "";
  // The runtime obeys the image's annotations even for the helper container.
  const check = isConfined(item) ? checkingImages : "";
  // The table's last entry matches every path.
  return [image, `${name}.volume`, root.toString(), owner, `${table}:::`, check].concat(options);
}

/** Returns the `[Service]` lines that compute the options. */
export function imageVolumeLines(
  item: Item,
  container: Container,
  image: string,
  host: Host,
): string[] {
  if (!new Mounts(container).storeImageVolumes) return [];
  const words = quoteAll(volumeArguments(item, container, image, container.name));
  const file = volumeOptionsFile(container.name);
  return [
    `ExecStartPre=${quoteAll(volumeCommand(host))} ${file} ${words}`,
    `EnvironmentFile=-${file}`,
    `ExecStopPost=-rm -f ${file}`,
  ];
}
