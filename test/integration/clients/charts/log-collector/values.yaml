image: troupe/test-busybox:1

# Where the engine keeps its containers' logs.
logFolder: /var/lib/docker/containers
# What was gathered, and how far: outlives the pods.
stateFolder: /var/lib/log-collector

# Lines without it are left out.
pattern: 'order of '
pauseSeconds: 0.21

# Puts the name and the labels of its pod before each line, which it asks of the API. The image must have curl.
asksApi: false
# Where the node keeps links to the logs, whose names tell the pod.
linkFolder: /var/log/containers
