# Owns the network that ../wiki joins.
services:
  login:
    image: troupe/stack-app:1
    restart: unless-stopped
    environment:
      APP_NAME: login
      UPSTREAM_URL: http://wiki:8000/cgi-bin/api/name
    ports:
      - "8119:8000"
    networks: [shared, default]

  accounts:
    image: troupe/stack-app:1
    restart: unless-stopped

networks:
  shared:
    name: platform_shared
