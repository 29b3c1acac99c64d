image: troupe/test-redis:1

auth:
  # Empty: made by chance, and kept by upgrades.
  password: ''

maxmemory: 31mb

persistence:
  size: 1Gi

# Copies that follow the master, each with a disk of its own. They take the network of Services.
replicas: 0

# Lets only the copies in, and pods with the label `RELEASE-redis-client: "true"`.
networkPolicy: false
