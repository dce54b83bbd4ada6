# Starts Patroni with the PostgreSQL version of the existing data, or else with the newest installed version.
set -eu

# Debian keeps each version's programs outside PATH. Other distributions have one version, in PATH.
if [ -d /usr/lib/postgresql ]; then
  if [ -f "$DATA_DIR/postgres/PG_VERSION" ]; then
    version=$(cat "$DATA_DIR/postgres/PG_VERSION")
  else
    version=$(printf '%s\n' /usr/lib/postgresql/*/bin/postgres | cut -d / -f 5 | sort -n | tail -n 1)
  fi
  export PATRONI_POSTGRESQL_BIN_DIR="/usr/lib/postgresql/$version/bin"
fi

# A restarted member must catch up before it is ready again (see member.py).
rm -f /tmp/replicated

# A reload that arrives before Patroni has installed its handler must not stop Patroni.
trap '' HUP
exec patroni "$PATRONICTL_CONFIG_FILE"
