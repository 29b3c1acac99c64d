import test from 'ava';
import { GracefulShutdown } from '../../../../node-agent/housekeeping/graceful-shutdown.js';
import type { ShutdownLock } from '../../../../node-agent/housekeeping/logind.js';
import { startLinkStage } from '../../actors/node-links/link-stage.js';

test('node shutdown terminates pods, critical ones last, and rejects new pods until it is cancelled', async (t) => {
  const order: string[] = [];
  const begins = Promise.withResolvers<void>();
  const never = new Promise<void>(() => {});
  const locks: ShutdownLock[] = [];
  const take = () => {
    const lock = { started: locks.length === 0 ? begins.promise : never, release: () => void order.push('released') };
    locks.push(lock);
    return lock;
  };
  const allow = async (seconds: number) => void order.push(`${seconds} s`);
  const stage = await startLinkStage({
    care: async (agent) => {
      const shutdown = new GracefulShutdown({ agent, seconds: 30, locks: { allow, acquire: take } });
      await shutdown.start();
      const nothing = async () => undefined;
      return {
        runOnce: async () => 1e6,
        recordPull: nothing,
        requiredCredentials: nothing,
        stop: () => shutdown.stop(),
      };
    },
  });
  const priorityClass = { apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', value: 2_000_000_000 };
  await stage.controlPlane.ensure([{ ...priorityClass, metadata: { name: 'system-cluster-critical' } }]);
  const slow = { 'simulated.troupe.dev/stop-delay': '2s' };
  await stage.createPod('web', 'node-a', {}, slow);
  await stage.createPod('dns', 'node-a', { priorityClassName: 'system-cluster-critical' }, slow);
  await stage.until(() => ['web', 'dns'].every((name) => stage.pod(name)?.status?.phase === 'Running'));

  begins.resolve();
  await stage.until(() => stage.pod('web')?.status?.phase === 'Failed');
  t.is(stage.pod('dns')?.status?.phase, 'Running');
  t.like(stage.pod('web')!.status, {
    reason: 'Terminated',
    message: 'Pod was terminated in response to imminent node shutdown.',
  });
  t.deepEqual(order, ['30 s']);
  await stage.until(() => stage.pod('dns')?.status?.phase === 'Failed');
  const ready = () => stage.node('node-a')!.status!.conditions!.find(({ type }) => type === 'Ready');
  await stage.until(() => ready()?.status === 'False');
  t.is(ready()!.message, 'node is shutting down');
  await stage.until(() => order.includes('released'));
  await stage.createPod('late', 'node-a');
  await stage.until(() => stage.pod('late')?.status?.reason === 'NodeShutdown');

  await stage.until(() => ready()?.status === 'True');
  await stage.createPod('next', 'node-a');
  await stage.until(() => stage.pod('next')?.status?.phase === 'Running');
});
