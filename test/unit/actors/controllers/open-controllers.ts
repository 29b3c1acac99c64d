import { controllers } from '../../../../actors/controllers/registry.js';
import { schedulerActors } from '../../../../actors/scheduler/definitions.js';
import { NodeDirectories } from '../../../../runtime/reconcile/node-directories.js';
import type { Controller } from '../../../../runtime/reconcile/controller.js';
import { FIXED_CA, frontProxy, inertCa } from '../../../../simulator/cluster/stand-ins.js';
import { noApis, noServers } from '../../../harness/stage/remote-servers.js';
import { startStage } from '../../../harness/stage/stage.js';
import { aNode } from '../../../harness/stage/hall.js';
import type { Contained } from '../../../../runtime/containment/containment.js';

/**
 * Runs all controllers, those in `more` and the scheduler on the real runtime with an in-memory store. There is no node
 * agent, so pods are bound but never start.
 */
export async function openControllers(
  t: { teardown(fn: () => void): void },
  more: readonly Controller[] = [],
  options: Contained = {},
) {
  const { clock, controlPlane, bus, store } = await startStage(options);
  t.teardown(() => controlPlane.stop());
  const client = controlPlane.clientFor('test');
  const dependencies = {
    heartbeats: {
      connectedSinceMs: 0,
      lastSeen: () => clock.monotonic(),
      confirmSilent: async () => new Set<string>(),
    },
    namespaceGuards: { close: async () => {}, sweep: async () => {} },
    directories: new NodeDirectories(bus),
    usage: { of: async () => undefined },
    records: store,
    tokens: { issue: async () => ({ token: 'signed' }) },
    apis: noApis,
    servers: noServers,
    frontProxy,
    ca: inertCa,
    caCertificatePem: FIXED_CA,
  };
  await controlPlane.run(schedulerActors, [...controllers(dependencies), ...more]);
  const objects = (type: string): any[] =>
    controlPlane.caches
      .loaded(type)!
      .list()
      .map(({ object }) => object);
  const until = async (what: () => boolean) => {
    for (let i = 0; !what(); i++) {
      if (i > 20_000) throw new Error(`never: ${what.toString()}`);
      await new Promise(setImmediate);
      await clock.advance(1);
    }
  };
  const addNode = async (name: string) => {
    const node: any = aNode(name);
    await client.create('nodes', node);
    const { object } = (await client.read('nodes', name))!;
    await client.replace('nodes', { ...object, status: node.status }, { target: 'status' });
  };
  await until(() => objects('serviceaccounts').length === 2);
  return { client, objects, until, addNode, clock, controlPlane };
}
