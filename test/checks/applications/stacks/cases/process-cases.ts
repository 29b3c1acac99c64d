/** Cases about how containers are built, ordered, limited and replicated. */
import type { RunningStack, StackCase } from '../stack-case.js';
import { API, soon, get, once, post, posted, reach, sh, variable, write } from './questions.js';

export const blog: StackCase = {
  name: 'blog',
  questions: [
    soon('the build argument comes from .env', get(8101, '/release'), '2.4.1'),
    once('the build stops at its target', variable('web', 'WRONG_STAGE'), 'not set'),
    once('.dockerignore applies', sh('web', 'ls -A /app'), 'start\nwww'),
    once('the application starts after the migration', sh('web', 'cat /tmp/at-start'), 'migrated'),
    once('it reads the database', get(8101, '/cgi-bin/posts'), 'Hello'),
    once('a password keeps its dollar signs', variable('web', 'PGPASSWORD'), 'pa$$word$(HOME) #1'),
    once('$$ is one dollar sign', variable('web', 'PRICE'), '$5 or $(PGHOST)'),
    once(
      'env_file is interpolated, except in single quotes',
      sh('web', 'echo "$SITE_TITLE, $FOOTER"'),
      'Notes from the blog, costs $0',
    ),
    once('environment overrides env_file', variable('web', 'LOG_LEVEL'), 'warn'),
    once('.env does not reach the container', variable('web', 'WEB_PORT'), 'not set'),
    soon('a service without a health check has started', sh('cache', 'redis-cli ping'), 'PONG'),
    once('shm_size is the size of /dev/shm', sh('db', "df -m /dev/shm | awk 'NR == 2 { print $2 }'"), '128'),
  ],
  data: posted(8101, '/cgi-bin/posts', "It's kept", "Hello\nIt's kept"),
};

export const hardened: StackCase = {
  name: 'hardened',
  questions: [
    soon('the service answers on loopback', get(8107, `${API}/health`), 'ok'),
    once('a user is found by name, with the added group', sh('vault', 'id -u; id -G'), '1500\n1500 2000'),
    once(
      'it has no capabilities and gains none',
      sh('vault', "awk '/^(CapBnd|NoNewPrivs)/ { print $2 }' /proc/self/status"),
      '0000000000000000\n1',
    ),
    once('an init process comes first', sh('vault', 'grep -c init /proc/1/comm'), '1'),
    once('ulimits apply', sh('vault', "awk '/open files/ { print $4, $5 }' /proc/1/limits"), '2048 4096'),
    once('the root is read-only', sh('vault', 'awk \'$2 == "/" { print substr($4, 1, 2) }\' /proc/mounts'), 'ro'),
    once('a tmpfs is writable', write('vault', '/tmp/scratch'), 'written'),
    once('a tmpfs has its size', sh('vault', "df -m /var/cache/app | awk 'NR == 2 { print $1, $2 }'"), 'tmpfs 8'),
    once('a secret is in /run/secrets', sh('vault', 'cat $TOKEN_FILE'), 'example-token-$1'),
    once('a secret has its target', sh('vault', 'cat /etc/keys/signing.key'), 'first line\nsecond line'),
    once('a config is in the root directory', sh('vault', 'cat /banner'), 'Authorised use only'),
    once('nothing else is in /run/secrets', sh('vault', 'ls -A /run/secrets; ls -A /var/run/secrets'), 'api_token'),
    soon('a secret comes from the environment', sh('client', 'cat /run/secrets/session_key'), 'example-session-key'),
    once(
      'an inline config is interpolated',
      sh('client', 'cat /etc/app/settings.ini'),
      'vault = http://vault:8000\nhome = $HOME',
    ),
    once('stop_signal stops the service', recreateAndReadStops, 'SIGUSR1'),
  ],
  data: posted(8107, `${API}/notes`, 'sealed', 'from the image\nsealed'),
};

async function recreateAndReadStops(stack: RunningStack): Promise<string> {
  await stack.recreate();
  return sh('vault', 'cat /srv/data/stops')(stack);
}

const memoryLimit = 'cat /sys/fs/cgroup/memory.max || cat /sys/fs/cgroup/memory/memory.limit_in_bytes';
const cpuLimit = "cut -d ' ' -f 1 /sys/fs/cgroup/cpu.max || cat /sys/fs/cgroup/cpu/cpu.cfs_quota_us";

export const swarm: StackCase = {
  name: 'swarm',
  files: ['docker-stack.yml'],
  runsOnLab: true,
  questions: [
    soon('the gateway reaches the replicated service', get(8108, `${API}/upstream`), 'votes'),
    soon(
      'its name resolves to both replicas',
      sh('gateway', "nslookup -type=a votes | awk '/^Name:/ { getline; print $2 }' | sort -u | wc -l"),
      '2',
    ),
    once('the memory limit applies', sh('votes', memoryLimit), String(64 * 1_024 * 1_024)),
    once('the CPU limit applies', sh('votes', cpuLimit), '50000'),
    soon('the global service runs', reach('gateway', 'agent', 8000), 'open'),
    soon('the constrained service runs', reach('gateway', 'tally', 6379), 'open'),
  ],
  data: posted(8108, `${API}/items`, 'one vote'),
};

export const shop: StackCase = {
  name: 'shop',
  questions: [
    once('the stack answers as soon as the command returns', get(8110, '/upstream'), 'catalog'),
    once(
      "the storefront waited for the health check of the catalog's image",
      sh('storefront', 'cat /tmp/at-start'),
      'open',
    ),
    once('the database accepts queries', sh('db', 'psql -At -d shop -c "SELECT current_database()"'), 'shop'),
    once('the cart is stored', post(8110, '/items', 'teapot'), 'saved'),
  ],
  data: {
    write: sh('db', 'psql -d shop -c "CREATE TABLE orders AS SELECT 1001 AS id"'),
    read: async (stack) =>
      `${await sh('db', 'psql -At -d shop -c "SELECT id FROM orders"')(stack)} ${await get(8110, '/items')(stack)}`,
    expected: '1001 teapot',
  },
};
