import test from 'ava';
import { SendWindow } from '../../../../bus/nats/send-window.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

/** Sends for a minute. Returns the share of the link that was used, and the longest wait in its queue. */
function simulate(bytesPerMs: number, roundTripMs: number) {
  const clock = new ManualClock();
  const window = new SendWindow(clock, 1024 * 1024);
  let [busyUntilMs, bytes, queueMs] = [0, 0, 0];
  const send = () => {
    while (!window.isFull) {
      const [size, nowMs] = [window.pieceBytes, clock.monotonic()];
      queueMs = Math.max(queueMs, busyUntilMs - nowMs);
      busyUntilMs = Math.max(busyUntilMs, nowMs) + size / bytesPerMs;
      window.recordSent(size, true);
      clock.after(busyUntilMs + roundTripMs - nowMs, () => {
        bytes += size;
        window.recordAck();
        send();
      });
    }
  };
  send();
  for (let ms = 0; ms < 60_000; ms += 5) clock.jump(5);
  return { used: bytes / bytesPerMs / 60_000, queueMs };
}

for (const [kilobits, roundTripMs] of [
  [64, 600],
  [64, 3_000],
  [2_000, 600],
  [100_000, 20],
] as const) {
  test(`a link of ${kilobits} kbit/s and ${roundTripMs} ms is kept busy with a short queue`, (t) => {
    const { used, queueMs } = simulate(kilobits / 8, roundTripMs);
    t.true(used > 0.8, `${used} of the link was used`);
    t.true(queueMs < 2_500, `a piece waited ${queueMs} ms`);
  });
}

test('one quick acknowledgement opens the window fully', (t) => {
  const window = new SendWindow(new ManualClock(), 256 * 1024);
  t.true(window.recordSent(window.pieceBytes));
  window.recordAck();
  t.is(window.pieceBytes, 64 * 1024);
  t.false(window.recordSent(100));
});
