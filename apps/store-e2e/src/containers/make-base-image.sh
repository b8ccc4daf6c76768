#!/bin/sh
# Builds localhost/base and localhost/slim from this machine's Node.js and libraries. They replace the Dockerfile's base
# images, which come from Docker's registry. They trust the same certificate authorities as this machine.
set -eu
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
chmod 755 "$root"
for folder in bin lib lib64 sbin; do
  mkdir -p "$root/usr/$folder"
  ln -s "usr/$folder" "$root/$folder"
done
mkdir -p "$root/etc/ssl/certs" "$root/proc" "$root/sys" "$root/dev" "$root/run"
mkdir -m 1777 "$root/tmp"

for name in sh node env printenv cp mkdir chmod rm find cat flock ln mv sync date tail stat; do
  program=$(readlink -f "$(command -v "$name")")
  cp "$program" "$root/usr/bin/$name"
  for library in $(ldd "$program" | grep -o '/[^ ]*'); do cp -L --parents "$library" "$root"; done
done
# The bundler needs this part of glibc. Every Debian image has it, but none of the programs above links to it.
cp -L --parents "$(dirname "$(ldd /bin/sh | grep -o '/[^ ]*/libc\.so[^ ]*')")/librt.so.1" "$root"
mkdir "$root/usr/lib/node_modules"
cp -a "$(npm root --global)/npm" "$root/usr/lib/node_modules"
ln -s ../lib/node_modules/npm/bin/npm-cli.js "$root/usr/bin/npm"
cp -L /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs"

cp -L --parents /usr/share/doc/libatomic1/copyright "$root"

import() {
  tar --create --directory "$root" . | podman import \
    --change 'ENV PATH=/usr/local/bin:/usr/bin' \
    --change 'ENV NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt' - "$1"
}
import localhost/base
# Debian's slim image has neither Node.js nor the library that only Node.js needs.
rm "$root/usr/bin/node" "$root"/usr/lib/*/libatomic.so.1
import localhost/slim
