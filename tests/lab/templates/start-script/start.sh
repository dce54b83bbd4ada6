#!/bin/sh
while [ -e /root/slow ]; do sleep 0.1; done
echo start >>/root/scripts
nohup sleep 4242 >/dev/null 2>&1 &
echo $! >/run/daemon.pid
