/**
 * Pods resolve each other by name on a real Docker Engine. Queries for external names go to a server that this test
 * runs.
 */
import test from 'ava';
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { DnsServer } from '../../../node-agent/dns/dns-server.js';
import { writeAnswer } from '../../../node-agent/dns/message-writer.js';
import { readQuery } from '../../../node-agent/dns/query.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';

const asked: string[] = [];
const outside = await DnsServer.start('127.0.0.1', 0, async (message) => {
  const query = readQuery(message);
  if (!query || !('question' in query)) return undefined;
  asked.push(query.name);
  const isKnown = query.name === 'www.example.com' && query.type === 1;
  const answers = isKnown ? [{ name: query.name, type: 'A' as const, address: '192.0.2.1' }] : [];
  return writeAnswer(query, { code: isKnown ? 0 : 3, answers }, 5);
});

const check = await onCluster({ runtime: 'docker', flags: ['--dns-upstream', `127.0.0.1:${outside.port}`] });
test.after.always(() => outside.stop());

const idle = { image: TEST_IMAGE, command: ['sh', '-c', 'trap "exit 0" TERM; sleep 100000 & wait'] };
const serve = 'mkdir /www; echo hello > /www/index.html; exec httpd -f -p 8080 -h /www';
const server = { image: TEST_IMAGE, command: ['sh', '-c', serve] };
const port = { name: 'http', port: 80, targetPort: 8080 };
const aService = (name: string, spec: object) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { selector: { app: 'db' }, ports: [port], ...spec },
});

/** Resolves a name with the pod's own C library. ping prints the address before it sends, and sends only on `lo`. */
async function found(k: KubectlSession, name: string): Promise<string> {
  const { stdout, stderr } = await k.run(`exec tool -- ping -c1 -W1 -I lo ${name}`);
  return /^PING \S+ \((.+?)\)/.exec(stdout)?.[1] ?? stderr;
}

check(
  'a pod resolves Services, pods of headless Services and ports, and gets an error for unknown names',
  async (t, place) => {
    const { k, namespace } = place;
    await k.apply(
      aService('web', {}),
      aService('db', { clusterIP: 'None' }),
      aService('out', { type: 'ExternalName', externalName: 'www.example.com', selector: undefined, ports: undefined }),
      aPod('db', { ...server, pod: { hostname: 'db-0', subdomain: 'db' } }),
      aPod('tool', idle),
    );
    await k.ok('wait --for=condition=Ready pod --all --timeout=60s');
    const { clusterIP } = (await k.get('service web')).spec;
    const { podIP } = (await k.get('pod db')).status;
    const full = `${namespace}.svc.cluster.local`;
    for (const name of ['web', `web.${namespace}`, `web.${full}`])
      t.is(
        await until(
          () => found(k, name),
          (address) => address === clusterIP,
        ),
        clusterIP,
        name,
      );
    for (const name of ['db', 'db-0.db', `db-0.db.${full}`])
      t.is(
        await until(
          () => found(k, name),
          (address) => address === podIP,
        ),
        podIP,
        name,
      );
    t.regex(
      await k.ok(`exec tool -- nslookup -type=srv _http._tcp.db.${full}`),
      new RegExp(`0 100 8080 db-0.db.${full}`),
    );
    const page = await until(
      () => k.run(`exec tool -- wget -qO- http://web.${namespace}`),
      ({ code }) => code === 0,
    );
    t.is(page.stdout, 'hello\n');
    t.is(await found(k, 'out'), '192.0.2.1');
    t.is(await found(k, 'www.example.com'), '192.0.2.1');
    t.regex(await found(k, 'nothing'), /bad address/);
    t.true(asked.includes('nothing'));
    t.deepEqual(
      asked.filter((name) => name.endsWith('cluster.local')),
      [],
    );
  },
);

check('pods get the address of kube-dns, and no event reports missing DNS', async (t, { k, namespace }) => {
  await k.apply(aPod('tool', idle));
  await k.ok('wait --for=condition=Ready pod tool --timeout=60s');
  const lines = (await k.ok('exec tool -- cat /etc/resolv.conf')).trim().split('\n');
  t.regex(lines[0]!, new RegExp(`^search ${namespace}.svc.cluster.local svc.cluster.local cluster.local`));
  // The second is used if another cluster on this machine has the first.
  t.regex(lines[1]!, /^nameserver (10\.96\.0\.10|169\.254\.20\.\d+)$/);
  t.is(lines[2], 'options ndots:5');
  t.is((await k.get('service kube-dns -n kube-system')).spec.clusterIP, '10.96.0.10');
  t.notRegex(await k.ok('get events'), /MissingClusterDNS/);
});
