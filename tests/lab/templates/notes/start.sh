# Like a database, the program stores its password at the first start, and then refuses any other password.
set -eu
[ -e /data/password ] || echo "${NOTES_PASSWORD:?}" > /data/password
[ "$(cat /data/password)" = "$NOTES_PASSWORD" ]
mkdir -p /data/www
[ -e /data/www/index.html ] || echo empty > /data/www/index.html
httpd -f -p 80 -h /data/www &
trap 'exit 0' TERM
wait
