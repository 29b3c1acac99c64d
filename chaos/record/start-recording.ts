/** Connects the parts that record an experiment for the dashboard. */
import type { ClusterClient } from '../../client/cluster-client.js';
import { ForegroundClock } from '../../runtime/process/clock.js';
import { SystemRandom } from '../../runtime/process/random.js';
import type { ExperimentRecord } from '../../schemas/chaos/experiment-record.js';
import { stderr } from '../../server/process/terminal.js';
import type { Probe } from '../steady-state/monitor.js';
import { ConfigMapRecordStore } from './record-store.js';
import { RunRecorder } from './run-recorder.js';
import { RunTimeline } from './run-timeline.js';

/** The process stays alive until the recorder's `stop` is called. */
export function startRecording(
  experiment: Pick<ExperimentRecord, 'name' | 'seed'>,
  probes: readonly Probe[],
  client: ClusterClient,
  namespace: string,
  keptCount: number,
): RunRecorder {
  const clock = new ForegroundClock();
  const store = new ConfigMapRecordStore(client, namespace, clock, new SystemRandom(), keptCount);
  return new RunRecorder(new RunTimeline(experiment, probes, clock), store, clock, (line) => void stderr.line(line));
}
