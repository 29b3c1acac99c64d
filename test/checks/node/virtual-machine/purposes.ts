/** The checks that run in the virtual machine: tests of features that the host's kernel may lack. */

export interface Purpose {
  /** Maps the host executables that the tests need to the Debian packages that provide them. */
  readonly programs: Readonly<Record<string, string>>;
  /**
   * A Debian package, and one of its executables, to install only in the virtual machine. On the host, installing it
   * would start its servers.
   */
  readonly inside?: { readonly name: string; readonly program: string };
  readonly tests: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

export const purposes: Readonly<Record<string, Purpose>> = {
  ipvs: {
    programs: { ipvsadm: 'ipvsadm', nft: 'nftables' },
    tests: ['test/integration/network/service-rules.test.ts'],
    environment: {
      TROUPE_SERVICE_DRIVER: 'ipvs',
      TROUPE_KERNEL_CLUSTERS: process.env['TROUPE_KERNEL_CLUSTERS'] ?? '10',
    },
  },
  netem: {
    programs: { nft: 'nftables', tc: 'iproute2' },
    tests: ['test/integration/network/packet-faults.test.ts', '--match=*latency*'],
    environment: { TROUPE_TEST_NETEM: '1' },
  },
  nfs: {
    programs: { nft: 'nftables' },
    inside: { name: 'nfs-kernel-server', program: 'usr/sbin/exportfs' },
    tests: ['test/integration/containers/agent-docker.test.ts', '--match=*NFS*'],
    environment: { TROUPE_TEST_NFS: '1' },
  },
};
