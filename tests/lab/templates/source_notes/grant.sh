#!/bin/sh
set -eu
mariadb --socket="$DIR/sock" <<SQL
create database if not exists notes;
create or replace user notes@'$SOURCE_ADDRESS' identified by '$PASSWORD';
grant all on notes.* to notes@'$SOURCE_ADDRESS';
SQL
echo "granted $SOURCE of $KHUTULUN_NAMESPACE/$KHUTULUN_SERVICE"
