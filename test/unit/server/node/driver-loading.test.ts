import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';

const root = path.resolve(import.meta.dirname, '../../../../..');
const STATIC_IMPORT = /^import (?!type |\{(?:\s*type \w+,?)+\s*\})[^;]*? from '([^']+)';/gm;
const AGENT = [
  'cli/commands/up/up.ts',
  'server/cluster/node.ts',
  'server/node/real-machine.ts',
  'node-agent/node/node-agent.ts',
  'node-agent/volumes/disk-volumes.ts',
  'node-agent/kubelet-api/linux-host.ts',
  'node-agent/network/node-network.ts',
];

/** Returns the drivers that these files load through static imports. */
function driversOf(...files: readonly string[]): string[] {
  const loaded = new Set(files);
  for (const file of loaded) {
    if (!file.endsWith('.ts')) continue;
    for (const [, target = ''] of readFileSync(path.join(root, file), 'utf8').matchAll(STATIC_IMPORT))
      loaded.add(target.startsWith('.') ? path.join(path.dirname(file), target.replace(/\.js$/, '.ts')) : target);
  }
  const has = (prefix: string) => [...loaded].some((name) => name.startsWith(prefix));
  return ['dockerode', 'node-agent/cri/'].filter(has);
}

test('an agent loads only the driver of its runtime', (t) => {
  t.deepEqual(driversOf(...AGENT), []);
  t.deepEqual(driversOf('server/node/runtimes/docker-node-runtime.ts'), ['dockerode']);
  t.deepEqual(driversOf('server/node/runtimes/cri-node-runtime.ts', 'server/node/runtimes/ensure-cri.ts'), [
    'node-agent/cri/',
  ]);
});
