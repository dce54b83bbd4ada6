# Post-install script: restarts running agents, so that they use the newly installed program.
case $1 in configure | 1 | 2) ;; *) exit 0 ;; esac

upgrade() {
  manager=; [ "$1" = system ] || manager=--user
  case $(as_owner systemctl $manager is-active khutulun.service 2>/dev/null) in active | activating | reloading) ;; *) return ;; esac
  as_owner "$program" install --mode "$1" 2>&1 ||
    echo "The agent is not responding yet. Services keep running. To diagnose, run: khutulun doctor"
}

# Administrators and image builders can forbid service restarts through policy-rc.d.
if [ -x /usr/sbin/policy-rc.d ]; then
  /usr/sbin/policy-rc.d khutulun restart
  [ $? != 101 ] || exit 0
fi
each_agent upgrade
if [ -d /run/systemd/system ] && grep -qs '^ExecStart=/usr/local/bin/khutulun ' /etc/systemd/system/khutulun.service; then
  echo "The agent of this host runs /usr/local/bin/khutulun. To switch to the packaged program, run: $program install"
fi
exit 0
