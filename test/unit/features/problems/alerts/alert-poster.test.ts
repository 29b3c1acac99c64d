import test from 'ava';
import { AlertPoster } from '../../../../../features/problems/alerts/alert-poster.js';
import type { AlertReceiver } from '../../../../../schemas/monitoring/alert-receiver.js';
import type { Problem } from '../../../../../schemas/problems/problem.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

const problemsIn = (namespace: string | undefined, length = 1) =>
  Array.from({ length }, (_, i) => ({
    owner: { kind: 'Pod', namespace, name: `p${i}` },
    reason: 'CrashLoop',
    alert: 'KubePodCrashLooping',
    severity: 'critical',
    since: '2026-01-01T00:00:00Z',
    cause: 'It crashed.',
  })) as Problem[];

class Receiver {
  readonly clock = new ManualClock();
  readonly received: string[] = [];
  object = { metadata: { name: 'on-call', uid: '1' }, spec: { type: 'Webhook' } } as AlertReceiver;
  problems: Problem[] | Error | 'hangs' = [];
  outage: Error | undefined;
  refusal: string | undefined;
  text = '';
  poster = this.newPoster();

  newPoster() {
    return new AlertPoster({
      clock: this.clock,
      findProblems: async () => {
        if (this.problems instanceof Error) throw this.problems;
        return this.problems === 'hangs' ? new Promise<never>(() => {}) : this.problems;
      },
      call: async (_to, { body, onlyConnects }) => {
        if (this.outage) throw this.outage;
        if (onlyConnects) return { status: 204, body: '' };
        if (this.refusal) return { status: 400, body: 'not shown', explanation: this.refusal };
        this.text = JSON.parse(body).text;
        for (const { status, labels } of JSON.parse(body).alerts) this.received.push(`${status} ${labels.namespace}`);
        return { status: 200, body: '' };
      },
    });
  }

  /** Returns the Ready condition. */
  async post() {
    const [status] = await Promise.all([this.poster.post(this.object), this.clock.advance(60_000)]);
    this.object = { ...this.object, status };
    return `${status.conditions![0]!.status} ${status.conditions![0]!.reason}`;
  }
}

test('an alert is posted after an outage and a restart, although its problem has gone meanwhile', async (t) => {
  const receiver = new Receiver();
  receiver.problems = problemsIn('shop');
  receiver.outage = new AggregateError([]);
  t.is(await receiver.post(), 'False PostFailed');
  receiver.problems = [];
  receiver.poster = receiver.newPoster();
  t.is(await receiver.post(), 'False PostFailed');
  receiver.outage = undefined;
  for (let i = 0; i < 4; i++) t.is(await receiver.post(), 'True UpToDate');
  t.deepEqual(receiver.received, ['firing shop', 'resolved shop']);
});

test('a webhook that cannot be reached is not Ready, although nothing fires', async (t) => {
  const receiver = new Receiver();
  receiver.outage = new Error('the Secret typo does not exist');
  t.is(await receiver.post(), 'False PostFailed');
  receiver.outage = undefined;
  t.is(await receiver.post(), 'True UpToDate');
  t.is(receiver.text, '');
});

test("a member's crash loop keeps one alert firing, although it is available between its restarts", async (t) => {
  const receiver = new Receiver();
  const down = problemsIn('shop').map((problem) => ({ ...problem, reason: 'WorkloadDown' })) as Problem[];
  for (const problems of [down, [], [], [], down, [], []]) {
    receiver.problems = problems;
    await receiver.post();
  }
  t.deepEqual(receiver.received, ['firing shop']);
  for (let minute = 0; minute < 5; minute++) await receiver.post();
  t.deepEqual(receiver.received, ['firing shop', 'resolved shop']);
});

test('an unposted alert is not sent to a receiver that no longer covers its namespace', async (t) => {
  const receiver = new Receiver();
  receiver.problems = [...problemsIn('shop'), ...problemsIn('bank')];
  receiver.outage = new Error('unreachable');
  await receiver.post();
  receiver.outage = undefined;
  receiver.object = { ...receiver.object, spec: { type: 'Webhook', namespaces: ['shop'] } };
  await receiver.post();
  t.deepEqual(receiver.received, ['firing shop']);
});

test('a receiver is not Ready while the search fails or hangs, and nothing is resolved', async (t) => {
  const receiver = new Receiver();
  for (const fault of [new Error('no store'), 'hangs'] as const) {
    receiver.problems = problemsIn('shop');
    t.is(await receiver.post(), 'True UpToDate');
    receiver.problems = fault;
    t.is(await receiver.post(), 'False SearchFailed');
  }
  t.deepEqual(receiver.received, ['firing shop']);
});

test('a namespace that fills the receiver leaves others their share, and the cluster its reserve', async (t) => {
  const receiver = new Receiver();
  const problems: Problem[] = (receiver.problems = []);
  const posted = async (added: Problem[]) => {
    problems.push(...added);
    await receiver.post();
    return receiver.received.splice(0).length;
  };
  t.is(await posted(problemsIn('a', 300)), 200);
  t.is(await posted(problemsIn('b', 300)), 100);
  t.is(await posted(Array.from({ length: 300 }, (_, i) => problemsIn(`n${i}`)).flat()), 200);
  t.is(await posted(problemsIn(undefined, 300)), 100);
});

test("the status has the server's explanation of a refusal", async (t) => {
  const receiver = new Receiver();
  [receiver.problems, receiver.refusal] = [problemsIn('shop'), 'no_service'];
  await receiver.post();
  t.is(receiver.object.status?.conditions?.[0]?.message, 'the server responded with status 400: no_service');
});

test('the text for chat services fits into 2,000 characters, and counts the alerts that it omits', async (t) => {
  const receiver = new Receiver();
  receiver.problems = problemsIn('shop', 30).map((problem) => ({ ...problem, cause: '<'.repeat(150) }));
  await receiver.post();
  const lines = receiver.text.split('\n');
  t.true(receiver.text.length <= 2_000 && lines.length > 1);
  t.is(lines.at(-1), `and ${31 - lines.length} more`);
  t.is(receiver.received.length, 30);
});
