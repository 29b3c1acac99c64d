# Written for `docker stack deploy`.
version: "3.9"

services:
  gateway:
    image: troupe/stack-app:1
    environment:
      UPSTREAM_URL: http://votes:8000/cgi-bin/api/name
      REDIS_HOST: tally
    ports:
      - target: 8000
        published: 8108
        mode: ingress
    deploy:
      replicas: 1
      labels:
        com.example.tier: edge
      restart_policy:
        condition: any
        delay: 2s

  votes:
    image: troupe/stack-app:1
    environment:
      APP_NAME: votes
    deploy:
      mode: replicated
      replicas: 2
      endpoint_mode: dnsrr
      update_config:
        parallelism: 1
        order: start-first
      resources:
        limits:
          cpus: "0.50"
          memory: 64M
        reservations:
          memory: 16M

  tally:
    image: troupe/stack-redis:1
    command: redis-server --protected-mode no --appendonly yes --appendfsync always
    volumes:
      - tally-data:/data
    deploy:
      placement:
        constraints:
          - node.platform.os == linux

  agent:
    image: troupe/stack-app:1
    environment:
      APP_NAME: agent
    deploy:
      mode: global

volumes:
  tally-data:
