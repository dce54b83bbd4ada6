#!/bin/bash
# Writes HAProxy's files from the rendered file $CONFIG, then runs the arguments as a command, if there are any.
# The lists thus always match their backends, and no password hash appears in a rendered file or a plan.
set -eu

accepts_certificates() {
  printf '%s\n' defaults 'timeout client 1s' 'frontend check' \
    "bind unix@/unused ssl crt-list $1" > "$RUNTIME_DIRECTORY/check.cfg"
  haproxy -q -c -f "$RUNTIME_DIRECTORY/check.cfg"
}

own=$RUNTIME_DIRECTORY/own.list
for file in "$ROUTES" "$CERTIFICATES" "$own"; do : > "$file"; done
awk -v own="$own" '
  $1 == "#route" { print $2, $3 > ENVIRON["ROUTES"]; next }
  $1 == "#certificate" { print $2, $3 > ($4 == "own" ? own : ENVIRON["CERTIFICATES"]); next }
  $1 == "#users" {
    while ((getline login < $2) > 0) if (split(login, part, ":") == 2) print "  user", part[1], "password", part[2]
    close($2)
    next
  }
  { print }
' "$CONFIG" > "$RUNTIME_DIRECTORY/haproxy.cfg"

# The host's TLS policy may be stricter than the agent's checks. One rejected certificate must not stop all sites.
if [ ! -s "$own" ] || accepts_certificates "$own"; then
  cat "$own" >> "$CERTIFICATES"
else
  while read -r file name; do
    echo "$file $name" > "$own.one"
    if accepts_certificates "$own.one"; then
      cat "$own.one" >> "$CERTIFICATES"
    else
      echo "HAProxy rejects the certificate of $name. Replace its secret" >&2
    fi
  done < "$own"
fi

exec "$@"
