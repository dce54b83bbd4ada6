#!/bin/sh
# Usage: start.sh CONFIG RULES OWN_RULES OPTION... Writes the credentials to the runtime directory, and runs Prometheus.
set -eu

# Prometheus handles the reload signal only after it has started. Until then, the signal must not stop the process.
trap '' HUP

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

cd "$RUNTIME_DIRECTORY"
ln -sf "$1" prometheus.yml
ln -sf "$2" rules.yml
ln -sf "$3" own_rules.yml
shift 3

# A context is a JSON object. Prometheus needs three of its fields as PEM files.
for field in authority certificate privateKey; do
  perl -0777 -sne '
    /"$field":\s*"([^"]+)"/ or die "The secret is not a context. Set it with khutulun context create --secret\n";
    print $1 =~ s/\\n/\n/gr;
  ' -- "-field=$field" "$CONTEXT_FILE" > "$field.pem"
done

hash=$(hash_password)
cat > web.yml <<END
tls_server_config:
  cert_file: "$CERTIFICATE_FILE"
  key_file: "$KEY_FILE"
basic_auth_users:
  "$LOGIN_USER": "$hash"
END

exec prometheus --config.file="$PWD/prometheus.yml" --web.config.file="$PWD/web.yml" "$@"
