# Sourced by scripts that start a Docker Engine in its own network namespace: test-engine.ts, lab/machine.sh.

# $1 is the engine's directory, and the other arguments are flags of dockerd. Stores the pids in $containerd and
# $dockerd.
start_engine() {
  engine=$1
  shift
  # Files left by a killed engine would keep the next one from starting.
  rm -rf "$engine/run" "$engine/docker.pid"
  echo '{}' > "$engine/dockerd.json"
  printf 'version = 2\ndisabled_plugins = ["io.containerd.grpc.v1.cri"]\n[debug]\nlevel = "error"\n' > "$engine/containerd.toml"
  # If dockerd enabled forwarding itself, it would also set the FORWARD policy to DROP.
  busybox ip link set lo up && echo 1 > /proc/sys/net/ipv4/ip_forward || return 1
  # Otherwise dockerd would use the machine's containerd, if one runs, and host-network containers would join the
  # machine's network namespace.
  containerd --config "$engine/containerd.toml" --root "$engine/containerd" --state "$engine/run/containerd" \
    --address "$engine/containerd.sock" < /dev/null &
  containerd=$!
  dockerd --config-file "$engine/dockerd.json" --data-root "$engine/docker" --exec-root "$engine/run/docker" \
    --pidfile "$engine/docker.pid" --containerd "$engine/containerd.sock" -H "unix://$engine/docker.sock" \
    --log-level error --shutdown-timeout 5 "$@" < /dev/null &
  dockerd=$!
}
