import test from 'ava';
import { containerOptions } from '../../../../../node-agent/containers/docker/container-options.js';
import { raiseOpenFiles } from '../../../../../node-agent/containers/docker/open-files.js';
import { aContainer } from '../../../../contract/container-runtime.js';

const raised = (soft: number, hard: number) =>
  raiseOpenFiles(`Max processes   1024   4096   processes\nMax open files   ${soft}   ${hard}   files\n`);

test('a soft limit of 1,024 files is raised to the hard limit, but not above a million', (t) => {
  t.deepEqual(raised(1_024, 524_288), { soft: 524_288, hard: 524_288 });
  t.deepEqual(raised(1_024, 2 ** 30), { soft: 1_048_576, hard: 2 ** 30 });
});

test('any other default of the engine stays', (t) => {
  for (const limit of [raised(4_096, 8_192), raised(1_024, 1_024), raiseOpenFiles('')]) t.is(limit, undefined);
});

test("a container's own limit of open files wins, and its other limits do not remove the default", (t) => {
  const sandbox = { id: 's', hostNetwork: false, hostPID: false, hostIPC: false, sharedPid: false };
  const machine = { oomScoreAdjMin: 0, openFiles: { soft: 9, hard: 9 } };
  const limitsWith = (name: string) => {
    const spec = aContainer({ namespace: 'a', name: 'b', uid: 'c' }, 'image', {
      ulimits: { [name]: { soft: 1, hard: 2 } },
    });
    const { HostConfig } = containerOptions(spec, { nodeName: 'n', clusterId: 'c' }, sandbox, machine);
    return HostConfig!.Ulimits!.map(({ Name, Soft }) => `${Name} ${Soft}`);
  };
  t.deepEqual([limitsWith('nofile'), limitsWith('core')], [['nofile 1'], ['nofile 9', 'core 1']]);
});
