/** Measures a bidder's memory per node (facts and ledger), for nodes that report 50 images as a kubelet does. */
import { Ledger } from '../../actors/scheduler/bidding/ledger.js';
import { nodeFacts } from '../../actors/scheduler/facts/node-facts.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { answerParent } from '../harness/subprocess.js';
import { nodeOf } from './templates.js';

export interface NodeMemoryRun {
  readonly nodes: number;
}

/** Bytes per node. */
answerParent(({ nodes }: NodeMemoryRun): number => {
  const ledger = new Ledger();
  ledger.setNode(factsOf(nodes));
  const before = memory();
  for (let i = 0; i < nodes; i++) ledger.setNode(factsOf(i));
  const after = memory();
  if (!ledger.node('node-0')) throw new Error('the ledger has lost a node');
  return (after - before) / nodes;
});

/** Builds a node as if it were read from the store, so that it shares no memory with other nodes. */
function factsOf(number: number) {
  const node = nodeOf(`node-${number}`, { zone: `zone-${number % 3}` }) as any;
  const images = Array.from({ length: 50 }, (_, i) => ({
    names: [
      `registry.example.com/team/service-${i}@sha256:${'0'.repeat(60)}${i}`,
      `registry.example.com/team/service-${i}:1.${i}`,
    ],
    sizeBytes: 10_000_000 + i,
  }));
  const labels = {
    'kubernetes.io/os': 'linux',
    'kubernetes.io/arch': 'amd64',
    'node.kubernetes.io/instance-type': 'large',
    pool: 'general',
  };
  const whole = {
    ...node,
    metadata: { ...node.metadata, labels: { ...node.metadata.labels, ...labels } },
    status: { ...node.status, images },
  };
  return nodeFacts(JSON.parse(JSON.stringify(whole)) as KubeObject);
}

function memory(): number {
  globalThis.gc!();
  globalThis.gc!();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}
