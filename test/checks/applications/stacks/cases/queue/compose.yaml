# An API that queues jobs for three workers. Only the API declares a port.
x-app: &app
  image: troupe/stack-app:1
  restart: always
  environment: &app-environment
    REDIS_HOST: job_queue
  depends_on:
    job_queue:
      condition: service_healthy

services:
  job_api:
    <<: *app
    environment:
      <<: *app-environment
      APP_NAME: job API
    ports:
      - 8102:8000

  job_worker:
    <<: *app
    command: work
    healthcheck:
      disable: true
    deploy:
      replicas: 3

  job_queue:
    image: troupe/stack-redis:1
    container_name: queue_redis
    restart: always
    command: >
      redis-server --protected-mode no
      --appendonly yes --appendfsync always
      --save ""
    volumes:
      - queue_data:/data
    healthcheck:
      test: redis-cli ping | grep -q PONG
      interval: 1s
      retries: 60

volumes:
  queue_data: {}
