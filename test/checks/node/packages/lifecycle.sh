# The life of a first machine: its programs run as a unit of systemd, and a pod in a container.
troupe init --runtime "$1"
export KUBECONFIG=/etc/troupe/admin.kubeconfig
troupe k get nodes
troupe k apply -f - <<EOF
{ "apiVersion": "v1", "kind": "Pod", "metadata": { "name": "one" },
  "spec": { "terminationGracePeriodSeconds": 1, "containers": [{ "name": "pause", "image": "troupe/pause:1", "imagePullPolicy": "Never" }] } }
EOF
troupe k wait --for=condition=Ready pod/one --timeout=60s
systemctl restart troupe-machine
for _ in $(seq 120); do if troupe k get nodes 2> /dev/null | grep -q ' Ready'; then break; fi; sleep 0.5; done
troupe k get pods
troupe reset --yes
