# Pre-removal script: uninstalls the agents, which cannot run without the program. Skipped on upgrades. Services keep
# running.
case $1 in remove | 0) ;; *) exit 0 ;; esac

state=$(sed -n 's/^ExecStart=.* --state \([^ ]*\).*/\1/p' /etc/systemd/system/khutulun.service 2>/dev/null)
uninstall() { as_owner "$program" uninstall --mode "$1" 2>&1 || echo "Could not uninstall the agent (mode $1)"; }
each_agent uninstall

# Remove the unpacked program from the cache, unless an agent from another installation is using the cache.
if ! ls -l /proc/[0-9]*/exe 2>/dev/null | grep -q ' /var/cache/khutulun/'; then rm -rf /var/cache/khutulun; fi

left=
for each in /etc/khutulun /var/lib/khutulun $state; do
  [ ! -e "$each" ] || left="$left $each"
done
[ -z "$left" ] || echo "Not removed (this host's keys, service data and cluster state):$left"
units=$(systemctl list-units --plain --no-legend --type=service --state=active 'khutulun.*.*' 2>/dev/null | wc -l)
[ "$units" = 0 ] || echo "$units service units keep running: systemctl list-units 'khutulun.*'"
exit 0
