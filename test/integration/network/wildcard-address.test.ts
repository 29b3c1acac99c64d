/** A server that listens on all addresses never publishes the wildcard as an address to dial. */
import { onIsolatedMachine } from '../../harness/cluster/isolated-machine.js';

onIsolatedMachine('an API on all addresses publishes only addresses that can be dialled', async (t, machine) => {
  for (const [api, local] of [
    ['0.0.0.0:6443', '127.0.0.1:6443'],
    [':6444', '127.0.0.1:6444'],
  ] as const) {
    const troupe = await machine.start({ runtime: 'simulated', api });
    const { kubectl: k } = troupe;
    const raw = async (path: string, ...flags: string[]) => JSON.parse(await k.ok(['get', '--raw', path, ...flags]));
    const outside = local.replace('127.0.0.1', '192.168.77.2');
    t.is(troupe.url, `https://${local}`);
    t.is((await raw('/api')).serverAddressByClientCIDRs[0].serverAddress, outside);
    t.true((await k.in('kube-public').get('configmap cluster-info')).data.kubeconfig.includes(`https://${outside}\n`));
    for (const address of [local, outside]) {
      const { jwks_uri: keysUrl } = await raw('/.well-known/openid-configuration', `--server=https://${address}`);
      t.is(keysUrl, `https://${address}/openid/v1/jwks`);
    }
  }
});
