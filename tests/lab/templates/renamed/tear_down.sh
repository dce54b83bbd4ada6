#!/bin/sh
sleep 4
rm -f /run/set-up
