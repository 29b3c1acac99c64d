import test from 'ava';
import { runProbe } from '../../../../node-agent/probes/run-probe.js';

/** Returns the command that an exec probe actually runs. */
async function ran(command: readonly string[], env: readonly object[]): Promise<readonly string[]> {
  let commandRun: readonly string[] = [];
  const execSync = async (_: string, given: readonly string[]) => {
    commandRun = given;
    return { exitCode: 0, output: '' };
  };
  const means: any = {
    runtime: { execSync },
    slots: { run: (_namespace: string, _pod: string, work: () => unknown) => work() },
  };
  const container: any = { name: 'c', env };
  const result = await runProbe(
    { exec: { command: [...command] } },
    { container, containerId: 'id', namespace: 'default', podIP: '' },
    means,
  );
  return result.kind === 'success' ? commandRun : [result.message];
}

for (const [given, expected] of [
  ['/tmp/user-$(DB_USER)', '/tmp/user-app'],
  ['kill -0 $$(cat /tmp/pid)', 'kill -0 $(cat /tmp/pid)'],
  ['$(NOBODY) $HOME', '$(NOBODY) $HOME'],
  ['[$(FROM_SECRET)]', '[]'],
] as const) {
  test(`the exec probe argument ${given} expands to ${expected}`, async (t) => {
    const env = [
      { name: 'DB_USER', value: 'old' },
      { name: 'DB_USER', value: 'app' },
      { name: 'FROM_SECRET', valueFrom: { secretKeyRef: { name: 's', key: 'k' } } },
    ];
    t.deepEqual(await ran(['sh', given], env), ['sh', expected]);
  });
}

test('a redirect to another host succeeds with a warning, and a probe that errors is retried', async (t) => {
  const container: any = { name: 'c' };
  const transport = { http: async () => ({ status: 302, body: 'over there' }) };
  const target = { container, containerId: 'id', namespace: 'default', podIP: '10.0.0.5' };
  const means: any = { transport, slots: { run: (_namespace: string, _pod: string, work: () => unknown) => work() } };
  const warning = 'Probe terminated redirects, Response body: over there';
  t.deepEqual(await runProbe({ httpGet: { port: 80 } }, target, means), { kind: 'success', warning });
  let tries = 0;
  const execSync = async () => {
    if (++tries < 3) throw new Error('Docker is away');
    return { exitCode: 0, output: '' };
  };
  t.deepEqual(await runProbe({ exec: { command: ['true'] } }, target, { ...means, runtime: { execSync } }), {
    kind: 'success',
  });
});
