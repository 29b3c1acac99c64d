/** Debian's Prometheus scrapes the kubelet ports of a fleet's nodes, with a token and the cluster CA. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Node } from '../../../../schemas/meta/object.js';
import { Progress } from '../../../../server/process/progress.js';
import { BareLab } from '../../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { eventually } from '../../../harness/deadlines.js';
import { lastLogLines, mustRunOn, parseJoinToken } from '../../../harness/lab/machine-commands.js';
import { serversPath, unpackServers } from '../monitoring/monitored-fleet.js';
import { shell } from '../../../harness/lab/machine-shell.js';
import { clientOf } from '../../../harness/lab/scenario.js';

const PATHS = ['/metrics', '/metrics/cadvisor', '/metrics/resource', '/metrics/probes'];
const CURL = "curl -s --noproxy '*' --max-time 30";
const WITH_TOKEN = '-H "Authorization: Bearer $(cat /var/lib/token)"';
const progress = new Progress();

/** Prometheus exits with its machine. */
async function startPrometheus(hub: LabMachine, k: KubectlSession): Promise<void> {
  const write = (name: string, text: string): string => {
    writeFileSync(hub.fileIn(`var/lib/${name}`), text);
    return `/var/lib/${name}`;
  };
  await k.ok('create clusterrole scrape --verb=get --resource=nodes/metrics');
  await k.ok('create clusterrolebinding scrape --clusterrole=scrape --serviceaccount=default:default');
  const access = {
    authorization: { credentials_file: write('token', await k.ok('create token default')) },
    tls_config: { ca_file: write('ca.crt', (await k.get('configmap kube-root-ca.crt')).data['ca.crt']) },
  };
  // Debian's build has no Kubernetes discovery. These are the targets of its node role.
  const nodes: Node[] = (await k.get('nodes')).items;
  const targets = nodes.map(
    ({ status }) => `${status?.addresses?.[0]?.address}:${status?.daemonEndpoints?.kubeletEndpoint?.Port}`,
  );
  const job = { scheme: 'https', static_configs: [{ targets }], ...access };
  const jobs = PATHS.map((name) => ({ ...job, job_name: name, metrics_path: name }));
  const file = write('prometheus.json', JSON.stringify({ global: { scrape_interval: '10s' }, scrape_configs: jobs }));
  const flags = `--config.file=${file} --storage.tsdb.path=/var/lib/tsdb --web.listen-address=127.0.0.1:9090`;
  shell(hub, `'${serversPath}/promtool' check config ${file}`);
  shell(hub, `setsid -f '${serversPath}/prometheus' ${flags} >/var/lib/prometheus.log 2>&1`);
}

async function expectScrapes(hub: LabMachine): Promise<void> {
  const sinceMs = Date.now();
  await eventually(() => {
    const { data } = JSON.parse(shell(hub, `${CURL} 127.0.0.1:9090/api/v1/targets`));
    const targets: Record<'health' | 'lastScrape' | 'lastError', string>[] = data.activeTargets;
    const up = targets.filter(({ health, lastScrape }) => health === 'up' && Date.parse(lastScrape) > sinceMs);
    assert.equal(up.length, 2 * PATHS.length, targets.map(({ lastError }) => lastError).join('\n'));
  });
}

async function check(lab: BareLab): Promise<void> {
  const [hub, worker, remote] = lab.machines as [LabMachine, LabMachine, LabMachine];
  const join = async (machine: LabMachine, ...flags: string[]): Promise<string> =>
    mustRunOn(machine, 'join', parseJoinToken(await mustRunOn(hub, 'machines', 'token', ...flags)), '--runtime=docker');
  await mustRunOn(hub, 'init', '--runtime=docker');
  await join(worker);
  (await clientOf(lab)).close();
  const k = new KubectlSession(path.join(lab.directory, 'admin.kubeconfig'));
  const expectPorts = (...ports: number[]): Promise<void> =>
    eventually(async () => {
      const nodes: Node[] = (await k.get('nodes')).items;
      assert.deepEqual(
        nodes.map(({ status }) => status?.daemonEndpoints?.kubeletEndpoint?.Port),
        ports,
      );
      for (const [index, port] of ports.entries())
        assert.equal(shell(lab.machines[index]!, 'ss -Hltn sport = :10250') !== '', port > 0);
    });
  const statusOf = (target: string, flags = ''): string =>
    shell(
      hub,
      `${CURL} --cacert /var/lib/ca.crt -o /dev/null -w '%{http_code}' ${flags} https://${worker.plan.address}:10250${target}`,
    );

  await progress.step('The port is closed by default', () => expectPorts(0, 0));
  await progress.step('Prometheus scrapes both nodes', async () => {
    await mustRunOn(hub, 'settings', 'set', '--kubelet-port', '10250');
    await expectPorts(10_250, 10_250);
    await startPrometheus(hub, k);
    await expectScrapes(hub);
  });
  await progress.step('Requests need credentials and permissions', async () => {
    assert.equal(statusOf('/healthz'), '401');
    assert.equal(statusOf('/metrics', '-H "Authorization: Bearer wrong"'), '401');
    assert.equal(statusOf('/pods', WITH_TOKEN), '403');
    assert.equal(statusOf('/metrics', `--http1.1 ${WITH_TOKEN}`), '200');
  });
  await progress.step('Scrapes resume after a setting has restarted the host and the gateway', async () => {
    await mustRunOn(hub, 'settings', 'set', '--service-account-issuer', 'https://tokens.example');
    await expectScrapes(hub);
  });
  await progress.step('A node that only dials out stays closed', async () => {
    await mustRunOn(hub, 'machines', 'expose', '--port', '9443');
    await join(remote, '--site', 'shop');
    await expectPorts(10_250, 10_250, 0);
  });
  await progress.step('Port 0 closes one node', async () => {
    await mustRunOn(hub, 'settings', 'set', '--machine', 'm2', '--kubelet-port', '0');
    await expectPorts(10_250, 0, 0);
  });
}

await unpackServers(progress, ['prometheus']);
const lab = await BareLab.start({ machines: 3, hasEngine: true, onPowerChange: () => {} });
try {
  await lab.ready();
  await check(lab);
} catch (error) {
  progress.print(`The last log lines:\n${lastLogLines(lab.machines)}`);
  throw error;
} finally {
  await lab.stop();
}
