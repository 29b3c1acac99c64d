# Five services with health checks, in a chain of four. The benchmark deploys this project.
x-check: &check
  interval: 1s
  timeout: 5s
  retries: 120

services:
  nginx:
    image: troupe/stack-nginx:1
    restart: unless-stopped
    ports:
      - "8110:80"
    configs:
      - source: nginx
        target: /etc/nginx/conf.d/shop.conf
    healthcheck:
      <<: *check
      test: ["CMD", "wget", "-q", "-O", "/dev/null", "http://127.0.0.1/health"]
    depends_on:
      storefront:
        condition: service_healthy

  # Its health check comes from the image.
  storefront:
    image: troupe/stack-app:1
    restart: unless-stopped
    environment:
      APP_NAME: storefront
      REDIS_HOST: carts
      UPSTREAM_URL: http://catalog:8000/cgi-bin/api/name
    # Records once, without a retry, whether the catalog had warmed up.
    command: ["sh", "-c", "reach catalog 8000 > /tmp/at-start; exec serve"]
    depends_on:
      catalog:
        condition: service_healthy
      carts:
        condition: service_healthy

  # It inherits the image's test, and changes only the number of retries.
  catalog:
    image: troupe/stack-app:1
    restart: unless-stopped
    environment:
      APP_NAME: catalog
      WARM_UP_SECONDS: 1
    healthcheck:
      retries: 120
    depends_on:
      db:
        condition: service_healthy

  carts:
    image: troupe/stack-redis:1
    restart: unless-stopped
    command: redis-server --protected-mode no --appendonly yes --appendfsync always
    volumes:
      - carts:/data
    healthcheck:
      <<: *check
      test: ["CMD", "redis-cli", "ping"]

  db:
    image: troupe/stack-postgres:1
    restart: unless-stopped
    environment:
      POSTGRES_DB: shop
      POSTGRES_PASSWORD: example
    volumes:
      - db:/var/lib/postgresql/data
    healthcheck:
      <<: *check
      test: pg_isready -h 127.0.0.1 -U postgres

configs:
  nginx:
    content: |
      server {
        listen 80;
        location / { proxy_pass http://storefront:8000/cgi-bin/api/; proxy_set_header Host $$host; }
      }

volumes:
  carts:
  db:
