#!/bin/bash
# Writes HAProxy's files from the rendered file $CONFIG, then runs the arguments as a command, if there are any.
# The lists thus always match their backends, and no password hash appears in a rendered file or a plan.
set -eu

accepts_certificates() {
  printf '%s\n' defaults 'timeout client 1s' 'frontend check' \
    "bind unix@/unused ssl crt-list $1" > "$RUNTIME_DIRECTORY/check.cfg"
  haproxy -c -f "$RUNTIME_DIRECTORY/check.cfg" > "$RUNTIME_DIRECTORY/check.log" 2>&1
}

# Prints the first alert of the last check on one line, without the position in the check's own configuration.
rejection() {
  awk '/^\[/ { alerts += /^\[ALERT/ } alerts == 1 { printf "%s ", $0 }' "$RUNTIME_DIRECTORY/check.log" |
    sed -E "s/^.*('frontend'|'crt-list') : +//; s/ +/ /g; s/ $//"
}

own=$RUNTIME_DIRECTORY/own.list
errors=$SITE_ERRORS_FILE.new
for file in "$ROUTES" "$CERTIFICATES" "$own" "$errors"; do : > "$file"; done
awk -v own="$own" -v generation="${GENERATION:-start}" '
  $1 == "#route" { print $2, $3 > ENVIRON["ROUTES"]; next }
  $1 == "#certificate" { print $2, $3 > ($4 == "own" ? own : ENVIRON["CERTIFICATES"]); next }
  $1 == "#generation" { print "  http-after-response set-header X-Generation", generation; next }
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
      echo "$name HAProxy rejects the certificate: $(rejection)" >> "$errors"
    fi
  done < "$own"
fi
sed 's/ /: /' "$errors" >&2
mv "$errors" "$SITE_ERRORS_FILE"

exec "$@"
