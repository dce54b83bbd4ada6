/** The step that builds an image as `docker build` would. */
import { Host, Item, Step } from "../../plugin-pdk/assemblyscript/mod";
import { containerMap, fnvHash } from "../_shared/inline_files";
import { markOption, removingAbandoned } from "./abandoned_builds";
import { BuildCache, labelOf, labelOptions } from "./build_cache";
import { checkedBuildPrefix, checkedRuntimeOption } from "./checked_build";
import { podmanRelease } from "./container_file";
import { isConfined } from "./image_check";
import { buildOptions, isFolder, nodeName, nodeNameOf, rebuildOf } from "./image_names";
import { storeStepKey } from "./image_store";
import { imagePrefix } from "./pulled_images";
import { sharedSecretsFolder } from "./step_secrets";
import { hasUserNamespace } from "./user_namespace";
import {
  builderOf,
  rootlessContext,
  rootlessFile,
  rootlessLock,
  rootlessPrefix,
  rootlessSecrets,
} from "./rootless_build";
import { listingOptions, unsafePattern } from "./unsafe_cache";

/**
 * `build LOCK OTHERS FILE TAG UNSAFE ARGUMENT...`
 *
 * 1. Builds with the same inputs share LOCK. The later builds only tag the first one's image, which is among OTHERS.
 * 2. A name without a registry means Docker Hub, unless the host has its own search list.
 * 3. FILE is the build file or its folder. If an instruction matches the pattern UNSAFE, the cache is not used.
 * 4. `RUN` stays in the step's control group, so that it has the step's limits and ends with the step. A signal would make podman leave
 *    its working containers behind, so a cancelled step kills only `RUN`, and lets the build fail.
 * 5. Docker's format keeps `SHELL`, `HEALTHCHECK` and `ONBUILD`.
 * 6. With `--pull=missing`, a pull is tried first. `--pull=newer` misses changes behind a mirror with a login, and podman 4.3 lacks it.
 */
const building: string =
  'exec >&2; lock=$1 others=$2 file=$3 tag=$4 unsafe=$5; shift 5; mkdir -p "${lock%/*}"; exec 9> "$lock"; flock 9; conf=$(mktemp); trap "rm -f \\"\\$lock\\" $conf" EXIT; trap "exit 143" TERM; ' +
  'for other in $others; do if podman tag "$other" "$tag" 2> /dev/null; then echo "The build of $other has the same inputs"; exit; fi; done; ' +
  'for own in ~/.config/containers/registries.conf /etc/containers/registries.conf /dev/null; do [ ! -r "$own" ] || break; done; ' +
  'sed "/^unqualified-search-registries *= *\\[ *]/d" "$own" > "$conf"; echo >> "$conf"; if ! grep -Eq "^ *(unqualified-search-|.registries[.])" "$conf"; then sed -i "1i unqualified-search-registries = [\\"docker.io\\"]" "$conf"; export CONTAINERS_REGISTRIES_CONF="$conf"; fi; ' +
  `if (export LC_ALL=C; grep -ash "" "$file" "$file/Containerfile" "$file/Dockerfile" | ${listingOptions} | grep -Eiqe "$unsafe"); then set -- --no-cache "$@"; fi; ` +
  'stop() { for _ in $(seq 40); do kill -0 $! || break; for pid in $(find "$at" -name cgroup.procs -exec cat {} +); do if grep -q "^NSpid:.*[0-9][^0-9][0-9]" /proc/$pid/status; then kill -9 $pid || :; fi; done; sleep 0.5; done; exit 143; }; ' +
  'detach=; if group=$(grep -o "^0::/.*/khutulun-step-.*" /proc/self/cgroup) && at=/sys/fs/cgroup${group#0::} && mkdir "$at/main" 2> /dev/null; then for pid in $(cat "$at/cgroup.procs"); do echo $pid 2> /dev/null > "$at/main/cgroup.procs" || :; done; set -- --cgroup-manager=cgroupfs "--cgroup-parent=${group#0::}/run" "$@"; detach=setsid; trap stop TERM; fi; ' +
  removingAbandoned +
  `set -- $detach podman build --format=docker --tag "$tag" ${markOption} "$@"; ` +
  'case "$* " in *" --pull=missing "*) "$@" --pull=always 9>&- & if wait $!; then exit; fi; echo "Retrying with the base images of this host"; esac; "$@" 9>&- & wait $!';

