#!/bin/sh
ls /mnt/lab/accounts
