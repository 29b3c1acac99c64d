/** The project that the sequences edit: nginx, which resolves its backend once, an application and PostgreSQL. */

export interface Settings {
  /** A variable of the application. */
  readonly greeting: string;
  /** A variable of the database. */
  readonly tuning: string;
  /** In nginx's bind-mounted configuration. */
  readonly banner: string;
  readonly replicas: number;
  readonly hasWorker: boolean;
}

const APPLICATION = `#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n'
echo "greeting=$GREETING"
echo uploads=$(cd /uploads && grep -r . . | sort)
echo rows=$(psql -Atq -c 'create table if not exists notes (note text)' -c "insert into notes values ('$QUERY_STRING')" \\
  -c 'select distinct note from notes order by note' 2>/dev/null || echo unavailable)
`;

export function filesOf(
  { greeting, tuning, banner, replicas, hasWorker }: Settings,
  port: number,
): Record<string, string> {
  const common = { image: 'troupe/test-postgresql:1', restart: 'unless-stopped', init: true, entrypoint: [] };
  const services = {
    db: {
      image: 'troupe/stack-postgres:1',
      restart: 'unless-stopped',
      environment: { POSTGRES_DB: 'notes', POSTGRES_PASSWORD: 'example', TUNING: tuning },
      volumes: ['db:/var/lib/postgresql/data'],
      healthcheck: { test: 'pg_isready -h 127.0.0.1 -U postgres', interval: '1s', retries: 120 },
    },
    app: {
      ...common,
      user: 'root',
      command: 'httpd -f -p 8000 -h /www',
      environment: {
        GREETING: greeting,
        PGHOST: 'db',
        PGUSER: 'postgres',
        PGPASSWORD: 'example',
        PGDATABASE: 'notes',
        PGCONNECT_TIMEOUT: '2',
      },
      volumes: ['./notes:/www/cgi-bin/notes:ro', 'uploads:/uploads'],
      deploy: { replicas },
      depends_on: { db: { condition: 'service_healthy' } },
    },
    proxy: {
      image: 'troupe/stack-nginx:1',
      restart: 'unless-stopped',
      ports: [`${port}:80`],
      volumes: ['./site.conf:/etc/nginx/conf.d/site.conf:ro'],
      depends_on: ['app'],
    },
    ...(hasWorker && { worker: { ...common, command: 'sleep 9999' } }),
  };
  return {
    'compose.yaml': JSON.stringify({ services, volumes: { db: {}, uploads: {} } }),
    notes: APPLICATION,
    'site.conf': `server {
      listen 80;
      location = /banner { return 200 "banner=${banner}\\n"; }
      location @down { return 200 "gateway=down\\n"; }
      location / { proxy_pass http://app:8000/cgi-bin/; proxy_connect_timeout 500ms; error_page 502 504 = @down; }
    }`,
  };
}
