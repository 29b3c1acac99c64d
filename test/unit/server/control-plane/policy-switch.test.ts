import test from 'ava';
import { resolvePolicyEnforcement } from '../../../../server/control-plane/policy-switch.js';

function startCluster(stored: readonly string[]) {
  const records = new Map<string, Uint8Array>();
  const store = {
    getRecord: async (name: string) => records.get(name),
    putRecord: async (name: string, bytes: Uint8Array) => void records.set(name, bytes),
  };
  const said: string[] = [];
  return async (asked?: 'on' | 'off') => {
    const progress = { print: (line: string) => void said.push(line) };
    const isEnforcing = await resolvePolicyEnforcement({
      store,
      requested: asked,
      stored: async () => stored,
      progress,
    });
    return [isEnforcing, said.splice(0).length];
  };
}

test('existing policies that were never enforced stay unenforced until enforcement is enabled once', async (t) => {
  const start = startCluster(['shop/closed']);
  t.deepEqual(
    [await start(), await start('off'), await start('on'), await start()],
    [
      [false, 1],
      [false, 1],
      [true, 0],
      [true, 0],
    ],
  );
});

test('in a cluster without policies, policies created later are enforced', async (t) => {
  const stored: string[] = [];
  const start = startCluster(stored);
  t.deepEqual(await start(), [true, 0]);
  stored.push('shop/new');
  t.deepEqual(await start(), [true, 0]);
});
