# A service after a security review: no root, no capabilities, no writable root, and no secret in its environment.
services:
  vault:
    image: troupe/stack-app:1
    restart: unless-stopped
    user: app
    group_add: ["2000"]
    init: true
    read_only: true
    cap_drop: [ALL]
    security_opt:
      - no-new-privileges:true
    ulimits:
      nofile:
        soft: 2048
        hard: 4096
    stop_signal: SIGUSR1
    stop_grace_period: 20s
    tmpfs:
      - /tmp
    environment:
      STOP_LOG: /srv/data/stops
      TOKEN_FILE: /run/secrets/api_token
    ports:
      - "127.0.0.1:8107:8000"
    volumes:
      - data:/srv/data
      - type: tmpfs
        target: /var/cache/app
        tmpfs:
          size: 8m
    secrets:
      - api_token
      - source: signing_key
        target: /etc/keys/signing.key
    configs:
      - banner

  # Secrets from the environment need a writable root.
  client:
    image: troupe/stack-app:1
    restart: unless-stopped
    secrets:
      - source: session_key
        mode: 0440
    configs:
      - source: settings
        target: /etc/app/settings.ini

secrets:
  api_token:
    file: ./secrets/api-token.txt
  signing_key:
    file: ./secrets/signing-key.txt
  session_key:
    environment: SESSION_KEY

configs:
  banner:
    file: ./banner.txt
  settings:
    content: |
      vault = http://vault:${VAULT_PORT:-8000}
      home = $$HOME

volumes:
  data:
