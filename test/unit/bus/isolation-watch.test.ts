import test from 'ava';
import { IsolationWatch } from '../../../bus/nats/isolation-watch.js';

/** A request fails every two seconds. Returns the seconds at which the agent changes its server. */
function movesWith(isAnswered: (second: number) => boolean): number[] {
  const moves: number[] = [];
  let second = 0;
  const watch = new IsolationWatch({ monotonic: () => second * 1_000 }, () => moves.push(second));
  for (; second < 200; second += 2) {
    if (isAnswered(second)) watch.recordReply();
    watch.recordFailure();
  }
  return moves;
}

test('an agent keeps its server while some requests are answered', (t) => {
  t.deepEqual(
    movesWith((second) => second % 10 === 0),
    [],
  );
});

test('an agent that keeps reaching no host changes its server, ever more rarely', (t) => {
  t.deepEqual(
    movesWith(() => false),
    [12, 36, 84, 180],
  );
});
