import test from 'ava';
import { actorLines } from '../../../../../cli/commands/actors/actor-view.js';
import { hostLines, shardLines } from '../../../../../cli/commands/actors/hosts-view.js';
import type { HostReport, RunningActorReport, ShardReport } from '../../../../../schemas/messages/admin.js';

const aShard = (slot: number, facts: Partial<ShardReport> = {}): ShardReport => ({
  slot,
  storeGeneration: 0,
  epoch: 1,
  actors: 2,
  waiting: 0,
  restarts: 0,
  living: [],
  ...facts,
});

const aLink = (i: number, facts: Partial<RunningActorReport> = {}): RunningActorReport => ({
  address: `node-link/n${i}`,
  waiting: 0,
  restarts: 0,
  ...facts,
});

const aHost = (host: string, shards: readonly ShardReport[], facts: Partial<HostReport> = {}): HostReport => ({
  host,
  incarnation: `${host}~1`,
  pid: 1,
  upMs: 90_000,
  mayAct: true,
  isLeaving: false,
  leasesLost: 1,
  living: ['h1', 'h2'],
  commits: 100,
  commitsPerSecond: 2.5,
  pending: 3,
  claimed: 9,
  types: [{ type: 'pods', kind: 'resource', slots: 4, shards }],
  ...facts,
});

test('each type shows its shards per host and its unowned shards', (t) => {
  const reports = [aHost('h1', [aShard(0), aShard(1, { epoch: 3 })]), aHost('h2', [aShard(2)])];
  const text = hostLines({ reports, silent: [] }).join('\n');
  t.regex(text, /^h1 +held +90s +2 +4 +3 +2\.5 +100 +9 +1$/m);
  t.regex(text, /^pods +3\/4 \(1 without owner\) +h1:2 h2:1 +1–3 +6 +0 +0$/m);
});

test('a live host that does not respond is shown, and its possible shards count as unknown', (t) => {
  const text = hostLines({ reports: [aHost('h1', [aShard(0)])], silent: ['h2'] }).join('\n');
  t.regex(text, /^h2 +held, not responding +\?/m);
  t.regex(text, /^pods +1\/4 \(3 unknown\)/m);
});

test('failed actors are listed first, then busy ones, and a long list is truncated with a note', (t) => {
  const links = Array.from({ length: 25 }, (_, i) => aLink(i + 10));
  const living = [...links, aLink(1, { waiting: 5 }), aLink(2, { restarts: 1, lastError: 'broken\nat line 1' })];
  const lines = hostLines({ reports: [aHost('h1', [aShard(0, { living })])], silent: [] });
  const from = lines.findIndex((line) => line.startsWith('ACTOR'));
  t.regex(lines[from + 1]!, /^node-link\/n2 +h1 +1 +0 +1 +broken$/);
  t.regex(lines[from + 2]!, /^node-link\/n1 +h1 +1 +5 +0 +<none>$/);
  t.is(lines.at(-1), '… and 7 more; use -o json to see all');
});

test('each shard is shown with its owner and epoch', (t) => {
  const reports = [aHost('h1', [aShard(10)]), aHost('h2', [aShard(2, { epoch: 7 })])];
  const lines = shardLines({ reports, silent: [] });
  t.regex(lines[1]!, /^pods#2 +h2 +0 +7 +2 +0 +0$/);
  t.regex(lines[2]!, /^pods#10 +h1 +0 +1 /);
});

test('an actor is shown with its state, if it has any', (t) => {
  const actor = {
    address: 'pods/default/web',
    host: 'h1',
    shard: 'pods#3',
    storeGeneration: 1,
    epoch: 2,
    waiting: 0,
    restarts: 0,
  };
  const state = { revision: 7, resourceVersion: '1000000000007', bytes: 900 };
  const pod = actorLines({ ...actor, kind: 'resource', isLiving: false, state }).join('\n');
  t.regex(pod, /^Shard: +pods#3 \(epoch 2, store generation 1\)$/m);
  t.regex(pod, /^Running: +no \(its next message starts it\)$/m);
  t.regex(pod, /^State: +revision 7 \(resourceVersion 1000000000007\), 900 bytes$/m);
  const controller = actorLines({ ...actor, kind: 'controller', isLiving: true, waiting: 4 }).join('\n');
  t.regex(controller, /^Queue: +4 keys$/m);
  t.notRegex(controller, /State/);
});
