name: podman
version: 0.2.0
contract: 2
description: Runs podman containers as ordinary systemd units
realises:
  nodes: ["org.khutulun:1.0::Container", "org.khutulun:1.0::Network", "org.khutulun:1.0::Pod"]
commands:
  - observe: [podman, --version]
  - observe: [podman, info, --format, "*"]
  - observe: [podman, image, inspect, --format, "*", "/[^-].*/", "**"]
  - observe: [
      sh,
      -ec,
      &check 'name=$1; shift; parts=$(podman image inspect --format ''image {{println .ID}}{{range .RepoDigests}}image {{println .}}{{end}}{{range .RepoTags}}image {{println .}}{{end}}{{range $key, $_ := .Annotations}}annotation {{println (printf `%q` $key)}}{{end}}{{range $key, $_ := .Labels}}label {{println (printf `%q` $key)}}{{end}}{{range .Config.Env}}{{if eq (len (split . `=`)) 1}}inherited variable {{println (printf `%q` .)}}{{end}}{{end}}'' "$@"); printf "%s\n" "$parts" | while read -r part; do case $part in image?*) image=${name:-${part#image }}; continue;; annotation??org.opencontainers.image.*|annotation??org.label-schema.*|annotation??com.docker.*|annotation??vnd.docker.*|annotation??moby.buildkit.*|annotation??com.redhat.*|annotation??com.vmware.*|annotation??dev.chainguard.*|annotation??io.artifacthub.*|annotation??io.buildah.*|annotation??io.buildpacks.*|annotation??io.k8s.*|annotation??io.openshift.*|label??io.containers.capabilities?) continue;; annotation*.*|label??io.containers.*|label??PODMAN_*) ;; annotation*|label*|"") continue;; esac; echo "Error: The image $image has the $part, which a confined namespace does not allow" >&2; exit 65; done',
      observe-image,
      "*",
      "/[^-].*/",
    ]
  - change: [sh, -ec, *check, check-image, "*", "/[^-].*/"]
  - change: [podman, pull, "/[^-].*/"]
  - change: [podman, pull, "/--authfile=.+/", "/[^-].*/"]
  - change: [
      flock,
      "/\\/.+\\.images\\.lock/",
      sh,
      -c,
      'podman load --input "$1" && podman tag "$2" "$3"',
      load,
      "/\\/.*/",
      "/[^-].*/",
      "/[^-].*/",
    ]
  - change: [flock, "/\\/.+\\.images\\.lock/", podman, tag, "/[^-].*/", "/[^-].*/"]
  - change: [flock, "/\\/.+\\.images\\.lock/", podman, image, rm, "/[^-].*/"]
  - change: [
      sh,
      -ec,
      'exec >&2; lock=$1 others=$2 file=$3 tag=$4 unsafe=$5; shift 5; mkdir -p "${lock%/*}"; exec 9> "$lock"; flock 9; conf=$(mktemp); trap "rm -f \"\$lock\" $conf" EXIT; trap "exit 143" TERM; for other in $others; do if podman tag "$other" "$tag" 2> /dev/null; then echo "The build of $other has the same inputs"; exit; fi; done; for own in ~/.config/containers/registries.conf /etc/containers/registries.conf /dev/null; do [ ! -r "$own" ] || break; done; sed "/^unqualified-search-registries *= *\[ *]/d" "$own" > "$conf"; echo >> "$conf"; if ! grep -Eq "^ *(unqualified-search-|.registries[.])" "$conf"; then sed -i "1i unqualified-search-registries = [\"docker.io\"]" "$conf"; export CONTAINERS_REGISTRIES_CONF="$conf"; fi; if (export LC_ALL=C; grep -ash "" "$file" "$file/Containerfile" "$file/Dockerfile" | sed -E ''/^\s*(#|$)/d'' | sed -Ez ''s/[\`][ \t\r]*\n//g'' | grep -Eao -e "<<|--([^[:space:]\"''\\]|[\\].|\"[^\"]*\"|''[^'']*'')+" | tr -d "\"''"''\\'' | sed -En ''/<</p; /--mount=/I { /[=,]type=(bind|cache|secret|ssh|tmpfs)(,|$)/! s/$/,type=implicit/; p }'' | grep -Eiqe "$unsafe"); then set -- --no-cache "$@"; fi; stop() { for _ in $(seq 40); do kill -0 $! || break; for pid in $(find "$at" -name cgroup.procs -exec cat {} +); do if grep -q "^NSpid:.*[0-9][^0-9][0-9]" /proc/$pid/status; then kill -9 $pid || :; fi; done; sleep 0.5; done; exit 143; }; detach=; if group=$(grep -o "^0::/.*/khutulun-step-.*" /proc/self/cgroup) && at=/sys/fs/cgroup${group#0::} && mkdir "$at/main" 2> /dev/null; then for pid in $(cat "$at/cgroup.procs"); do echo $pid 2> /dev/null > "$at/main/cgroup.procs" || :; done; set -- --cgroup-manager=cgroupfs "--cgroup-parent=${group#0::}/run" "$@"; detach=setsid; trap stop TERM; fi; boot=$(cat /proc/sys/kernel/random/boot_id); for id in $(podman --log-level=error ps --all --external --no-trunc --format "{{.ID}} {{.Names}}" | sed -n "s/ .*working-container.*//p"); do mark=$(grep -aso "khutulun-build:[0-9a-f-]*:[0-9]*" "$(podman info --format "{{.Store.GraphRoot}}")"/*-containers/$id/userdata/buildah.json | head -n 1); [ -n "$mark" ] || continue; [ "${mark%:*}" = khutulun-build:$boot ] && [ -d /proc/${mark##*:} ] || podman rm --force $id > /dev/null || :; done; set -- $detach podman build --format=docker --tag "$tag" --secret=id=khutulun-build:$boot:$$,src=/dev/null "$@"; case "$* " in *" --pull=missing "*) "$@" --pull=always 9>&- & if wait $!; then exit; fi; echo "Retrying with the base images of this host"; esac; "$@" 9>&- & wait $!',
      build,
      "/\\/.+\\/build-\\w+\\.lock/",
      "*",
      "*",
      "/[^-].*/",
      "**",
    ]
  - change: [
      sh,
      -ec,
      'exec >&2; top=/var/lib/containers/khutulun-builds/$3 context=$7 file=$8 tag=$9; mkdir -p "$top"; chmod 700 "${top%/*}"; chmod 755 "$top"; cd "$top"; exec 8> lock; flock 8; trap "rm -rf $top/work" EXIT; trap "kill -9 \$!; wait; exit 143" TERM; rm -rf work; mkdir -p home run work; cp -a --reflink=auto "$context/." work/context; [ -z "$file" ] || cp "$file" work/Containerfile; chown -Rh "$3:$3" work; chown "$3:$3" home; unshare --pid --kill-child --mount-proc --propagation=slave sh -ec "$@" 8>&- & wait $!; test "$(find work/image ! -type f -printf %y)" = d; link=$(echo "${tag#*/}" | tr : .); ln -sfT work/image "$link"; id=$(podman pull --quiet "dir:$link"); rm "$link"; podman tag "$id" "$tag"; podman untag "$id" "localhost/$link" 2> /dev/null || :',
      build,
      &isolating 'user=$1 root=$2 data=$3 secrets=$4; shift 6; mount -t tmpfs -o "mode=700,uid=$user,gid=$user" tmpfs run; [ ! -d "$secrets" ] || cp -r "$secrets" run/secrets; chown -R "$user:$user" run; echo "$user:$((root + 1)):65535" > ids; chmod 644 ids; for file in /etc/subuid /etc/subgid; do [ -e $file ] || install -m 644 /dev/null $file; mount --bind ids $file; done; for folder in "$data" /home /tmp /var/tmp /dev/shm; do [ ! -d "$folder" ] || mount -t tmpfs tmpfs "$folder"; done; mkdir /tmp/build; mount --no-canonicalize --rbind . /tmp/build; cd /tmp/build; mount --make-rshared /; setpriv "--reuid=$user" "--regid=$user" --clear-groups sh -ec "$0" "$@"; exit',
      &unprivileged 'export HOME=/tmp/build/home XDG_RUNTIME_DIR=/tmp/build/run TMPDIR=/tmp/build/home/tmp STORAGE_DRIVER=overlay; label=$1; shift; mkdir -p ~/tmp ~/.config/containers; printf "%s\n" "[engine]" "cgroup_manager=\"cgroupfs\"" "events_logger=\"none\"" > ~/.config/containers/containers.conf; podman --log-level=error ps --all --external --quiet | xargs -r podman rm --force > /dev/null; podman images --quiet --sort=created "--filter=label=$label" | uniq | tail -n +8 | xargs -r podman image rm --force > /dev/null 2>&1 || :; "$@"; podman push --quiet --remove-signatures "$0" dir:/tmp/build/work/image',
      "/[1-9]\\d+/",
      "/[1-9]\\d+/",
      "**",
    ]
  - change: [
      sh,
      -ec,
      &stage 'kind=$1 source=$2 tag=$3 name=$4 lock=$5; shift 5; top=/var/lib/containers/khutulun-staging; mkdir -p $top; chmod 700 $top; exec 6< $top; flock 6; for old in $top/*; do flock -n "$old" rm -rf "$old" || :; done; store=$(mktemp -d $top/XXXXXX) turn=; trap "cd /; rm -rf $store \$turn" EXIT; trap "exit 143" HUP INT TERM; exec 7< $store; flock 7; exec 6<&-; cd $store; staged() { TMPDIR=$store unshare --mount podman --root=$store/root --runroot=$store/run --tmpdir=$store/tmp --events-backend=none --storage-driver=$driver "$@"; }; driver=overlay; staged images > /dev/null 2>&1 || { rm -rf root run tmp; driver=vfs; }; if [ $kind = build ]; then cp -R --reflink=auto "$source" copy; test "$(find copy ! -type f -printf %y)" = d; kind=dir source=copy; fi; if [ $kind != registry ]; then link=$(echo "${tag#*/}" | tr : .); ln -s "$source" "$link"; source=$kind:$link extra=localhost/$link; fi; id=$(staged pull "$@" "$source"); (podman() { staged "$@"; }; set -- "$name" "$id"; name=$1; shift; parts=$(podman image inspect --format ''image {{println .ID}}{{range .RepoDigests}}image {{println .}}{{end}}{{range .RepoTags}}image {{println .}}{{end}}{{range $key, $_ := .Annotations}}annotation {{println (printf `%q` $key)}}{{end}}{{range $key, $_ := .Labels}}label {{println (printf `%q` $key)}}{{end}}{{range .Config.Env}}{{if eq (len (split . `=`)) 1}}inherited variable {{println (printf `%q` .)}}{{end}}{{end}}'' "$@"); printf "%s\n" "$parts" | while read -r part; do case $part in image?*) image=${name:-${part#image }}; continue;; annotation??org.opencontainers.image.*|annotation??org.label-schema.*|annotation??com.docker.*|annotation??vnd.docker.*|annotation??moby.buildkit.*|annotation??com.redhat.*|annotation??com.vmware.*|annotation??dev.chainguard.*|annotation??io.artifacthub.*|annotation??io.buildah.*|annotation??io.buildpacks.*|annotation??io.k8s.*|annotation??io.openshift.*|label??io.containers.capabilities?) continue;; annotation*.*|label??io.containers.*|label??PODMAN_*) ;; annotation*|label*|"") continue;; esac; echo "Error: The image $image has the $part, which a confined namespace does not allow" >&2; exit 65; done); case $kind:$source in registry:*@*) extra=;; registry:*) found=$(staged image inspect --format "{{index .RepoDigests 0}}@{{.Digest}}" "$id"); source=${found%%@*}@${found##*@} extra=$source; turn=$top/$(echo "$source" | sha256sum | cut -c -32); exec 6> $turn; flock 6; names=$(podman images --format "{{range .Names}}{{println .}}{{end}}"); ! echo "$names" | grep -Fqx "$source" || extra=;; esac; rm -rf root; id=$(podman pull --quiet "$@" "$source"); case $tag in *@*) ;; *) flock "$lock" podman tag "$id" "$tag";; esac; [ -z "$extra" ] || flock "$lock" podman untag "$id" "$extra" 2> /dev/null || :',
      stage-image,
      "/registry|oci|dir/",
      "/[^-].*/",
      "/[^-].*/",
      "*",
      "/\\/.+\\.images\\.lock/",
    ]
  - change: [
      sh,
      -ec,
      *stage,
      stage-image,
      registry,
      "/[^-].*/",
      "/[^-].*/",
      "*",
      "/\\/.+\\.images\\.lock/",
      "/--authfile=.+/",
    ]
  - change: [
      sh,
      -ec,
      'staging=$1 lock=$2; shift 2; exec >&2; top=/var/lib/containers/khutulun-builds/$3 context=$7 file=$8 tag=$9; mkdir -p "$top"; chmod 700 "${top%/*}"; chmod 755 "$top"; cd "$top"; exec 8> lock; flock 8; trap "rm -rf $top/work" EXIT; trap "kill -9 \$!; wait; exit 143" TERM; rm -rf work; mkdir -p home run work; cp -a --reflink=auto "$context/." work/context; [ -z "$file" ] || cp "$file" work/Containerfile; chown -Rh "$3:$3" work; chown "$3:$3" home; unshare --pid --kill-child --mount-proc --propagation=slave sh -ec "$@" 8>&- & wait $!; sh -ec "$staging" stage-image build "$top/work/image" "$tag" "$tag" "$lock"',
      build,
      *stage,
      "/\\/.+\\.images\\.lock/",
      *isolating,
      *unprivileged,
      "/[1-9]\\d+/",
      "/[1-9]\\d+/",
      "**",
    ]
  - change: [rm, -rf, --one-file-system, "/\\/var\\/lib\\/containers\\/khutulun-builds\\/\\d+/"]
  - observe: [
      podman,
      images,
      --quiet,
      --sort=created,
      --filter=dangling=true,
      "/--filter=label=.+/",
    ]
  - change: [
      sh,
      -ec,
      'boot=$(cat /proc/sys/kernel/random/boot_id); for id in $(podman --log-level=error ps --all --external --no-trunc --format "{{.ID}} {{.Names}}" | sed -n "s/ .*working-container.*//p"); do mark=$(grep -aso "khutulun-build:[0-9a-f-]*:[0-9]*" "$(podman info --format "{{.Store.GraphRoot}}")"/*-containers/$id/userdata/buildah.json | head -n 1); [ -n "$mark" ] || continue; [ "${mark%:*}" = khutulun-build:$boot ] && [ -d /proc/${mark##*:} ] || podman rm --force $id > /dev/null || :; done; podman image prune --force "--filter=label=$1"',
      prune,
      "/org.khutulun.build=.+/",
    ]
  - change: [
      sh,
      -ec,
      'cd "$(mktemp -d)"; trap "rm -r $PWD" EXIT; link=$(echo "${3#*/}" | tr : .); ln -s "$2" "$link"; id=$(podman pull "$1:$link"); podman tag "$id" "$3"; podman untag "$id" "localhost/$link" 2>/dev/null || :',
      load,
      "/oci|dir/",
      "/\\/.*/",
      "/[^-].*/",
    ]
  - attach: [
      sh,
      -ec,
      'cd "$1"; exec podman save --quiet --format=oci-dir --uncompressed --output=. "$2"',
      export,
      "/\\/.*/",
      "/[0-9a-f]+/",
    ]
  - attach: [
      sh,
      -ec,
      'cd "$1"; exec podman push --quiet --remove-signatures "$2" dir:.',
      export,
      "/\\/.*/",
      "/[0-9a-f]+/",
    ]
  - attach: [
      sh,
      -ec,
      'cd "$1"; podman save --quiet --format=oci-dir --uncompressed --output=. "$2"; rm index.json; exec podman push --quiet --remove-signatures --format=v2s2 "$2" oci:.',
      export,
      "/\\/.*/",
      "/[0-9a-f]+/",
    ]
  - change: [podman, image, rm, "/[^-].*/"]
  - change: [podman, rm, --force, --volumes, --ignore, "/[^-].*/"]
  - change: [podman, volume, rm, "/[^-].*/"]
  - change: [sh, "/\\/.+\\.volumes\\.sh/", "/keep|move/"]
  - change: [podman, pod, rm, "/[^-].*/"]
  - observe: [podman, network, exists, "/[^-].*/"]
  - change: [podman, network, create, &isolate "/--opt=isolate=(true|false)/", "/[^-].*/"]
  - change: [podman, network, create, *isolate, "/--(internal|subnet=.+)/", "/[^-].*/"]
  - change: [podman, network, create, *isolate, --internal, "/--subnet=.+/", "/[^-].*/"]
  - observe: [nft, list, table, inet, "*"]
  - change: [
      sh,
      -ec,
      'command -v nft > /dev/null || exit 0; bridge=$(podman network inspect --format "{{.NetworkInterface}}" "$1"); nft "add table inet $2; delete table inet $2; table inet $2 { chain forward { type filter hook forward priority -10; ct state established,related accept; ct status dnat accept; oifname $bridge iifname != $bridge drop; }; }"',
      isolate,
      "/[^-].*/",
      '/khutulun\.isolated\.\w+/',
    ]
  - change: [
      nft,
      '/add table inet khutulun\.isolated\.\w+; delete table inet khutulun\.isolated\.\w+/',
    ]
  - change: [
      sh,
      -c,
      'nft "add table inet $1; delete table inet $1; table inet $1 { chain prerouting { type filter hook prerouting priority -300; iifname != lo ip daddr 127.0.0.0/8 drop; }; }"',
      load,
      '/khutulun\.[\w.-]+\.loopback/',
    ]
  - change: [
      sh,
      -c,
      '! command -v nft > /dev/null || nft "add table inet $1; delete table inet $1"',
      unload,
      '/khutulun\.[\w.-]+\.loopback/',
    ]
  - change: [
      podman,
      network,
      create,
      *isolate,
      --disable-dns,
      "/--interface-name=.+/",
      "/--opt=mtu=\\d+/",
      "/--subnet=.+/",
      "/--ip-range=.+/",
      "/--gateway=.+/",
      "/[^-].*/",
    ]
  - change: [
      podman,
      network,
      create,
      *isolate,
      --internal,
      --disable-dns,
      "/--interface-name=.+/",
      "/--opt=mtu=\\d+/",
      "/--subnet=.+/",
      "/--ip-range=.+/",
      "/--gateway=.+/",
      "/[^-].*/",
    ]
  - change: [
      podman,
      network,
      create,
      *isolate,
      "/--opt=mtu=\\d+/",
      "/--subnet=.+/",
      "/--ip-range=.+/",
      "/--gateway=.+/",
      "/[^-].*/",
    ]
  - change: [
      podman,
      network,
      create,
      *isolate,
      --internal,
      "/--opt=mtu=\\d+/",
      "/--subnet=.+/",
      "/--ip-range=.+/",
      "/--gateway=.+/",
      "/[^-].*/",
    ]
  - change: [
      sh,
      -ec,
      'umask 077; mkdir -p "${0%/*}"; new=${0%/*}.${0##*/}; if [ $# = 0 ]; then rm -f "$0"; else printf "%s\n" "$@" > "$new"; mv "$new" "$0"; fi; pid=$(grep -s . "${0%/*}/aardvark.pid") || exit 0; if grep -qs aardvark "/proc/$pid/comm"; then kill -HUP "$pid"; fi',
      "/\\/run\\/containers\\/networks\\/aardvark-dns\\/[^\\/]+\\.remote%int/",
      "**",
    ]
  - change: [
      sh,
      -ec,
      'umask 077; folder=$1/containers/networks marks=$1/$2.withheld file=$1/containers/networks/aardvark-dns/$2 suffix=; shift 2; if [ $0 = withhold ]; then suffix=.withheld; mkdir -p "$marks"; fi; for each; do if [ $0 = withhold ]; then echo KHUTULUN_ALIAS_SUFFIX=$suffix > "$marks/${each%%,*}"; else rm -f "$marks/${each%%,*}"; fi; done; rmdir "$marks" 2> /dev/null || :; [ -d "$folder" ] || exit 0; exec 9>> "$folder/aardvark.lock"; flock 9; [ -e "$file" ] || file=$file%int; [ -e "$file" ] || exit 0; gone= late=; while { command exec 8< "$file"; } 2> /dev/null; do old=$(cat /proc/self/fd/8); new=$(printf "%s\n" "$old" "$late" | GONE=$gone GIVEN="$*" awk -F "[ ]" -v "suffix=$suffix" ''BEGIN { split(ENVIRON["GIVEN"], given); for (i in given) { split(given[i], names, ","); of[names[1]] = given[i] } split(ENVIRON["GONE"], ids, " "); for (i in ids) gone[ids[i]] } !NF || $1 in gone { next } NF > 3 && split($4, has, ",") && has[1] in of { list = "," $4 ","; if (!suffix) gsub(/[.]withheld,/, ",", list); count = split(of[has[1]], names, ","); for (i = 2; i <= count; i++) { while (suffix && (at = index(list, "," names[i] ","))) list = substr(list, 1, at + length(names[i])) suffix substr(list, at + length(names[i]) + 1); if (!suffix && !index(list, "," names[i] ",")) list = list names[i] "," } $4 = substr(list, 2, length(list) - 2) } { print }''); late= now=$old; case $new in "$old") ;; *" "*" "*) printf "%s\n" "$new" > "$folder/aardvark.new"; mv "$folder/aardvark.new" "$file";; *) rm -f "$file";; esac; until seen=$now; sleep 0.1; now=$(cat /proc/self/fd/8); [ "$now" = "$seen" ]; do :; done; if [ "$now" = "$old" ]; then [ -n "$gone" ] && [ "$new" != "$old" ] || break; elif [ "$new" != "$old" ]; then gone="$gone $(printf "%s\n" "$old" | grep -vxF -e "$now" | cut -d " " -f 1)"; late=$(printf "%s\n" "$now" | grep -vxF -e "$old" || :); fi; done; pid=$(grep -s . "$folder/aardvark-dns/aardvark.pid") || exit 0; if grep -qs aardvark "/proc/$pid/comm"; then kill -HUP "$pid" 2> /dev/null || :; fi',
      "/publish|withhold/",
      '/\/run|\/run\/user\/\d+/',
      '/khutulun\.[^\/]+/',
      "**",
    ]
  - change: [systemctl, stop, "/khutulun\\..+\\.service/"]
  - observe: [bridge, fdb, show, dev, "/vxlan-\\d+/"]
  - change: [ip, address, flush, dev, "/podman-\\d+/"]
  - change: [
      bridge,
      fdb,
      "/append|del/",
      "00:00:00:00:00:00",
      dev,
      "/vxlan-\\d+/",
      dst,
      "/[\\da-f.:]+/",
    ]
  - change: [
      sh,
      -ec,
      'root=$(mktemp -d); podman run --rm --replace "--name=$1.release" "--network=$1" --rootfs "$root" /none 2> /dev/null || :; podman rm --force --ignore "$1.release"; rm -rf --one-file-system "$root"; subnet=$(podman network inspect --format "{{range .Subnets}}{{.Subnet}}{{end}}" "$1" 2> /dev/null | tr . _); nft list chains inet 2> /dev/null | grep -owE "nv_[0-9a-f]+_${subnet%/*}_nm${subnet#*/}(_dnat)?" | xargs -rn 1 nft delete chain inet netavark 2> /dev/null || :',
      release,
      "/[^-].*/",
    ]
  - change: [podman, network, rm, "/[^-].*/"]
  - change: [
      sh,
      -ec,
      'folder=$1/containers/networks/aardvark-dns; rm -f "$folder/$2" "$folder/$2%int"; pid=$(grep -s . "$folder/aardvark.pid") || exit 0; if grep -qs aardvark "/proc/$pid/comm"; then kill -HUP "$pid" 2> /dev/null || :; fi',
      forget,
      '/\/run|\/run\/user\/\d+/',
      '/khutulun\.[^\/]+/',
    ]
  - observe: [podman, container, "/inspect|exists|ls/", "**"]
  - observe: [podman, update, --help]
  - observe: [systemctl, "/is-(active|enabled)/", --quiet, --, "*"]
  - observe: [systemctl, --user, "/is-(active|enabled)/", --quiet, --, "*"]
  - change: [podman, stop, "/[^-].*/"]
  - change: [podman, update, --restart=no, "/[^-].*/"]
  - change: [podman, rename, "/[^-].*/", "/.+\\.before/"]
  - observe: [id, "/-un|-Z/"]
  - observe: [stat, -L, --format=%C, --, "*"]
  - observe: [semodule, --list-modules]
  - observe: [ip, address, show, to, "*"]
  - observe: [iptables, -w, -S]
  - change: [
      sh,
      -c,
      '{ echo "*filter"; iptables -w -S | grep -F "\"$0 " | sed s/^-A/-D/; printf "%s\n" "$@" COMMIT; } | iptables-restore -w --noflush',
      "/khutulun\\..+/",
      "**",
    ]
  - observe: [iptables, -w, -t, nat, -S]
  - observe: [nft, --handle, "/list (table inet netavark|chain inet netavark POSTROUTING)/"]
  - observe: [podman, network, ls, --format, "*"]
  - observe: [
      grep,
      -RlsE,
      "*",
      "--include=*.conf",
      /etc/sysctl.conf,
      /etc/sysctl.d,
      /run/sysctl.d,
      /usr/local/lib/sysctl.d,
      /usr/lib/sysctl.d,
      /etc/ufw/sysctl.conf,
    ]
  - change: [nft, delete, chain, inet, netavark, '/nv_\w+/']
  - change: [nft, '/delete rule inet netavark nv_[\w ;]+/']
  - change: [iptables, -w, -t, nat, -D, '/NETAVARK-DN-\w+/', "**"]
  - change: [
      sh,
      -c,
      'ports() { for index in $(nsenter --target "${1#*:}" --net ip -oneline link show type veth 2> /dev/null | grep -o "@if[0-9]*" | cut -c 4-); do port=$(grep -lsx "$index" /sys/class/net/*/ifindex); echo "${port%/*}"; done; }; ids= hairpins=; for each; do ids="$ids ${each%:*}"; for port in $(ports "$each"); do ! grep -qs 1 "$port/brport/hairpin_mode" || hairpins="$hairpins $each"; done; done; podman network reload $ids > /dev/null; status=$?; for each in $hairpins; do for port in $(ports "$each"); do ip link set dev "${port##*/}" type bridge_slave hairpin on; done; done; exit $status',
      reload,
      '/[\da-f]+:\d+/',
      "**",
    ]
  - change: [
      sh,
      -ec,
      'pid=$(cat "$1"); grep -q aardvark "/proc/$pid/comm"; kill -HUP "$pid"; touch -c "$1"',
      reload-dns,
      /run/containers/networks/aardvark-dns/aardvark.pid,
    ]
  - change: [rm, -f, '/\/run\/user\/\d+\/containers\/networks\/aardvark-dns\/aardvark\.pid/']
  - change: [rm, -f, /run/containers/networks/aardvark-dns/aardvark.pid]
  - observe: [cat, "/\\/etc\\/sub[ug]id/"]
  - observe: [df, --block-size=1, --output=avail, "*"]
  - observe: [systemctl, is-active, firewalld, netavark-firewalld-reload]
  - observe: [ip, -brief, link, show, type, vxlan]
  - observe: [ufw, show, added]
  - observe: [firewall-cmd, --list-all-zones]
  - attach: [
      sh,
      -ec,
      '(umask 077; printf %s "$SCRIPT" > "$0.sh"; printf %s "$VARIABLES" > "$0.list"); unset SCRIPT VARIABLES; exec systemd-run "$@"',
      "**",
    ]
  - attach: [podman, exec, "**"]
  - attach: [journalctl, "**"]
