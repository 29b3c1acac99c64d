import test from 'ava';
import type { ContainerState } from '../../../../node-agent/containers/container-runtime.js';
import { ExecSlots } from '../../../../node-agent/probes/exec-slots.js';
import { PodProbes, type PodProbesOptions } from '../../../../node-agent/probes/pod-probes.js';
import { sleep } from '../../../../runtime/process/clock.js';
import type { Container, Pod } from '../../../../schemas/meta/object.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

for (const suspendedMs of [100, 60_500])
  test(`promise 2: no probe that overlaps a suspension of ${suspendedMs} ms counts, and the next one does`, async (t) => {
    const clock = new ManualClock();
    const reports: string[] = [];
    const probes = new PodProbes({
      clock,
      random: { next: () => 0 },
      slots: new ExecSlots(1, clock),
      runtime: { execSync: () => sleep(clock, 900).then(() => ({ exitCode: 1, output: '' })) },
      recordEvent: () => reports.push('event'),
      onDead: () => reports.push('dead'),
    } as unknown as PodProbesOptions);
    const livenessProbe = { exec: { command: ['check'] }, periodSeconds: 10, failureThreshold: 1 };
    probes.add(
      { metadata: { namespace: 'shop' } } as Pod,
      { name: 'db', livenessProbe } as Container,
      { id: '1' } as ContainerState,
      '',
      undefined,
    );
    await clock.advance(100);
    const resume = probes.suspend();
    await clock.advance(suspendedMs);
    resume();
    await clock.advance(5_000);
    t.is(reports.length, 0);
    await clock.advance(10_000);
    t.deepEqual(reports, ['event', 'dead']);
  });
