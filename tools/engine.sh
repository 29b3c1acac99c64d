# Read by shells that start a Docker Engine in a network of its own: test-engine.ts, lab/machine.sh.

# Its files are in the folder $1, and its processes in $containerd and $dockerd; what follows are flags of dockerd.
start_engine() {
  engine=$1
  shift
  # What a killed engine has left would keep the next one from starting.
  rm -rf "$engine/run" "$engine/docker.pid"
  echo '{}' > "$engine/dockerd.json"
  printf 'version = 2\ndisabled_plugins = ["io.containerd.grpc.v1.cri"]\n[debug]\nlevel = "error"\n' > "$engine/containerd.toml"
  # Dockerd would do it otherwise, and set a policy of DROP then.
  busybox ip link set lo up && echo 1 > /proc/sys/net/ipv4/ip_forward || return 1
  # Dockerd would use the machine's where one runs, and containers on the host's network would then be on the machine's.
  containerd --config "$engine/containerd.toml" --root "$engine/containerd" --state "$engine/run/containerd" \
    --address "$engine/containerd.sock" < /dev/null &
  containerd=$!
  dockerd --config-file "$engine/dockerd.json" --data-root "$engine/docker" --exec-root "$engine/run/docker" \
    --pidfile "$engine/docker.pid" --containerd "$engine/containerd.sock" -H "unix://$engine/docker.sock" \
    --log-level error --shutdown-timeout 5 "$@" < /dev/null &
  dockerd=$!
}