reads:
  - "{units}/{name}.service"
  - /usr/lib/systemd/system-generators
  - /etc/systemd/system/khutulun-names.service
  - "{data}/khutulun.images"
  - /run/containers/networks/aardvark-dns/*
  - /run/user/*/containers/networks/aardvark-dns/*
  - /run/containers/networks
  - /run/containers/networks/aardvark-dns
  - /run/user/*/containers/networks/aardvark-dns
  - /run/containers/networks/firewall/firewall-driver
  - /run/containers/storage/*-containers/*/userdata/resolv.conf
  - /etc/resolv.conf
  - /run/systemd/resolve/resolv.conf
  - /run/NetworkManager/no-stub-resolv.conf
  - /proc/*/comm
  - /proc/sys/net/ipv4/ip_forward
  - /run/*.withheld
  - /run/user/*/*.withheld
  - /usr/local/lib/systemd/system-generators
  - /usr/local/bin
  - /usr/local/sbin
  - /proc/sys/net/ipv4/ip_unprivileged_port_start
  - /etc/firewalld/firewalld.conf
  - /etc/ufw/ufw.conf
  - /sys/fs/cgroup/cgroup.controllers
  - /sys/fs/selinux/enforce
writes:
  - "{quadlets}/{name}.container"
  - "{data}/khutulun.images/*"
  - "{data}/{name}.volumes.sh"
  - "{runtime}/files/{name}"
calls: [process, systemd]
sees: service
limits: { deadline: 60 s, memory: 128 MiB }
host_checks:
  doctor: { programs: [newuidmap, ip, crun] }
  checkDrift: { resources: ["other:container:ran", "rule:iptables:"] }
  requirements:
    podman: { programs: [podman], version: "4.3", apt: podman, dnf: podman }
    rootless_builds:
      feature: builds with user_namespace
      optional: true
      programs: [newuidmap]
      apt: uidmap
      dnf: shadow-utils
    across_hosts:
      feature: networks with across_hosts
      optional: true
      programs: [podman, ip, bridge]
      version: "4.6" # Earlier versions cannot be given the name of the bridge.
      apt: iproute2
      dnf: iproute
      kernel_module: vxlan
