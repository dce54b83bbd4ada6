#!/bin/sh
# Usage: start.sh CONFIG. Writes the password file, and runs the registry.
set -eu

# Prints the bcrypt hash of the password. The password is never an argument, which other users could read.
hash_password() {
  perl -e '
    open my $file, "<", $ENV{PASSWORD_FILE} or die "Cannot read the password: $!\n";
    my $password = do { local $/; <$file> } =~ s/\r?\n\z//r;
    die "The password must have 12 to 72 bytes. Set it again with khutulun secret set --restart\n"
      if length $password < 12 || length $password > 72;
    open my $random, "<", "/dev/urandom" or die "Cannot read /dev/urandom: $!\n";
    read $random, my $bytes, 21;
    my @digits = (".", "/", "A" .. "Z", "a" .. "z", 0 .. 9);
    my $salt = join "", map { $digits[$_ % 64] } unpack "C*", $bytes;
    my $hash = crypt $password, q($2y$10$) . $salt . "e";
    die "The crypt library of this host does not support bcrypt\n" unless $hash =~ /^\$2y\$/;
    print $hash;
  '
}

hash=$(hash_password)
export REGISTRY_AUTH_HTPASSWD_PATH="$RUNTIME_DIRECTORY/htpasswd"
printf '%s:%s\n' "$LOGIN_USER" "$hash" > "$REGISTRY_AUTH_HTPASSWD_PATH"

# Version 3 would otherwise send traces to a collector on localhost.
export OTEL_TRACES_EXPORTER=none
set -- "$(command -v docker-registry || echo registry)" serve "$1"
read_only='REGISTRY_STORAGE_MAINTENANCE_READONLY={"enabled": true}'
[ -z "${READ_ONLY-}" ] || exec env "$read_only" "$@"

# The registry restarts as read-only while collect.sh holds its lock.
cd "$REGISTRY_STORAGE_FILESYSTEM_ROOTDIRECTORY"
mode() { flock --shared --nonblock collecting.lock echo writable || :; }
while :; do
  started=$(mode)
  if [ "$started" ]; then flock --shared --no-fork writing.lock "$@" & else env "$read_only" "$@" & fi
  while sleep 2 && [ "$(mode)" = "$started" ]; do kill -0 $! 2> /dev/null || exit 1; done
  kill $!
  wait $! || :
done
