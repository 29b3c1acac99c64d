#!/bin/sh
# Troupe in one file: unpacks itself where it first runs, and becomes the program. What it has unpacked may be deleted while nothing of it runs.
folder=/usr/local/lib/troupe
# Others take what root has unpacked, since the users of systemd's units have no home.
if [ "$(id -u)" != 0 ] && [ ! -x $folder/@CONTENT@/cli/troupe.sh ]; then folder=${XDG_CACHE_HOME:-${HOME:?}/.cache}/troupe; fi
program=$folder/@CONTENT@
if [ ! -e "$program" ]; then
  new=$program.$$
  # Programs of a cluster have users of their own, who read it, too.
  (umask 022 && mkdir -p "$new" && tail -n +@LINE@ "$0" | gzip -dc | tar -x --no-same-owner -C "$new") || exit
  # Somebody else may have been faster.
  mv -T "$new" "$program" 2> /dev/null || rm -r "$new"
fi
exec "$program/cli/troupe.sh" "$@"
