/**
 * A host that, once it has received SIGUSR2, never notices that its lease has expired or that other hosts own its
 * shards. Only fencing prevents it from doing harm. Before the signal it is an ordinary host, so that it recovers if it
 * loses its lease while a busy machine starts the cluster.
 */
import { replaceInModule } from './replaced-line.js';

const isBlind = 'globalThis.isBlind';

process.on('SIGUSR2', () => {
  Object.assign(globalThis, { isBlind: true });
  process.stderr.write('blind from now on\n');
});

replaceInModule(
  'runtime/shards/host-membership.js',
  'if (await this.dependencies.leases.renew(this.#incarnation, limits.leaseTtlMs)) {',
  `if ((await this.dependencies.leases.renew(this.#incarnation, limits.leaseTtlMs)) || ${isBlind}) {`,
);
replaceInModule(
  'runtime/shards/host-membership.js',
  'return this.dependencies.clock.monotonic() - renewedMs < limits.leaseTtlMs;',
  `return ${isBlind} || this.dependencies.clock.monotonic() - renewedMs < limits.leaseTtlMs;`,
);
replaceInModule(
  'runtime/shards/shard-claims.js',
  'if (owner && !sameToken(owner.token, token))',
  `if (!${isBlind} && owner && !sameToken(owner.token, token))`,
);
