#!/bin/sh
account=migrate
[ -z "${SERVES:-}" ] || account=web
if sha256sum <"$PASSWORD_FILE" | cmp -s - "/mnt/lab/accounts/$account"; then
  echo "$account signed in"
else
  echo "$account was refused"
fi
[ -z "${SERVES:-}" ] || exec sleep infinity
