# Each team keeps its own file. Deployed with -c compose.yaml -c compose.production.yaml.
include:
  - billing/compose.yaml

services:
  storefront:
    extends:
      file: common/services.yaml
      service: web
    environment:
      APP_NAME: storefront
      UPSTREAM_URL: http://billing:8000/cgi-bin/api/name
      DEBUG: "1"
    ports:
      - "8116:8000"
    depends_on:
      billing:
        condition: service_healthy

  admin:
    extends: storefront
    environment:
      APP_NAME: admin
    ports: !override
      - "8126:8000"
