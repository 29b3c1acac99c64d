services:
  web:
    working_dir: /workspace
    command: serve /workspace/src
    healthcheck:
      test: ["NONE"]
    environment:
      - MODE=development
      - DEBUG=${DEBUG-off}
      - EMPTY=${EMPTY-unset}
      - GREETING
      - NEVER_SET
    ports:
      - "8105:8000"
    extra_hosts:
      - "payments.test:192.0.2.10"
    volumes:
      - ./src:/workspace/src:ro
      - ./settings.ini:/etc/app/settings.ini:ro
      # It does not exist, so Compose creates it.
      - ./var/state:/workspace/state
