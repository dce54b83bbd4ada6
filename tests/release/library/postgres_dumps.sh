#!/bin/bash
# Runs dumps.py against the machine's PostgreSQL, while the newer version in the folder $1 is installed too.
# Run this as root, in a mount namespace and a PID namespace.
set -euo pipefail

old=$(echo /usr/lib/postgresql/*)
mount -t tmpfs tmpfs /mnt
mkdir /mnt/{old,new,library,dumps}
mount --bind "$old" /mnt/old
mount --bind "$1" /mnt/new
cp "$(dirname "$0")"/../../../library/postgres/*.py /mnt/library
for each in /usr/lib/postgresql /etc/postgresql /var/tmp; do mount -t tmpfs tmpfs $each; done
mkdir "$old" /usr/lib/postgresql/18
mount --bind /mnt/old "$old"
mount --bind /mnt/new /usr/lib/postgresql/18

cd /mnt
export PGHOST=/mnt PGUSER=postgres DUMPS_DIR=/mnt/dumps DATABASE=app
server() { setpriv --reuid=postgres --regid=postgres --clear-groups "$old/bin/$1" -D /mnt/data "${@:2}" > /dev/null; }
dumps() { /usr/bin/python3 -B library/dumps.py "$@" >&2; }
sql() { psql -XqAt --set=ON_ERROR_STOP=1 app --command "$1"; }
trial() { dumps trial dumps && echo "the trial runs the server's version"; }
server initdb --no-sync --locale=C.UTF-8
server pg_ctl start --log=/mnt/log --options="-F -h '' -k /mnt"
createdb app
# These rows load only into the server's version. Their text must survive the filter for newer dumps.
sql "CREATE TABLE rows (line text CHECK (current_setting('server_version_num')::int / 10000 = ${old##*/}));
  INSERT INTO rows SELECT 'SET transaction_timeout = 0;' FROM generate_series(1, 3)"

dumps write
"$old/bin/pg_restore" --list dumps/database.dump > /dev/null && echo "the server's pg_restore reads the dump"
sql 'DELETE FROM rows'
dumps load
echo "rows after a load: $(sql 'SELECT count(*) FROM rows')"
trial

/usr/lib/postgresql/18/bin/pg_dump --format=custom --compress=0 --file=dumps/database.dump app
sql 'DELETE FROM rows'
dumps load
echo "rows after a load of the newer dump: $(sql 'SELECT count(*) FROM rows')"
trial

truncate --size=-40 dumps/database.dump
dumps load || echo "rows after a load of a truncated dump: $(sql 'SELECT count(*) FROM rows')"
