/**
 * A host that never notices that its lease has expired or that other hosts own its shards. Only fencing prevents it
 * from doing harm.
 */
import { replaceInModule } from './replaced-line.js';

replaceInModule(
  'runtime/shards/host-membership.js',
  'if (await this.dependencies.leases.renew(this.#incarnation, limits.leaseTtlMs)) {',
  'await this.dependencies.leases.renew(this.#incarnation, limits.leaseTtlMs); {',
);
replaceInModule(
  'runtime/shards/host-membership.js',
  'return this.dependencies.clock.monotonic() - renewedMs < limits.leaseTtlMs;',
  'return true;',
);
replaceInModule('runtime/shards/shard-claims.js', 'if (owner && !sameToken(owner.token, token))', 'if (false)');
