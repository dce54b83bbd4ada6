#!/bin/sh
# build.sh VERSION WORD [POSTINST]: writes acme.deb, whose program writes WORD to /run/acme.
set -eu
root=$(mktemp -d)
mkdir -p "$root/DEBIAN" "$root/usr/bin"
printf '#!/bin/sh\n>/run/acme echo %s\nexec sleep infinity\n' "$2" >"$root/usr/bin/acme"
printf '#!/bin/sh\n%s\n' "${3:-}" >"$root/DEBIAN/postinst"
chmod 755 "$root" "$root/usr/bin/acme" "$root/DEBIAN/postinst"
cat >"$root/DEBIAN/control" <<END
Package: acme
Version: $1
Architecture: all
Maintainer: Lab <lab@example.org>
Description: a program of the lab
END
dpkg-deb --root-owner-group --build "$root" acme.deb >/dev/null
rm -r "$root"
