# One image with Troupe, nats-server and redis-server. Build it from the root of a checkout:
#     docker build -f deploy/compose/Dockerfile -t troupe:local .
FROM node:26.13.0-bookworm-slim AS built
WORKDIR /opt/troupe
COPY . .
# Installs the locked dependencies, then compiles and bundles.
RUN node cli/bootstrap.cjs build

FROM node:26.13.0-bookworm-slim
RUN apt-get update \
  && apt-get install -y --no-install-recommends ca-certificates nats-server redis-server \
  && rm -rf /var/lib/apt/lists/*
COPY --from=built /opt/troupe /opt/troupe

# Writable by any user. A new volume inherits this mode.
RUN mkdir -m 1777 /data
WORKDIR /data

# The script execs the server, so `docker stop` shuts it down gracefully.
ENTRYPOINT ["/opt/troupe/cli/troupe.sh"]
