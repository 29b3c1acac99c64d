import { type Check, CLUSTER_PROGRAMS, tests } from '../runner/check.js';

export const observabilityChecks: readonly Check[] = [
  {
    name: 'dashboard-logs',
    about:
      "The dashboard's log viewer while real containers write 5,000 lines a second and the server restarts, and its charts",
    run: tests('test/integration/dashboard/log-flood.test.ts'),
    env: { TROUPE_TEST_LONG: '1' },
    needs: ['Docker'],
    covers: ['dashboard', 'features/dashboard', 'features/logs'],
    minutes: 2,
  },
  {
    name: 'kubelet-port',
    about:
      "A real Prometheus scrapes the kubelet ports of a fleet's nodes, also after a restart of the gateway. The port requires permissions, and stays closed on a node that only dials out",
    run: ['test/checks/observability/kubelet-port/main.ts'],
    needs: ['root', 'dockerd', 'Debian'],
    programs: CLUSTER_PROGRAMS,
    covers: [
      'gateway/nodes',
      'node-agent/network/machines/api-tunnel.ts',
      'server/api/kubelet-tunnels.ts',
      'server/cluster/cluster-gateway.ts',
      'server/node/kubelet-relay.ts',
    ],
    minutes: 3,
  },
  {
    name: 'log-sinks',
    about:
      'A real OpenSearch and the OpenTelemetry Collector receive every line while processes are killed and the engine throttles, conflicts and hangs',
    run: ['test/checks/observability/log-sinks/main.ts'],
    needs: ['root', 'micromamba'],
    partsNeed: ['Go'],
    covers: ['features/logs', 'runtime/otlp', 'runtime/tracing'],
    minutes: 12,
    short: { minutes: 3, args: ['--match=lines and Events*'] },
  },
  {
    name: 'logs',
    about:
      '1,000 short-lived pods and a pod that writes 5 MB/s while the agent is killed; gaps, a flood, namespace isolation, `troupe down`, and an agent without root. The argument sets the number of pods',
    run: ['test/checks/observability/logs/main.ts'],
    needs: ['root', 'Docker'],
    covers: ['cli/commands/logs', 'features/logs', 'node-agent/log-files'],
    minutes: 20,
    short: { minutes: 5, args: ['20'] },
  },
  {
    name: 'monitoring',
    about:
      'Prometheus scrapes three machines, one behind a firewall: no alert while healthy, and the right alert and problem for twelve faults. Copies of the rules fire after 30 s; `--real-time` waits for the rules themselves. DIR is a checkout of kube-prometheus',
    run: ['test/checks/observability/monitoring/main.ts'],
    programs: CLUSTER_PROGRAMS,
    needs: ['root', 'dockerd', 'Debian'],
    input: 'build/kube-prometheus',
    covers: ['features/monitoring', 'features/problems', 'runtime/metrics'],
    minutes: 12,
  },
  {
    name: 'problems',
    about:
      "On real containers: twelve faults in `troupe problems` and a webhook, autoscaling on custom metrics, and the isolation of namespaces' problems and history",
    run: tests('test/integration/problems'),
    env: { TROUPE_TEST_LONG: '1' },
    needs: ['root', 'Docker'],
    covers: ['actors/controllers/autoscaling', 'features/monitoring', 'features/problems', 'node-agent/custom-metrics'],
    minutes: 5,
  },
];
