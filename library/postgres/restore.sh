# Replaces the database with the dump in $DUMPS_DIR. The previous database is kept as DATABASE_replaced.
set -eu

dump="$DUMPS_DIR/database.dump"
if [ ! -f "$dump" ]; then
  echo "There is no dump. Restore a backup of dumps-0 first." >&2
  exit 1
fi

sql() {
  psql --no-psqlrc --quiet --dbname=postgres --set=ON_ERROR_STOP=1 --output=/dev/null --set=live="$DATABASE" \
    --set=owner="${DATABASE}_owner" --set=restored="${DATABASE}_restored" --set=replaced="${DATABASE}_replaced"
}

# The live database keeps serving while the dump is loaded, and is unchanged if the load fails.
sql <<'END'
DROP DATABASE IF EXISTS :"restored" WITH (FORCE);
CREATE DATABASE :"restored" OWNER :"owner" TEMPLATE template0;
END
pg_restore --dbname="${DATABASE}_restored" --single-transaction "$dump"
psql --no-psqlrc --quiet --dbname="${DATABASE}_restored" --command=ANALYZE

# A rename needs a database without sessions. Connections are allowed again even if the rename fails.
trap 'echo "ALTER DATABASE :\"live\" ALLOW_CONNECTIONS true" | sql' EXIT
trap 'exit 1' INT TERM
sql <<'END'
DROP DATABASE IF EXISTS :"replaced" WITH (FORCE);
ALTER DATABASE :"live" ALLOW_CONNECTIONS false;
SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = :'live';
BEGIN;
ALTER DATABASE :"live" RENAME TO :"replaced";
ALTER DATABASE :"restored" RENAME TO :"live";
ALTER DATABASE :"replaced" ALLOW_CONNECTIONS true;
COMMIT;
END
echo "Restored $DATABASE. The previous database is now ${DATABASE}_replaced."
