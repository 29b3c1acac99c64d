/** A shop that stores its orders in a chart's workload: how to write one order and read them all. */
import type { KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import type { Chart, Setting } from './installers.js';

export interface Shop extends Chart {
  /** The setting that an upgrade changes. `tellsSetting` prints it in the pod. */
  readonly change: Setting;
  readonly tellsSetting: readonly string[];
  /** Resolves when the order is acknowledged. */
  order(k: KubectlSession, what: string): Promise<unknown>;
  readonly listsOrders: readonly string[];
}

export const inPod = async (k: KubectlSession, { workload }: Chart, command: readonly string[]): Promise<string> =>
  (await k.run(['exec', workload, '--', ...command])).stdout;

export const psql = (query: string, database = 'shop'): string[] =>
  `psql -U postgres -d ${database} -v ON_ERROR_STOP=1 -tAc`.split(' ').concat(query);

export const postgresql: Shop = {
  name: 'postgresql',
  workload: 'sts/shop-postgresql',
  settings: [],
  change: { name: 'configuration.work_mem', usual: '1021kB', value: '1022kB' },
  tellsSetting: psql('SHOW work_mem'),
  order(k, what) {
    return k.ok(['exec', this.workload, '--', ...psql(`INSERT INTO orders (note) VALUES ('${what}')`)]);
  },
  listsOrders: psql('SELECT note FROM orders ORDER BY id'),
};

const redisCli = ['sh', '-c', 'REDISCLI_AUTH="$(cat /secrets/redis-password)" exec redis-cli "$@"', 'sh'];

export const redis: Shop = {
  name: 'redis',
  workload: 'sts/shop-redis-master',
  settings: [],
  change: { name: 'maxmemory', usual: '31mb', value: '32mb' },
  tellsSetting: ['grep', 'maxmemory', '/etc/redis/redis.conf'],
  order(k, what) {
    return k.ok(['exec', this.workload, '--', ...redisCli, 'RPUSH', 'orders', what]);
  },
  listsOrders: [...redisCli, 'LRANGE', 'orders', '0', '-1'],
};

/**
 * Here orders are container log lines. `logDirectory` is the engine's and may also hold other tests' orders.
 * `stateFolder` is the test's own.
 */
export const logCollector = (logDirectory: string, stateFolder: string): Shop => ({
  name: 'log-collector',
  workload: 'ds/shop-log-collector',
  settings: [
    { name: 'logFolder', usual: '/var/lib/docker/containers', value: logDirectory },
    { name: 'stateFolder', usual: '/var/lib/log-collector', value: stateFolder },
  ],
  change: { name: 'pauseSeconds', usual: '0.21', value: '0.22' },
  tellsSetting: ['grep', 'pause', '/etc/collector/settings'],
  order(k, what) {
    const line = `run ${what} --image=${TEST_IMAGE} --restart=Never --command -- echo`;
    return k.ok([...line.split(' '), `order of ${what} for ${stateFolder}`]);
  },
  listsOrders: ['sed', '-n', `s|.*order of \\([a-z]*\\) for ${stateFolder}.*|\\1|p`, '/state/gathered'],
});
