# Describes the container's first process and its mounts.
awk -F '\t' '/^(Umask|Uid|Gid|Groups|CapEff|CapBnd|NoNewPrivs):/ { print $1, $2 }' /proc/1/status
tr '\0' '\n' < /proc/1/environ | sed 's/^HOSTNAME=[0-9a-f]\{12\}$/HOSTNAME=id/; s/=/: /; s/^/variable /'
echo "command: $(tr '\0' ' ' < /proc/1/cmdline)"
echo "directory: $(readlink /proc/1/cwd)"
echo "input: $(readlink /proc/1/fd/0 | tr -d 0-9)"
echo "user name: $(id -un)"
echo "low ports: $(cat /proc/sys/net/ipv4/ip_unprivileged_port_start)"
echo "ping groups: $(xargs < /proc/sys/net/ipv4/ping_group_range)"
echo "shared memory: $(df -k /dev/shm | awk 'END { print $2 }')"
for path in / /tmp /run /www /data /dev/shm; do
  echo "writable $path: $(touch $path/new && rm $path/new && echo yes)"
done
for path in /www /data; do echo "content $path: $(stat -c '%a %u:%g' $path) $(ls $path)"; done
echo "engine marker: $(ls /.dockerenv /run/.containerenv)"
