# A web application that is built here, its database, and a migration that must finish first.
services:
  web:
    build:
      context: ./web
      target: runtime
      args:
        RELEASE: ${RELEASE:-dev}
    restart: unless-stopped
    ports:
      - "${WEB_PORT:-8000}:8000"
    env_file:
      - web.env
      - path: web.local.env
        required: false
    environment:
      PGHOST: db
      PGUSER: postgres
      PGDATABASE: ${DB_NAME}
      PGPASSWORD: ${DB_PASSWORD:?set DB_PASSWORD in .env}
      LOG_LEVEL: warn # overrides web.env
      PRICE: $$5 or $$(PGHOST)
    depends_on:
      migrate:
        condition: service_completed_successfully
      cache:
        condition: service_started

  # It does not retry, so it fails if it starts before the database is healthy.
  migrate:
    image: troupe/stack-postgres:1
    entrypoint: ["psql", "--set=ON_ERROR_STOP=1"]
    command: --file /migrations/001-posts.sql
    environment:
      - PGHOST=db
      - PGUSER=postgres
      - PGDATABASE=${DB_NAME}
      - PGPASSWORD=${DB_PASSWORD}
    volumes:
      - ./migrations:/migrations:ro
    depends_on:
      db:
        condition: service_healthy

  db:
    image: troupe/stack-postgres:1
    restart: unless-stopped
    shm_size: 128mb
    environment:
      POSTGRES_DB: ${DB_NAME}
      POSTGRES_PASSWORD: ${DB_PASSWORD}
    volumes:
      - db_data:/var/lib/postgresql/data
    healthcheck:
      test: ["CMD-SHELL", "pg_isready -h 127.0.0.1 -U postgres -d $${POSTGRES_DB}"]
      interval: 1s
      timeout: 5s
      retries: 10
      start_period: 2m

  cache:
    image: troupe/stack-redis:1

volumes:
  db_data:
