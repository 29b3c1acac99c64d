services:
  storefront:
    environment:
      TIER: production
      DEBUG: !reset null
    ports: !override
      - "8106:8000"

  admin:
    ports: !reset []
