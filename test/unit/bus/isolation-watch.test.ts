import test from 'ava';
import { IsolationWatch } from '../../../bus/nats/isolation-watch.js';

/** Returns the seconds at which the agent changes its server. */
function movesAfter(failureSeconds: readonly number[]): number[] {
  const moves: number[] = [];
  let now = 0;
  const watch = new IsolationWatch({ monotonic: () => now * 1_000 }, () => moves.push(now));
  for (now of failureSeconds) watch.recordNoResponder();
  return moves;
}

test('an agent keeps its server through takeovers', (t) => {
  t.deepEqual(movesAfter([0, 1, 2, 3, 4, 5, 100, 101, 102, 103, 200]), []);
});

test('an agent that keeps finding no host changes its server, ever more rarely', (t) => {
  t.deepEqual(movesAfter(Array.from({ length: 100 }, (_, i) => 2 * i)), [12, 36, 84, 180]);
});

test('timeouts move an agent only if no reply arrives between them', (t) => {
  const countMoves = (isAnswered: boolean) => {
    let [nowMs, moves] = [0, 0];
    const watch = new IsolationWatch({ monotonic: () => nowMs }, () => moves++);
    for (; nowMs <= 30_000; nowMs += 10_000) {
      if (isAnswered) watch.recordReply();
      watch.recordTimeout();
    }
    return moves;
  };
  t.deepEqual([countMoves(false), countMoves(true)], [1, 0]);
});
