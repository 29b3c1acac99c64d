/** A cluster that is one `troupe up` with Docker. */
import { globSync } from 'node:fs';
import { POD_POOLS } from '../../../../node-agent/network/pod-range.js';
import { ipText, parseIpRange } from '../../../../schemas/go/ip-address.js';
import { mustRunOn } from '../../../harness/lab/machine-commands.js';
import { API_PORT, LabCluster } from './lab-cluster.js';

/** Returns ranges that together cover Troupe's pool of pod addresses, except `cidr`. */
function restOfPool(cidr: string): string[] {
  const [pool, wanted] = [parseIpRange(POD_POOLS[0]!)!, parseIpRange(cidr)!];
  return Array.from({ length: wanted.bits - pool.bits }, (_, index) => {
    const bits = wanted.bits - index;
    const shift = BigInt(32 - bits);
    return `${ipText({ family: 'IPv4', value: ((wanted.base >> shift) ^ 1n) << shift })}/${bits}`;
  });
}

export class TroupeCluster extends LabCluster {
  readonly kind = 'troupe';

  /** A single node takes any pod range that its machine has no route to, so routes leave it only the planned one. */
  async start(): Promise<void> {
    const routes = (verb: string) =>
      this.shell(`for range in ${restOfPool(this.plan.podCidr).join(' ')}; do ip route ${verb} $range dev eth0; done`);
    await routes('add');
    const where = ['--data', '/var/lib/cluster', '--api', `${this.address}:${API_PORT}`];
    await mustRunOn(this.machine, 'up', '--detach', ...where, '--runtime', 'docker', '--no-dashboard', '--edge', 'off');
    await routes('delete');
  }

  async countContainers(namespace: string, name: string): Promise<number> {
    const label = [`io.kubernetes.pod.namespace=${namespace}`, `io.kubernetes.container.name=${name}`];
    return (await this.docker.listContainers({ filters: { label, status: ['running'] } })).length;
  }

  logFiles(): readonly string[] {
    return globSync(this.machine.fileIn('var/lib/cluster/{troupe,up}.log'));
  }
}
