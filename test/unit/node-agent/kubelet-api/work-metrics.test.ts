import test from 'ava';
import { SimulatedRuntime } from '../../../../node-agent/containers/simulated-runtime.js';
import { MemoryAgentState } from '../../../../node-agent/node/agent-state.js';
import { NodeAgent } from '../../../../node-agent/node/node-agent.js';
import { SimulatedVolumes } from '../../../../node-agent/volumes/simulated-volumes.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { SeededRandom } from '../../../../simulator/world/seeded-random.js';
import { WorkMetrics } from '../../../../node-agent/kubelet-api/work-metrics.js';
import { MetricsRegistry } from '../../../../runtime/metrics/metrics-registry.js';
import { startLinkStage } from '../../actors/node-links/link-stage.js';

test('each exit of a container is counted once, by type, exit code and reason', async (t) => {
  const stage = await startLinkStage();
  const [{ bus, clock }, random, registry] = [stage, new SeededRandom(1), new MetricsRegistry()];
  const agent = new NodeAgent({
    nodeName: 'counted',
    bus,
    clock,
    random,
    logger: silentLogger,
    turn: new SystemTurn(),
    transport: {} as never,
    runtime: new SimulatedRuntime({ clock, random }),
    volumes: new SimulatedVolumes(),
    dataStore: new MemoryAgentState(),
    workMetrics: new WorkMetrics(registry, clock, []),
  });
  void agent.start();
  t.teardown(() => agent.stop());
  const spec = { restartPolicy: 'Never', initContainers: [{ name: 'first', image: 'app:1' }] };
  const annotations = { 'simulated.troupe.dev/exit-after': '1s', 'simulated.troupe.dev/exit-code': '139' };
  await stage.createPod('job', 'counted', spec, annotations);
  await stage.until(() => stage.pod('job')?.status?.phase === 'Failed');
  t.deepEqual((await registry.text()).match(/^kubelet_terminated.*/gm), [
    'kubelet_terminated_containers_total{container_type="init_container",exit_code="0",reason="Completed"} 1',
    'kubelet_terminated_containers_total{container_type="container",exit_code="139",reason="Error"} 1',
  ]);
});
