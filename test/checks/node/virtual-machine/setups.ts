/** The ways in which Troupe runs on the Debian server. Each is a case of the `platforms` check. */
import * as cgroups from './cgroup-steps.js';
import * as machine from './machine-steps.js';
import { fetchKubeconfig, type Setup } from './systemd-step.js';
import * as user from './user-steps.js';

export type SetupName = 'docker' | 'containerd' | 'non-root';

const asService: Pick<Setup, 'agentUnit' | 'printLog' | 'resume'> = {
  agentUnit: 'troupe-machine.service',
  printLog: 'journalctl -u troupe-machine -n 40 -o cat',
  resume: ({ server }) => fetchKubeconfig(server),
};

const resourceSteps: Setup['steps'] = {
  limits: cgroups.limits,
  throttling: cgroups.throttling,
  resize: cgroups.resize,
  statistics: cgroups.statistics,
  'oom-kill': cgroups.oomKill,
};

export const setups: Readonly<Record<SetupName, Setup>> = {
  docker: {
    ...asService,
    scopePrefix: 'docker',
    steps: {
      install: machine.install,
      init: machine.init,
      'main-job': machine.mainJob,
      networkd: machine.networkd,
      ...resourceSteps,
      'leaked-slices': cgroups.leakedSlices,
      reboot: machine.reboot,
      'finished-pods': cgroups.finishedPods,
      'no-memory-cgroup': machine.withoutMemoryCgroup,
      reset: machine.reset,
    },
  },
  containerd: {
    ...asService,
    scopePrefix: 'cri-containerd',
    steps: {
      install: machine.installWithoutDocker,
      init: machine.initWithContainerd,
      'main-job': machine.mainJob,
      networkd: machine.networkd,
      ...resourceSteps,
      'huge-pages': cgroups.hugePages,
      restart: machine.restart,
      reboot: machine.reboot,
      'no-memory-cgroup': machine.withoutMemoryCgroup,
      'deleted-pod': cgroups.deletedPod,
      reset: machine.reset,
    },
  },
  'non-root': {
    scopePrefix: 'docker',
    agentUnit: 'docker-$(docker ps --quiet --no-trunc --filter volume=/volume).scope',
    printLog: `tail -n 40 ${user.DATA_DIRECTORY}/up.log ${user.DATA_DIRECTORY}/troupe.log`,
    resume: user.start,
    steps: {
      install: user.install,
      up: user.up,
      'main-job': user.mainJob,
      ...resourceSteps,
      restart: user.restart,
      'engine-restart': user.engineRestart,
      reboot: user.reboot,
      'deleted-pod': cgroups.deletedPod,
      down: user.down,
    },
  },
};
