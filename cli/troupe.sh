#!/bin/sh
# `troupe`: execs Node.js with the bundle, so that no launcher stays in memory beside a server.
self=$0
case $self in */*) ;; *) self=./$self ;; esac
# Not every readlink has -f.
while [ -L "$self" ]; do
  target=$(readlink "$self")
  case $target in /*) self=$target ;; *) self=${self%/*}/$target ;; esac
done
root=$(CDPATH='' cd -P -- "${self%/*}/.." && pwd) || exit
# Only the packages for servers have this file.
own_node=$root/node_modules/troupe/bin/node

refuse_node() {
  if [ -n "$has_own_node" ]; then
    echo "troupe: the package's Node.js does not run on this system: it needs glibc and libatomic. Install libatomic1 (libatomic with dnf), or put Node.js 26 or later on the PATH" >&2
  else
    echo "troupe: Node.js 26 or later is required, but the PATH has ${version:-none}: install it from https://nodejs.org. sudo and systemd use their own PATH, so link it into /usr/local/bin or /usr/bin for them" >&2
  fi
  exit 1
}

has_own_node=
if [ -x "$own_node" ] && [ ! -e "$root/cli/bootstrap.cjs" ]; then has_own_node=yes; fi
if [ -n "$has_own_node" ] && version=$("$own_node" --version 2> /dev/null); then
  node=$own_node
else
  node=node
  version=$(node --version 2> /dev/null)
fi
major=${version#v}
major=${major%%.*}
[ "$major" -ge 26 ] 2> /dev/null || refuse_node

# Makes the C library return freed blocks of this size. By default it retains 3 MB that were freed during startup.
export MALLOC_TRIM_THRESHOLD_=131072
# Maps Node's 64 kB read buffers separately. On the heap, they fragment startup's small allocations over 2 MB more.
export MALLOC_MMAP_THRESHOLD_=65536
# By default the C library keeps a heap for each thread, most of which are idle. That costs 1 MB.
export MALLOC_ARENA_MAX=2

# A checkout first installs and builds what has changed.
if [ -e "$root/cli/bootstrap.cjs" ]; then exec node "$root/cli/bootstrap.cjs" "$@"; fi

read -r flags < "$root/cli/node-flags"
# Clients need no tuning, and V8 flags keep Node from using the compiled code of its own modules.
case ${1-} in k | kubectl | stack | compose | status | problems | logs | top | actors) flags= ;; esac
# V8 aborts if it gets both limits.
case ${NODE_OPTIONS-} in *--max?heap?size*) flags=${flags% --max-old-space-size-percentage=*} ;; esac
# The flags only tune V8, and a later Node.js may have dropped one.
# shellcheck disable=SC2086 # Several flags.
if [ "$major" -gt 26 ] && ! "$node" $flags -e '' 2> /dev/null; then flags=; fi
# shellcheck disable=SC2086 # Several flags.
exec "$node" $flags "$root/build/bundle/main.js" "$@"
