#!/bin/sh
touch /run/set-up
