# nginx serves the assets that the application's image brings along, and the files that the application writes.
version: "3.8"

services:
  app:
    image: troupe/stack-app:1
    user: app
    restart: always
    volumes:
      - assets:/srv/www/static
      - uploads:/srv/data

  nginx:
    image: troupe/stack-nginx:1
    restart: always
    ports:
      - "127.0.0.1:8104:80"
    volumes:
      - ./nginx/site.conf:/etc/nginx/conf.d/site.conf:ro
      - assets:/usr/share/nginx/html/static:ro
    depends_on:
      app:
        condition: service_healthy

  backup:
    image: troupe/stack-app:1
    restart: always
    volumes:
      - uploads:/backup/uploads:ro
      - type: volume
        source: archive
        target: /srv/data
        volume:
          nocopy: true
    depends_on:
      - app

volumes:
  assets:
  uploads:
    driver: local
  archive:
