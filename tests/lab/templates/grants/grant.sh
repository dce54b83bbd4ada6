#!/bin/sh
set -eu
# A client that does not wait for this script is refused.
sleep 4
printf %s "$PASSWORD" | sha256sum >"/mnt/lab/accounts/${SOURCE%-*}"
echo "granted $KHUTULUN_NAMESPACE/$KHUTULUN_SERVICE with $PASSWORD"
