/** Users of NATS and Redis as `troupe rights` of some version makes them, and the flags by which that version's units name them. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { ClusterSize } from './chaos-cluster.js';
import type { Role } from './role-process.js';

export class ClusterRights {
  constructor(
    program: string,
    private readonly cluster: string,
    { hosts, gateways, agents, nodesPerAgent }: ClusterSize,
    private readonly folder: string,
  ) {
    const nodes = Array.from({ length: agents }, (_, i) => `agent-${i + 1}:${nodesPerAgent}`).join(',');
    const members = ['--hosts', String(hosts), '--gateways', String(gateways), '--nodes', nodes];
    execFileSync(process.execPath, [program, 'rights', '--cluster', cluster, '--out', folder, ...members], {
      stdio: 'pipe',
    });
  }

  get natsConfig(): string {
    return `accounts {\n${this.#text('nats.d/accounts.conf')}\n}`;
  }

  /** Whoever has no name is the test itself, which looks at everything. */
  get redisUsers(): readonly string[] {
    const users = this.#text('redis.d/users.acl').match(/^user (?!default ).*/gm) ?? [];
    return ['user default on nopass allkeys allchannels +@all', ...users];
  }

  flagsOf(role: Role, name: string, storeUrl: string): readonly string[] {
    const file = (short: string) => path.join(this.folder, this.cluster, `${role}.${name}`, short);
    const store = storeUrl.replace('//', `//${this.cluster}.${role}.${name}@`);
    const ofStore = role === 'node' ? [] : ['--store', store, '--store-password-file', file('store.password')];
    return ['--bus-nkey-file', file('bus.nkey'), ...ofStore];
  }

  #text(file: string): string {
    return readFileSync(path.join(this.folder, file), 'utf8');
  }
}
