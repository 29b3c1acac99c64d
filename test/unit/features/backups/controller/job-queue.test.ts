import test from 'ava';
import { JobQueue } from '../../../../../features/backups/controller/job-queue.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

const SLOW_MS = 30_000;

/** A job is named `NAMESPACE@NODE`, with any suffix after a space, and runs until the test finishes it. */
class Jobs {
  readonly clock = new ManualClock();
  readonly #queue: JobQueue;
  readonly #running = new Map<string, () => void>();

  constructor(limit: number) {
    this.#queue = new JobQueue(this.clock, () => limit);
  }

  get running(): string[] {
    return [...this.#running.keys()];
  }

  run(name: string, signal = new AbortController().signal): Promise<void> {
    const [namespace = '', node = ''] = name.split(/[@ ]/);
    return this.#queue.run({ namespace, node }, signal, () => new Promise((finish) => this.#running.set(name, finish)));
  }

  async add(...names: string[]): Promise<void> {
    for (const name of names) void this.run(name);
    await this.clock.advance(1);
  }

  async finish(name: string): Promise<void> {
    this.#running.get(name)!();
    this.#running.delete(name);
    await this.clock.advance(1);
  }

  async linger(): Promise<void> {
    for (let i = 0; i < 10; i++) await this.clock.advance(SLOW_MS);
  }
}

test('a node runs one job at a time, but other namespaces pass a slow one, up to four jobs', async (t) => {
  const jobs = new Jobs(8);
  await jobs.add('a@1', 'a@1 again', 'b@1', 'c@1', 'd@1', 'e@1');
  t.deepEqual(jobs.running, ['a@1']);
  await jobs.linger();
  t.deepEqual(jobs.running, ['a@1', 'b@1', 'c@1', 'd@1']);
});

test('the limit holds for slow jobs of several namespaces and nodes', async (t) => {
  const jobs = new Jobs(2);
  await jobs.add('a@1', 'b@2', 'c@3');
  await jobs.linger();
  t.deepEqual(jobs.running, ['a@1', 'b@2']);
});

test('a namespace or a node that has all places leaves one more to the others, and cannot take that', async (t) => {
  for (const held of [
    ['a@1', 'a@2', 'a@3'],
    ['a@1', 'b@1', 'c@1'],
  ]) {
    const jobs = new Jobs(2);
    await jobs.add(...held);
    await jobs.linger();
    await jobs.add('x@8', 'y@9');
    await jobs.linger();
    t.true(jobs.running.includes('x@8'), held.join());
    await jobs.finish('x@8');
    t.deepEqual(jobs.running, [...held.slice(0, 2), 'y@9']);
  }
});

test('a free place goes to the namespace that has the fewest', async (t) => {
  const jobs = new Jobs(2);
  await jobs.add('a@1', 'a@2', 'a@3', 'b@4', 'b@5');
  t.deepEqual(jobs.running, ['a@1', 'b@4']);
  await jobs.finish('b@4');
  t.deepEqual(jobs.running, ['a@1', 'b@5']);
});

test('a job that gives up waiting never starts', async (t) => {
  const [jobs, stop] = [new Jobs(1), new AbortController()];
  await jobs.add('a@1');
  const refused = t.throwsAsync(jobs.run('b@1', stop.signal), { message: 'cancelled' });
  stop.abort(new Error('cancelled'));
  await refused;
  await jobs.finish('a@1');
  t.deepEqual(jobs.running, []);
});
