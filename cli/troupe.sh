#!/bin/sh
# `troupe`: finds the Node that Troupe runs on and becomes it, so that no launcher stays in memory beside a server.
self=$(readlink -f "$0")
root=${self%/*/*}
node=node

# npm installs Node below the package, where no other package and no PATH of a project sees it.
find_node() {
  for place in "$root/node_modules/troupe" "$root"/node_modules/node-linux-* "$root"/../node-linux-*; do
    if [ -x "$place/bin/node" ]; then
      node=$place/bin/node
      return
    fi
  done
}

find_node

# The C library gives freed blocks of this size back; without a number of ours it keeps those of the start for ever, 3 MB.
export MALLOC_TRIM_THRESHOLD_=131072
# Whatever Node reads comes in blocks of 64 kB, between which the small ones of the start lay scattered over 2 MB more.
export MALLOC_MMAP_THRESHOLD_=65536
# Without a limit it keeps a heap for each thread, most of which are idle: 1 MB.
export MALLOC_ARENA_MAX=2

# In a checkout any Node from 18 installs the right one; that one compiles what changed and becomes the server.
if [ -e "$root/cli/bootstrap.cjs" ]; then
  if [ "$node" = node ]; then
    node "$root/cli/bootstrap.cjs" install || exit
    find_node
  fi
  exec "$node" "$root/cli/bootstrap.cjs" "$@"
fi

# HTTP/2 headers may be lists since 24.7.
if [ "$node" = node ] && ! node -e 'const [a, b] = process.versions.node.split("."); process.exit(a > 24 || (a == 24 && b >= 7) ? 0 : 1)'; then
  echo "troupe: no Node came with the package (npm leaves optional ones out with --omit=optional), and there is no Node 24.7 or newer on the PATH" >&2
  exit 1
fi

read -r flags < "$root/cli/node-flags"
# shellcheck disable=SC2086 # Several flags.
exec "$node" $flags "$root/build/bundle/main.js" "$@"
