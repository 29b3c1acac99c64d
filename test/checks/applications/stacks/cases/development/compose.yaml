# A developer's checkout: compose.override.yaml is merged without a flag, and .env turns on one of two profiles.
services:
  web:
    image: troupe/stack-app:1
    environment:
      APP_NAME: production
      MODE: production
      REGION: north

  mail:
    image: troupe/stack-app:1
    profiles: [tools]
    environment:
      APP_NAME: mail catcher
    ports:
      - "8115:8000"

  load-test:
    image: troupe/stack-app:1
    profiles: [performance]
    ports:
      - "8125:8000"
