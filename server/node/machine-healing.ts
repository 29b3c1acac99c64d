/** Connects a real node to its neighbors, and to its site's local network. */
import { createPrivateKey, generateKeyPairSync, type webcrypto } from 'node:crypto';
import path from 'node:path';
import type { LoadHealing } from '../../node-agent/node/lazy-healing.js';
import { SavedInFile } from '../../node-agent/node/site-store.js';
import type { ReportDamage } from '../../node-agent/offline/checkpoint-file.js';
import { NEIGHBOR_KEY_ANNOTATION, NEIGHBOR_PORT } from '../../schemas/sites/neighbors.js';
import type { MachineDependencies } from './machine.js';
import { HEALING_FILE, NEIGHBOR_KEY_FILE } from './machine-site.js';
import { readStanding } from './standing-file.js';

interface HealingParts {
  readonly address: string;
  readonly reportDamage: ReportDamage;
  readonly onNeighbors: (addresses: readonly string[]) => void;
  readonly onLoss: () => void;
  readonly onHeld: (ip: string | undefined) => void;
}

export const loadOwnPodWatch: LoadHealing = async (agent) => {
  const [{ watchOwnPods }, { SocketProbes }] = await Promise.all([
    import('../../node-agent/healing/own-pods.js'),
    import('../../node-agent/healing/socket-probes.js'),
  ]);
  return watchOwnPods(agent, new SocketProbes(agent.clock));
};

/** The key is registered with the Node at once, because another node can join at any time. */
export async function openHealing(
  { dataDirectory, clock, random, logger }: MachineDependencies,
  parts: HealingParts,
): Promise<{ readonly annotations: Readonly<Record<string, string>>; readonly load: LoadHealing }> {
  const fileOf = <T>(name: string) => new SavedInFile<T>(path.join(dataDirectory, name), parts.reportDamage);
  const file = fileOf<webcrypto.JsonWebKey>(NEIGHBOR_KEY_FILE);
  const saved = await file.load();
  const key = typeof saved === 'object' ? saved : generateKeyPairSync('x25519').privateKey.export({ format: 'jwk' });
  if (key !== saved)
    await file
      .save(key)
      .catch(({ message }: Error) => logger.warn({ error: message }, `failed to save ${NEIGHBOR_KEY_FILE}`));
  return {
    annotations: { [NEIGHBOR_KEY_ANNOTATION]: key.x! },
    async load(agent) {
      const [{ SiteHealing }, { TcpNeighborLink }, { SocketProbes }, { LinuxAddressHolder }] = await Promise.all([
        import('../../node-agent/healing/site-healing.js'),
        import('../../node-agent/healing/tcp-neighbor-link.js'),
        import('../../node-agent/healing/socket-probes.js'),
        import('../../node-agent/network/balancers/linux-address-holder.js'),
      ]);
      const privateKey = createPrivateKey({ format: 'jwk', key });
      const { nodeName } = agent;
      return SiteHealing.start(agent, {
        link: new TcpNeighborLink({ ...parts, nodeName, port: NEIGHBOR_PORT, privateKey, clock, random }),
        probes: new SocketProbes(clock),
        holder: new LinuxAddressHolder({ ...parts, clock, logger }),
        store: fileOf(HEALING_FILE),
        onLoss: parts.onLoss,
        standing: () => readStanding(dataDirectory),
      });
    },
  };
}
