#!/bin/sh
# Self-extracting Troupe: unpacks itself on first use, then execs the program. The unpacked files can be deleted while
# Troupe is not running.
folder=/usr/local/lib/troupe
# Other users share root's copy, because the users of systemd units have no home directory.
if [ "$(id -u)" != 0 ] && [ ! -x $folder/@CONTENT@/cli/troupe.sh ]; then folder=${XDG_CACHE_HOME:-${HOME:?}/.cache}/troupe; fi
program=$folder/@CONTENT@
if [ ! -e "$program" ]; then
  new=$program.$$
  # The cluster's processes run as separate users, which must be able to read the files.
  (umask 022 && mkdir -p "$new" && tail -n +@LINE@ "$0" | gzip -dc | tar -x --no-same-owner -C "$new") || exit
  # Another process may have unpacked it meanwhile.
  mv -T "$new" "$program" 2> /dev/null || rm -r "$new"
fi
exec "$program/cli/troupe.sh" "$@"
