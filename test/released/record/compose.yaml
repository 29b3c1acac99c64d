services:
  db:
    image: troupe/test-volume:1
    command: sleep 86400
    stop_grace_period: 1s
    environment: { MODE: first }
    volumes: ["data:/data"]
volumes:
  data:
