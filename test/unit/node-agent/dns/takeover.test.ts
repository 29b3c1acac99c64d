import test from 'ava';
import { type LocalPod, mayTakeOver } from '../../../../node-agent/dns/local-pods.js';
import { ChosenServers } from '../../../../node-agent/dns/upstream-servers.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const unadopted = { pod: { status: { phase: 'Running' } } } as LocalPod;
const adopted = { ...unadopted, sandbox: {} } as LocalPod;

test('an agent takes over DNS when it knows its records and pods, or after a bounded wait', (t) => {
  t.true(mayTakeOver([adopted], true, 0));
  t.false(mayTakeOver([], true, 0));
  t.false(mayTakeOver([adopted], false, 0));
  t.true(mayTakeOver([adopted], false, 5_000));
  t.false(mayTakeOver([adopted, unadopted], true, 5_000));
  t.true(mayTakeOver([unadopted], false, 20_000));
});

test("a new server's simultaneous first queries all get the machine's upstream servers", async (t) => {
  const servers = new ChosenServers(new ManualClock(), []);
  const [first, second] = await Promise.all([servers.serversFor('a.example'), servers.serversFor('a.example')]);
  t.is(second, first);
});
