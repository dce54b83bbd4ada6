#!/bin/sh
# Creates a user. A scenario can slow the script down with /root/slow.
set -e
echo "began" >>/var/log/lab-backup
[ ! -e /root/slow ] || sleep 10
getent passwd lab-backup >/dev/null || useradd --system lab-backup
echo "made" >>/var/log/lab-backup
