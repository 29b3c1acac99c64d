import test from 'ava';
import { hashSpecs, OwnAgent } from '../../../../../fleet/supervisor/monitor/own-agent.js';
import type { ProcessSpec } from '../../../../../fleet/supervisor/supervisor.js';

const STARTED: ProcessSpec = { name: 'node', command: '/node', args: ['main.js', 'node'], files: { ca: 'old' } };
const CHANGED: ProcessSpec = { ...STARTED, files: { ca: 'new' } };

/** Returns what the agent does for these specs in turn. */
async function actionsFor(specs: readonly ProcessSpec[], isDiskFull = false): Promise<readonly string[]> {
  const actions: string[] = [];
  const agent = new OwnAgent(hashSpecs([STARTED]), {
    writeFiles() {
      if (isDiskFull) throw new Error('ENOSPC');
      actions.push('write');
    },
    requestRestart: () => actions.push('restart'),
    fail: () => actions.push('fail'),
  });
  for (const spec of specs) await agent.run([spec]);
  return actions;
}

test("neither Node's flags nor followed files restart the agent", async (t) => {
  const spec = { ...STARTED, args: ['--no-opt', ...STARTED.args], followed: { args: [], files: { urls: '[]' } } };
  t.deepEqual(await actionsFor([spec]), ['write']);
});

test('a changed file or argument restarts the agent', async (t) => {
  t.deepEqual(await actionsFor([STARTED, CHANGED]), ['write', 'restart']);
  t.deepEqual(await actionsFor([STARTED, { ...STARTED, args: [...STARTED.args, '--yes'] }]), ['write', 'restart']);
});

test('an agent that was never started as specified fails, so that it cannot restart for ever', async (t) => {
  t.deepEqual(await actionsFor([CHANGED]), ['fail']);
});

test('an agent that cannot write its followed files restarts', async (t) => {
  t.deepEqual(await actionsFor([STARTED], true), ['restart']);
});
