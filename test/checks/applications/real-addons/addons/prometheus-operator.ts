/** A ServiceMonitor gives a target that is up, and a rule fires. */
import assert from 'node:assert/strict';
import { fromCondaForge } from '../../../../../tools/test-runner/test-backup-programs.js';
import { installManifests, patiently } from '../../../../harness/addons/addon-lab.js';
import { goModuleSource, goModuleVersion } from '../../../../harness/programs/go-modules.js';
import { goImage } from '../go-image.js';
import { anObject, aServer, containersOf, readManifests } from '../../../../harness/addons/manifests.js';
import type { AddonScenario } from '../scenario.js';

const module = 'github.com/prometheus-operator/prometheus-operator';
/** conda-forge's. Debian's build has no Kubernetes discovery. */
const PROMETHEUS_VERSION = '2.34.0';

const monitoring = (kind: string, spec: object) => anObject('monitoring.coreos.com/v1', kind, 'shop', { spec });

export const scenario: AddonScenario = {
  async obtain(progress) {
    const image = (name: string, command: string) =>
      goImage(
        `quay.io/prometheus-operator/${name}:${goModuleVersion(module)}`,
        `/bin/${command}`,
        { module, directory: `cmd/${command}` },
        progress,
      );
    return [
      await image('prometheus-operator', 'operator'),
      await image('prometheus-config-reloader', 'prometheus-config-reloader'),
      {
        names: [`quay.io/prometheus/prometheus:v${PROMETHEUS_VERSION}`],
        files: { '/bin/prometheus': fromCondaForge('prometheus', `prometheus=${PROMETHEUS_VERSION}`) },
        config: { Entrypoint: ['/bin/prometheus'], User: '65534' },
      },
    ];
  },
  async install({ k }) {
    const source = await goModuleSource(module);
    const objects = readManifests(`${source}/bundle.yaml`, `${source}/example/rbac/prometheus/*-role.yaml`);
    containersOf(objects)[0].args.push('--config-reloader-cpu-limit=0', '--config-reloader-memory-limit=0');
    await installManifests(k.in('default'), objects);
  },
  async use(k) {
    await k.ok(`create rolebinding prometheus --clusterrole=prometheus --serviceaccount=${k.namespace}:default`);
    await k.apply(
      ...aServer('shop', { command: ['sh', '-c', 'echo orders 7 > /tmp/metrics; exec httpd -f -p 8080 -h /tmp'] }),
      monitoring('ServiceMonitor', { selector: { matchLabels: { app: 'shop' } }, endpoints: [{ port: 'main' }] }),
      monitoring('PrometheusRule', { groups: [{ name: 'shop', rules: [{ alert: 'Busy', expr: 'orders > 5' }] }] }),
      monitoring('Prometheus', {
        version: `v${PROMETHEUS_VERSION}`,
        scrapeInterval: '5s',
        evaluationInterval: '5s',
        serviceMonitorSelector: {},
        ruleSelector: {},
      }),
    );
    const api = `/api/v1/namespaces/${k.namespace}/services/prometheus-operated:web/proxy/api/v1`;
    await patiently(async () => assert.match(await k.ok(`get --raw ${api}/targets`), /"health":"up"/));
    await patiently(async () => assert.match(await k.ok(`get --raw ${api}/alerts`), /"Busy".*"state":"firing"/));
  },
};
