/**
 * Removes the working containers that builds leave after a power cut or a kill. They would keep their layers and their base image on the
 * disk.
 *
 * Podman cannot label a working container, but it stores a build's options with the container. Each build therefore declares an empty
 * secret, whose id has the host's boot id and the build's pid. Other users' containers have no such mark, and stay.
 */

/** A shell command that removes the containers of ended builds, and sets `$boot`. */
export const removingAbandoned = "boot=$(cat /proc/sys/kernel/random/boot_id); " +
  'for id in $(podman --log-level=error ps --all --external --no-trunc --format "{{.ID}} {{.Names}}" | sed -n "s/ .*working-container.*//p"); do ' +
  'mark=$(grep -aso "khutulun-build:[0-9a-f-]*:[0-9]*" "$(podman info --format "{{.Store.GraphRoot}}")"/*-containers/$id/userdata/buildah.json | head -n 1); [ -n "$mark" ] || continue; ' +
  '[ "${mark%:*}" = khutulun-build:$boot ] && [ -d /proc/${mark##*:} ] || podman rm --force $id > /dev/null || :; done; ';

/** The option that marks a build's containers, for the same shell as `removingAbandoned`. */
export const markOption = "--secret=id=khutulun-build:$boot:$$,src=/dev/null";
