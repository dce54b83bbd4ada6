#!/bin/sh
set -eu
[ -n "$PASSWORD" ]
rm -f "/mnt/lab/accounts/${SOURCE%-*}"
echo revoked
