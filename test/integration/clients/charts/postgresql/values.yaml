# The image takes what Docker's official one does: POSTGRES_PASSWORD, POSTGRES_DB, PGDATA and scripts for the first start.
image: troupe/test-postgresql:1

auth:
  # Empty: made by chance, and kept by upgrades.
  password: ''
  database: shop

configuration:
  max_connections: 20
  shared_buffers: 8MB
  work_mem: 1021kB

initdb:
  orders.sql: |
    CREATE TABLE orders (id serial PRIMARY KEY, note text NOT NULL);
    CREATE TABLE visits (revision int NOT NULL);

persistence:
  size: 1Gi

backup:
  schedule: 0 3 * * *
