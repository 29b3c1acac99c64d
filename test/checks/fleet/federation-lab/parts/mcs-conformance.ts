/** Runs SIG Multicluster's conformance suite on two members. `MCS_FOCUS` selects specs by a regular expression. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { buildGoProgram } from '../../../../harness/programs/build-go-program.js';
import { root } from '../../../../harness/source-rules.js';
import type { Part } from '../federation.js';
import type { LabCluster } from '../lab-cluster.js';
import { networkTools } from '../mcs/network-tools.js';

const IMAGES = ['alpine/socat:1.7.4.4', 'nicolaka/netshoot:v0.15'];
const RESULTS = path.join(root, 'build', 'mcs-results');

interface SpecReport {
  readonly LeafNodeType: string;
  readonly LeafNodeText: string;
  readonly LeafNodeLabels: readonly string[] | null;
  readonly ContainerHierarchyTexts: readonly string[] | null;
  readonly ContainerHierarchyLabels: readonly (readonly string[] | null)[] | null;
  readonly State: string;
}

/** The suite takes one kubeconfig, with a context for each cluster. */
async function kubeconfigOf(members: readonly LabCluster[]): Promise<object> {
  const views = await Promise.all(members.map(({ kubectl }) => kubectl.ok('config view --flatten --minify -o json')));
  const entries = members.map(({ name }, index) => ({ name, config: JSON.parse(views[index]!) }));
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: entries.map(({ name, config }) => ({ ...config.clusters[0], name })),
    users: entries.map(({ name, config }) => ({ ...config.users[0], name })),
    contexts: entries.map(({ name }) => ({ name, context: { cluster: name, user: name } })),
  };
}

function summarize(specs: readonly SpecReport[]): string[] {
  return ['Required', 'Optional'].flatMap((label) => {
    const all = specs.filter((spec) =>
      [spec.LeafNodeLabels, ...(spec.ContainerHierarchyLabels ?? [])].flat().includes(label),
    );
    const others = all.filter(({ State }) => State !== 'passed');
    const titleOf = (spec: SpecReport) => [...(spec.ContainerHierarchyTexts ?? []), spec.LeafNodeText].join(' ').trim();
    return [
      `${label}: ${all.length - others.length} of ${all.length} passed`,
      ...others.map((spec) => `  ${spec.State}: ${titleOf(spec)}`),
    ];
  });
}

export const part: Part = {
  // Headless Services need distinct pod ranges.
  members: [
    { name: 'eu', kind: 'troupe', podCidr: '10.201.0.0/22' },
    { name: 'us', kind: 'troupe', podCidr: '10.202.0.0/22' },
  ],
  async run({ members, progress, workstation }) {
    const program = await buildGoProgram(
      { name: 'mcs-conformance', from: 'test/checks/fleet/federation-lab/mcs' },
      progress,
    );
    const tools = await networkTools(progress);
    for (const image of IMAGES) await Promise.all(members.map((member) => member.addImage(image, tools)));
    rmSync(RESULTS, { recursive: true, force: true });
    mkdirSync(RESULTS, { recursive: true });
    writeFileSync(path.join(RESULTS, 'kubeconfig'), JSON.stringify(await kubeconfigOf(members)), { mode: 0o600 });
    const flags = [
      '-kubeconfig=kubeconfig',
      `-contexts=${members.map(({ name }) => name).join(',')}`,
      '-project=Troupe',
      '-ginkgo.v',
      '-ginkgo.no-color',
      '-ginkgo.json-report=specs.json',
      ...(process.env['MCS_FOCUS'] ? [`-ginkgo.focus=${process.env['MCS_FOCUS']}`] : []),
    ];
    const suite = spawn(workstation[0]!, [...workstation.slice(1), program, ...flags], {
      cwd: RESULTS,
      stdio: ['ignore', 2, 2],
    });
    const [code] = await once(suite, 'exit');
    rmSync(path.join(RESULTS, 'kubeconfig'));
    const [{ SpecReports }] = JSON.parse(readFileSync(path.join(RESULTS, 'specs.json'), 'utf8')) as [
      { SpecReports: SpecReport[] },
    ];
    progress.print(summarize(SpecReports.filter(({ LeafNodeType }) => LeafNodeType === 'It')).join('\n'));
    assert.equal(code, 0, `the suite has failed; see ${path.join(RESULTS, 'report.html')}`);
  },
};
