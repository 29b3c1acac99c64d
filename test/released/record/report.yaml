apiVersion: v1
kind: Pod
metadata: { name: report, labels: { app: report } }
spec:
  restartPolicy: Never
  containers:
    - name: app
      image: troupe/test-busybox:1
      command: [sh, -c, 'seq 500 | sed "s/^/order /"; echo "café is closed" >&2']