/** Appends the step, and returns its key. `podmanRelease()` must have been called before the first step. */
export function addBuild(item: Item, host: Host, name: string, cache: BuildCache | null): string {
  const sharedKey = storeStepKey(item, "buildStep");
  const key = sharedKey.length > 0 ? sharedKey : `build ${name}`;
  const offer = item.properties.objectOr("image_store");
  const scope = offer.booleanOr("hasPeers", false) ? " for all hosts" : "";
  const namespace = item.json.at("namespace").asText();
  const service = namespace == "default" ? item.service : `${namespace}/${item.service}`;
  const step = new Step(key, item.id, `build the image of ${item.id}${scope}`).owning(
    imagePrefix + name,
  ).lasting().fix(
    isConfined(item)
      ? "Fix the Containerfile and deploy again. If an image is refused, remove the setting from that image or use another image"
      : "Fix the Containerfile and deploy again, or make its base image available on this host",
  );
  // Without `--layers=false`, podman keeps an intermediate image for each instruction, even when it is unused.
  let options = [`--layers=${cache !== null}`];
  const isRootless = hasUserNamespace(item);
  if (isRootless) {
    step.owning(builderOf(item));
    // `RUN` gets the network access of any unprivileged process, which needs no helper program.
    options = ["--layers=true", "--network=host"].concat(labelOptions(nodeName(item)));
  } else if (cache === null) step.whole();
  else {
    // A failed build also leaves cached layers.
    step.owning(cache.resource).needingAll(cache.trim(item));
    options = options.concat(cache.options);
  }
  const file = item.artifacts.find("containerfile");
  const path = file === null ? "" : file.at("path").asText();
  const seenFile = isRootless ? rootlessFile : path;
  if (file !== null) options = options.concat(["--file", seenFile]).concat(buildOptions(file));
  // A rebuild must not succeed on the old base. A later build may run on a host that still has that base, or without the registry.
  if (
    rebuildOf(item) > 0 && item.properties.textOr("pull", "") != "never" &&
    !options.includes("--pull=always")
  ) {
    options.push(offer.booleanOr("isRebuild", false) ? "--pull=always" : "--pull=missing");
  }
  const context = isFolder(item.artifacts.find("context"))
    ? item.artifacts.at("context").at("path").asText()
    : path.substring(0, path.lastIndexOf("/"));
  const tag = name.substring(name.lastIndexOf(":"));
  const others = offer.textsOr("sameBuild", []);
  for (let i = 0; i < others.length; i++) others[i] = `localhost/${nodeNameOf(others[i])}${tag}`;
  const lock = isRootless ? rootlessLock : `${host.runtime}/build-${fnvHash(service + tag)}.lock`;
  const unsafe = unsafePattern(podmanRelease().number);
  const seenContext = isRootless ? rootlessContext : context;
  const checked = file === null ? seenContext : seenFile;
  const secrets = sharedSecretsFolder(key, item, host);
  const secretWords = secretOptions(isRootless ? rootlessSecrets : secrets, item);
  let prefix: string[] = isRootless
    ? rootlessPrefix(
      item,
      host,
      secretWords.length > 0 ? secrets : "",
      context,
      path,
      name,
      labelOf(nodeName(item)),
    )
    : [];
  if (isRootless && isConfined(item)) {
    prefix = prefix.concat(checkedBuildPrefix());
    options.push(checkedRuntimeOption);
  }
  step.exec(
    prefix.concat(["sh", "-ec", building, "build", lock, others.join(" "), checked, name, unsafe])
      .concat(
        options,
      )
      .concat(secretWords).concat([seenContext]),
  );
  return key;
}

function secretOptions(folder: string, item: Item): string[] {
  const login = item.properties.textOr("registry_login", "");
  const options: string[] = login == "" ? [] : [`--authfile=${folder}/${login}`];
  const secrets = containerMap(item, "build_secrets");
  const ids = secrets.keys();
  for (let i = 0; i < ids.length; i++) {
    options.push(`--secret=id=${ids[i]},src=${folder}/${secrets.at(ids[i]).asText()}`);
  }
  return options;
}
