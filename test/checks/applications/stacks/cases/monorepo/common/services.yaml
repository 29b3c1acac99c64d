services:
  web:
    image: troupe/stack-app:1
    restart: unless-stopped
    # Relative to this file, not to the file that extends it.
    env_file: defaults.env
    environment:
      TIER: staging
    labels:
      com.example.team: Platform & tools
    logging:
      driver: json-file
      options:
        max-size: 10m
