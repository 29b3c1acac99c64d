services:
  storefront:
    environment:
      TIER: production
    ports: !override
      - "8106:8000"

  admin:
    ports: !reset []
