services:
  web:
    image: troupe/test-busybox:1
    command: sleep 86400
    stop_grace_period: 1s
    environment: { EDITION: first }
