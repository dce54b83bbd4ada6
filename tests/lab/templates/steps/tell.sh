#!/bin/sh
# Logs its start and end to the shared folder, and reports how often it has completed on this host.
echo "$(hostname) begins" >>/mnt/lab/told
while [ -e "/mnt/lab/slow-$(hostname)" ]; do sleep 0.2; done
echo "$(hostname) ends" >>/mnt/lab/told
echo "times=$(grep -c "$(hostname) ends" /mnt/lab/told)" >>"$KHUTULUN_OUTPUTS"
