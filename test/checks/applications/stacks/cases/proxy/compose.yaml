# A reverse proxy in front of two applications. Only the API shares a network with the store.
services:
  proxy:
    image: troupe/stack-nginx:1
    restart: unless-stopped
    ports:
      - target: 80
        published: "8103"
        protocol: tcp
    configs:
      - source: routes
        target: /etc/nginx/conf.d/default.conf
    networks: [front]
    # nginx exits if the name of an upstream does not resolve.
    depends_on: [site, api]

  site:
    image: troupe/stack-app:1
    restart: unless-stopped
    environment:
      APP_NAME: site
    networks:
      front:
        aliases: [www, site.internal]

  api:
    image: troupe/stack-app:1
    restart: unless-stopped
    hostname: api-host
    environment:
      APP_NAME: api
      PORT: 9000
      REDIS_HOST: primary_store
    expose: ["9000"]
    networks: [front, back]

  store:
    image: troupe/stack-redis:1
    restart: unless-stopped
    command: [redis-server, --protected-mode, "no", --appendonly, "yes", --appendfsync, always]
    volumes:
      - store:/data
    networks:
      back:
        aliases: [primary_store]

  reports:
    image: troupe/stack-app:1
    restart: unless-stopped
    networks: [back]

networks:
  front:
  back:
    internal: true

configs:
  routes:
    file: ./routes.conf

volumes:
  store:
