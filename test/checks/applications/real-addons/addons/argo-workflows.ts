/** A workflow passes an output from one step to the next, which fails once and is retried. */
import assert from 'node:assert/strict';
import { cpSync, symlinkSync } from 'node:fs';
import { buildGoProgram } from '../../../../harness/programs/build-go-program.js';
import { cachedDirectory } from '../../../../harness/platforms/debian-root.js';
import { installManifests, waitFor } from '../../../../harness/addons/addon-lab.js';
import { anObject, BUSYBOX, kustomize, type Manifest, readManifests } from '../../../../harness/addons/manifests.js';
import { goModuleSource, goModuleVersion } from '../../../../harness/programs/go-modules.js';
import type { AddonScenario } from '../scenario.js';

const PATH = 'github.com/argoproj/argo-workflows/v4';
/** It needs the method ProtoMessage, which the shared version of k8s.io/api no longer has. */
const module = `${PATH}@v4.0.5`;
/** The controller then uses the executor with the tag `latest`, which the manifests have too. */
const program = { module, variables: { [`${PATH}.version`]: 'untagged' } };

/** The executor's Linux file is a symbolic link, which Go modules leave out. */
const withLinuxFile = (): Promise<string> =>
  cachedDirectory(`argo-workflows-${goModuleVersion(module)}`, async (into) => {
    cpSync(await goModuleSource(module), into, { recursive: true });
    symlinkSync('signal_darwin.go', `${into}/workflow/executor/osspecific/signal_linux.go`);
  });

const aStep = (name: string, script: string, rest: object = {}): object => ({
  name,
  container: { image: BUSYBOX, command: ['sh', '-ec', `${script} > /tmp/word`] },
  outputs: { parameters: [{ name: 'word', valueFrom: { path: '/tmp/word', default: '' } }] },
  ...rest,
});

const parameters = [{ name: 'word', value: '{{steps.first.outputs.parameters.word}}' }];
const steps = [
  [{ name: 'first', template: 'first' }],
  [{ name: 'second', template: 'second', arguments: { parameters } }],
];
const templates = [
  { name: 'main', steps },
  aStep('first', 'echo hello'),
  aStep('second', '[ {{retries}} = 1 ]; echo {{inputs.parameters.word}} again', {
    inputs: { parameters: [{ name: 'word' }] },
    retryStrategy: { limit: 1 },
  }),
];

export const scenario: AddonScenario = {
  async obtain(progress) {
    const image = async (name: string, User: string, more: object = {}) => ({
      names: [`quay.io/argoproj/${name}:latest`],
      files: { [`/bin/${name}`]: await buildGoProgram({ ...program, directory: `cmd/${name}`, ...more }, progress) },
      config: { User },
    });
    const edits = [`-replace=${PATH}=${await withLinuxFile()}`];
    return [await image('workflow-controller', '8737'), await image('argoexec', '0', { edits })];
  },

  async install(lab) {
    const all = await kustomize(`${await goModuleSource(module)}/manifests/cluster-install`);
    // The server is the web interface, whose compiled pages are not in the module.
    const objects = all.filter(({ metadata }) => !metadata.name.startsWith('argo-server'));
    objects.find(({ kind }) => kind === 'ConfigMap').data = { executor: 'imagePullPolicy: Never\n' };
    await installManifests(lab.k.in('argo'), objects);
  },

  async use(k) {
    const roles = readManifests(`${await goModuleSource(module)}/manifests/quick-start/base/**/executor-*.yaml`);
    const spec = { entrypoint: 'main', templates };
    await k.apply(...roles, anObject('argoproj.io/v1alpha1', 'Workflow', 'steps', { spec }));
    await waitFor(k, 'wait --for=condition=Completed workflow/steps');
    const { phase, message, nodes } = (await k.get('workflow/steps')).status;
    assert.equal(phase, 'Succeeded', message);
    const step = (name: string) => Object.values<Manifest>(nodes).find(({ displayName }) => displayName === name);
    assert.equal(step('second(0)').outputs.exitCode, '1');
    assert.equal(step('second(1)').outputs.parameters[0].value, 'hello again');
    await k.ok('delete workflow/steps');
    await waitFor(k, 'wait --for=delete pods --all');
  },
};
