# An application that joins the network of another project, ../platform, which is deployed first.
services:
  wiki:
    image: troupe/stack-app:1
    restart: unless-stopped
    environment:
      APP_NAME: wiki
      REDIS_HOST: wiki_db
      UPSTREAM_URL: http://login:8000/cgi-bin/api/name
    ports:
      - "8109:8000"
    networks:
      - default
      - platform

  wiki_db:
    image: troupe/stack-redis:1
    restart: unless-stopped
    command: redis-server --protected-mode no --appendonly yes --appendfsync always
    volumes:
      - pages:/data

networks:
  platform:
    external: true
    name: platform_shared

volumes:
  pages:
