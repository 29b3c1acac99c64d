/** What DNS needs to know about the node's pods. Pure. */
import type { PodWorker } from '../pod/pod-worker.js';
import type { StandbySettings } from './standby/standby-state.js';

export type LocalPod = Pick<PodWorker, 'pod' | 'sandbox' | 'stopped'>;

/** An agent that is offline takes over with its saved records after this time. */
const RECORDS_WAIT_MS = 5_000;
/** A pod whose sandbox is lost must not keep the records of all others stale. */
const ADOPTION_WAIT_MS = 20_000;

/** Host-network pods share their address, and that of a stopped sandbox may have been given to another pod. */
const addressesOf = ({ pod, sandbox, stopped }: LocalPod): readonly string[] =>
  sandbox?.running && !stopped && !pod.spec.hostNetwork ? sandbox.ips : [];

export function podAt(pods: Iterable<LocalPod>, address: string): LocalPod | undefined {
  for (const one of pods) if (addressesOf(one).includes(address)) return one;
  return undefined;
}

export const clientsOf = (pods: readonly LocalPod[]): StandbySettings['clients'] =>
  Object.fromEntries(
    pods.flatMap((one) => {
      const { namespace, labels } = one.pod.metadata;
      return addressesOf(one).map((address) => [address, { namespace, labels }]);
    }),
  );

/** Whether a starting agent knows as much as the standby server does, or has waited long enough. */
export function mayTakeOver(pods: readonly LocalPod[], areRecordsCurrent: boolean, waitedMs: number): boolean {
  const areAdopted = pods.every(({ pod, sandbox, stopped }) => sandbox || stopped || pod.status?.phase !== 'Running');
  if (!areAdopted) return waitedMs >= ADOPTION_WAIT_MS;
  return (areRecordsCurrent && pods.some(({ sandbox }) => sandbox)) || waitedMs >= RECORDS_WAIT_MS;
}
