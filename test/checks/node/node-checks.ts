import { type Check, CLUSTER_PROGRAMS } from '../runner/check.js';

export const nodeChecks: readonly Check[] = [
  {
    name: 'containerd',
    about:
      "On containerd 2 and the machine's own, without Docker: the runtime's contract and the main job. Also a kill at each step of a pod's life, a node that changes its runtime, and a cluster with both runtimes ([test/checks/node/platforms](../../test/checks/node/platforms/README.md))",
    run: [
      'test/checks/node/platforms/main.ts',
      'containerd',
      'containerd-debian-12',
      'containerd-descriptors',
      'containerd-kills',
      'runtime-change',
      'containerd-fleet',
    ],
    programs: [...CLUSTER_PROGRAMS, 'haproxy'],
    needs: ['root', 'Debian'],
    partsNeed: ['micromamba'],
    covers: ['node-agent/cri', 'runtime/programs', 'server/node', 'test/checks/node/containerd'],
    minutes: 20,
  },
  {
    name: 'csi',
    about:
      "Kubernetes' sample CSI driver and the standard sidecars, while Troupe is killed at every step. Also snapshots and clones with external-snapshotter",
    run: ['test/checks/node/csi/main.ts'],
    needs: ['root', 'Go'],
    covers: ['actors/controllers/storage', 'node-agent/volumes'],
    minutes: 10,
    short: { minutes: 3, args: ['test/checks/node/csi/snapshots.test.ts'] },
  },
  {
    name: 'dra',
    about:
      "Kubernetes' DRA test driver on containerd and on Docker: two pods get different devices and a third waits, across a crash of Troupe and the driver's removal",
    run: ['test/checks/node/platforms/main.ts', 'dra', 'dra-docker'],
    programs: [...CLUSTER_PROGRAMS, 'haproxy'],
    needs: ['root', 'Debian', 'Go'],
    covers: ['actors/controllers/devices', 'node-agent/claims', 'node-agent/devices', 'test/checks/node/dra'],
    minutes: 6,
  },
  {
    name: 'netem',
    about: "A pod's latency in a [virtual machine](../../test/checks/node/virtual-machine/README.md)",
    run: ['test/checks/node/virtual-machine/main.ts', 'netem'],
    needs: ['root', 'Debian'],
    covers: ['features/pod-faults'],
    minutes: 10,
  },
  {
    name: 'nfs',
    about: 'NFS volumes in a [virtual machine](../../test/checks/node/virtual-machine/README.md)',
    run: ['test/checks/node/virtual-machine/main.ts', 'nfs'],
    needs: ['root', 'Debian'],
    covers: ['node-agent/volumes'],
    minutes: 10,
  },
  {
    name: 'packages',
    about:
      "Each package on a bare Debian without a network, including that `troupe reset` leaves no trace. `image` runs one. `deb` and `rpm` also run `troupe init` with the real apt and dnf; `arm64` runs that .deb under QEMU (Linux 6.7 or later); `dockerfile` builds the Dockerfile from local mirrors and runs `deploy/compose`. `offline` needs Helm's download site or `TROUPE_HELM_DIR`",
    run: ['test/checks/node/packages/main.ts'],
    needs: ['root', 'Debian', 'debootstrap'],
    covers: [
      'deploy',
      'docs/install/packages.md',
      'fleet/install',
      'tools/bundle.mjs',
      'tools/licenses',
      'tools/package',
    ],
    minutes: 40,
    short: { minutes: 4, args: ['file'] },
  },
  {
    name: 'platforms',
    about:
      'The same job on a newer Docker, Podman, a remote engine, without root, behind firewalls and in a virtual machine ([test/checks/node/platforms](../../test/checks/node/platforms/README.md)). `podman` runs one case',
    run: ['test/checks/node/platforms/main.ts'],
    programs: [...CLUSTER_PROGRAMS, 'haproxy'],
    needs: ['root', 'Debian'],
    partsNeed: ['Go', 'micromamba'],
    covers: [
      'node-agent/cgroups',
      'node-agent/containers',
      'node-agent/network/firewall',
      'node-agent/root-work',
      'server/dependencies',
      'server/node',
    ],
    minutes: 130,
    short: { minutes: 3, args: ['containerd-debian-12'] },
  },
];
