#!/bin/sh
# Replaces the data of one stopped member with the export on standard input. It runs in a container that has the
# member's volume and settings, and its argument is the member's name, such as order-1. See containers.md.
# With --dry-run after the name, it only checks that the member can be restored.
# If it is interrupted, run it again before you start the member.
set -eu
umask 077
if [ -n "${ENGINE:-}" ]; then
  echo 'This store is on PostgreSQL or etcd. Nothing was changed. See docs/store/database.md#restore-a-store-on-a-server.' >&2
  exit 1
fi
kind=${1%-*}
work=$DATA_DIR/restore
mkdir -p "$work"
rm -rf "$work/order" "$work/catalog" "$work/new.toystore"
cat > "$work/new.toystore"

# The import expects a subfolder for each member. Through this link, it checks that the member has stopped, and has no
# later orders than the file.
trap 'rm -rf "$work/order" "$work/catalog" "$work/new.toystore"' EXIT
ln -s "$DATA_DIR" "$work/$kind"
report=$(printf 'CURRENCY=%s\nRESTOCK=%s\n' "${CURRENCY:-}" "${RESTOCK:-}" |
  NODE_OPTIONS='' node tools/lab/dist/main.js import "$work/new.toystore" --replace --env /dev/stdin --data-dir "$work" ${2:+--dry-run})
if [ -n "${2:-}" ]; then
  echo "$1 can be restored."
  exit
fi
rm -f "$work/shop.toystore"

# The import has moved only the link into the newest archive, so put the old files in its place. They are copied, so
# that an interruption leaves one complete set.
for archive in "$work"/replaced-*/"$kind"; do
  if [ -L "$archive" ]; then rm "$archive" && old=$archive; fi
done
mkdir "$old"
for_old_files() { find "$DATA_DIR" -mindepth 1 -maxdepth 1 ! -name restore ! -name lost+found -exec "$@" {} +; }
for_old_files cp -R -t "$old"
sync -f "$DATA_DIR"
for_old_files rm -rf
mv "$work/$kind"/* "$DATA_DIR"
mv "$work/new.toystore" "$work/shop.toystore"
sync -f "$DATA_DIR"
# The report's first two lines are about a machine with both an order replica and a catalog.
printf '%s\n' "$report" | tail -n +3
echo "$1 is restored. Its old files are now in $old."
