/** Manages the Docker network of pods. */
import { RuntimeError } from '../container-runtime.js';
import type { Engine } from './engine.js';
import { type Owner, ownerFilter, ownerLabels } from '../identity.js';

/**
 * Docker's default bridge. Pods start 200 ms faster on it than on a user-defined network, whose embedded DNS server
 * they do not need.
 */
export const DEFAULT_NETWORK = 'bridge';

/** Creates the network if it is missing, unless it is the default one. Idempotent. Throws RuntimeError. */
export async function ensureNetwork(engine: Engine, name: string, owner: Owner): Promise<void> {
  if (await engine.find((docker) => docker.getNetwork(name).inspect())) return;
  if (name === DEFAULT_NETWORK) throw new RuntimeError('invalid', 'Docker has no default bridge network');
  await engine
    .call((docker) =>
      docker.createNetwork({ Name: name, CheckDuplicate: true, Driver: 'bridge', Labels: { ...ownerLabels(owner) } }),
    )
    .catch((error: RuntimeError) => {
      if (!error.message.includes('already exists')) throw error;
    });
}

/** Removes the networks created for this node. A network that still has containers stays. */
export async function removeNetworks(engine: Engine, owner: Owner): Promise<void> {
  const networks = await engine.call((docker) => docker.listNetworks({ filters: { label: ownerFilter(owner) } }));
  for (const { Id } of networks) await engine.call((docker) => docker.getNetwork(Id).remove()).catch(() => {});
}
