#!/bin/sh
echo stop >>/root/scripts
kill "$(cat /run/daemon.pid)"
