#!/bin/sh
# Starts PostgreSQL. Data that was written on another host comes from a backup, in which only the dump is consistent.
set -eu
PATH=$(echo /usr/lib/postgresql/*/bin):$PATH
export PGDATA="$DATA/cluster"

if [ "$(cat "$DATA/host" 2>/dev/null)" != "$(hostname)" ]; then
  rm -rf "$PGDATA"
  initdb --no-sync --auth-local=peer
  echo "host all all all scram-sha-256" > "$PGDATA/pg_hba.conf"
  echo "local all all peer" >> "$PGDATA/pg_hba.conf"
  pg_ctl start --options="-k /tmp -c listen_addresses="
  if [ -f "$DATA/dump.sql" ]; then
    psql --quiet --file="$DATA/dump.sql"
  else
    psql --command="create role blue login password 'blue-1'; create role green login password 'green-1';
      create table rows (id text primary key); grant all on rows to blue, green"
  fi
  pg_ctl stop
  hostname > "$DATA/host"
  sync
fi
exec postgres -k /tmp -c listen_addresses=0.0.0.0
