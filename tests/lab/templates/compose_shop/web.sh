# Serves the application's version and the migrations in the database. The version "bad" exits at once.
[ "$VERSION" != bad ] || exit 1
mkdir -p /www/cgi-bin
cat > /www/cgi-bin/index.cgi <<'PAGE'
#!/bin/sh
rows=$(psql "$DATABASE_URL" -Atc "SELECT string_agg(DISTINCT version, ',') FROM migrations") || exit 1
printf 'Content-Type: text/plain\r\n\r\nversion %s, migrations %s\n' "$VERSION" "$rows"
PAGE
chmod +x /www/cgi-bin/index.cgi
busybox httpd -f -p 80 -h /www &
trap 'exit 0' INT TERM
wait
