import test from 'ava';
import { neighborsIn } from '../../../../node-agent/healing/choose-neighbors.js';
import { DistantNodes } from '../../../../node-agent/healing/distant-nodes.js';
import { peerFeed } from '../../../../schemas/messages/peer-feed.js';
import { findingsOf, findingsText, type NeighborFindings } from '../../../../schemas/sites/neighbor-condition.js';

function witness(findings: Partial<NeighborFindings>, ready = 'True') {
  const message = findingsText({ lost: [], mute: [], isCutOff: false, ...findings });
  const conditions = [
    { type: 'Ready', status: ready },
    { type: 'NeighborsReachable', status: 'False', message },
  ];
  return { metadata: {}, spec: { podCIDR: '10.1.0.0/24' }, status: { conditions } } as never;
}

function lostBy(witnesses: readonly never[], groupSize = 20): string[] {
  const items = new Map(witnesses.map((node, index) => [String(index), peerFeed.project(node)]));
  return new DistantNodes({ items } as never).lostAmong(groupSize);
}

test("a node's findings can be read from its condition", (t) => {
  const findings = { lost: ['a', 'b.example'], mute: ['c'], isCutOff: true };
  t.deepEqual(findingsOf(witness(findings)), findings);
});

test('a distant node is lost by the word of two nodes that are neither silent nor cut off', (t) => {
  const believed = witness({ lost: ['a'] });
  t.deepEqual(lostBy([believed, witness({ lost: ['a', 'b', 'b'] })]), ['a']);
  t.deepEqual(lostBy([believed, witness({ lost: ['a'], isCutOff: true })]), []);
  t.deepEqual(lostBy([believed, witness({ lost: ['a'] }, 'Unknown')]), []);
});

test('witnesses cannot withdraw most of a cluster', (t) => {
  const many = witness({ lost: Array.from({ length: 12 }, (_, index) => `node-${index}`) });
  t.deepEqual([lostBy([many, many], 20).length, lostBy([many, many], 30).length], [0, 12]);
});

test('above 16 nodes, each watches six that also watch it', (t) => {
  const group = Array.from({ length: 17 }, (_, index) => `node-${index}`);
  t.is(neighborsIn(group.slice(1), 'node-1').length, 15);
  for (const node of group) {
    const neighbors = neighborsIn(group, node);
    t.is(new Set(neighbors).size, 6);
    t.true(neighbors.every((other) => other !== node && neighborsIn(group, other).includes(node)));
  }
});
