/** `--dns external` on a real Docker Engine: only the pods behind kube-dns serve its address. */
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { onIsolatedMachine } from '../../harness/cluster/isolated-machine.js';

const image = TEST_IMAGE;
const idle = { image, command: ['sh', '-c', 'trap "exit 0" TERM; sleep 100000 & wait'] };
/** Not a DNS server: it responds on the DNS port with its host name. */
const server = { image, command: ['sh', '-c', 'exec nc -ll -p 53 -e hostname'] };

onIsolatedMachine(
  'pods query the address of kube-dns, which refuses connections until a pod serves it',
  async (t, machine) => {
    const { kubectl: k } = await machine.start({ flags: ['--dns', 'external'] });
    await k.apply(aPod('tool', idle));
    await k.ok('wait --for=condition=Ready pod tool --timeout=60s');
    t.regex(await k.ok('exec tool -- cat /etc/resolv.conf'), /^nameserver 10\.96\.0\.10$/m);
    t.notRegex(await machine.ip('address'), /10\.96\.0\.10/);
    const ask = () => k.run(['exec', 'tool', '--', 'sh', '-c', 'nc -w 5 10.96.0.10 53 </dev/null']);
    t.regex((await ask()).stderr, /Connection refused/);
    const system = k.in('kube-system');
    await system.apply(aPod('names', server));
    await system.ok('set selector service kube-dns app=names');
    t.is((await until(ask, ({ stdout }) => stdout !== '')).stdout, 'names\n');
  },
);
