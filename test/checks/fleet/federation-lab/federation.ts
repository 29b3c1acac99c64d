/** A hub and its members on lab machines. The members' firewalls drop every connection that the hub opens. */
import assert from 'node:assert/strict';
import type { Progress } from '../../../../server/process/progress.js';
import type { BareLab } from '../../../../tools/lab/bare-lab.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { parseJoinToken, runOn } from '../../../harness/lab/machine-commands.js';
import { type KubernetesParts } from '../../../harness/programs/kubernetes/programs.js';
import { KubernetesCluster } from './kubernetes/kubernetes-cluster.js';
import { type ClusterPlan, type LabCluster, runScript, workstationOf } from './lab-cluster.js';
import { TroupeCluster } from './troupe-cluster.js';

export interface Part {
  /** Parts with the same array share one federation, so a part leaves all members joined and running. */
  readonly members: readonly ClusterPlan[];
  /** Rejects if a check fails. */
  run(federation: Federation): Promise<void>;
}

const HUB: ClusterPlan = { name: 'hub', kind: 'troupe', podCidr: '10.200.0.0/22' };

export class Federation {
  readonly hub: LabCluster;
  readonly members: readonly LabCluster[];
  /** The command prefix for programs that need the API or the node ports of several clusters. */
  readonly workstation: readonly string[];

  /** The lab needs one machine more than there are members. */
  constructor(
    readonly lab: BareLab,
    plans: readonly ClusterPlan[],
    kubernetes: KubernetesParts | undefined,
    readonly progress: Progress,
  ) {
    const [hub, ...members] = [HUB, ...plans].map((plan, index) =>
      plan.kind === 'kubernetes' && kubernetes
        ? new KubernetesCluster(plan, lab.machines[index]!, lab.network, kubernetes)
        : new TroupeCluster(plan, lab.machines[index]!, lab.network),
    );
    this.hub = hub!;
    this.members = members;
    this.workstation = workstationOf(lab.network);
  }

  /** Resolves when all members have joined. Each has the BusyBox test image. */
  async start(): Promise<void> {
    const starting = [this.hub, ...this.members].map((cluster) =>
      this.progress.step(`Starting ${cluster.name} (${cluster.kind})`, () => this.powerOn(cluster)),
    );
    await Promise.all(
      this.members.map(async (member, index) => {
        await Promise.all([starting[0], starting[index + 1]]);
        await this.progress.step(`Joining ${member.name}`, () =>
          Promise.all([member.addImage(TEST_IMAGE), this.join(member)]),
        );
      }),
    );
  }

  /** Boots a cluster's machine and starts the cluster. */
  async powerOn(cluster: LabCluster): Promise<void> {
    await cluster.boot();
    if (cluster !== this.hub)
      await cluster.shell(`nft -f - <<'RULES'
        table ip dial-out {
          counter dials {}
          chain in {
            type filter hook prerouting priority mangle
            ip saddr ${this.hub.address} tcp flags & (syn | ack) == syn counter name dials
            ip saddr ${this.hub.address} ct state new drop
          }
        }\nRULES`);
    await cluster.start();
  }

  async join(member: LabCluster): Promise<void> {
    const labels = Object.entries(member.plan.labels ?? {}).flatMap(([key, value]) => ['--label', `${key}=${value}`]);
    const token = parseJoinToken(await this.hub.troupe('federation', 'token', '--name', member.name, ...labels));
    const flags = member instanceof KubernetesCluster ? ['--image', await member.addTroupeImage()] : [];
    await member.troupe('federation', 'join', token, ...flags);
  }

  /** Runs a shell script on the workstation. */
  shell(script: string): Promise<string> {
    return runScript(this.workstation, script);
  }

  /** Returns the output of `troupe federation status`, whose exit code must be 1 exactly if it lists problems. */
  async status(): Promise<string> {
    const { code, stdout, stderr } = await runOn(
      this.hub.machine,
      'federation',
      'status',
      '--kubeconfig',
      this.hub.kubeconfig,
    );
    assert.equal(code, stdout.includes('Problems:') ? 1 : 0, stdout + stderr);
    return stdout;
  }

  /** Waits until the hub considers a member reachable, or unreachable. */
  async waitForContact({ name }: LabCluster, isReachable: boolean): Promise<void> {
    const condition = `condition=ControlPlaneHealthy=${isReachable ? 'True' : 'Unknown'}`;
    await this.hub.kubectl.ok(`wait -n troupe-federation clusterprofile/${name} --for ${condition} --timeout=60s`);
  }

  /** Returns how many connections the hub has tried to open to a member since the previous call. */
  async takeHubDials(member: LabCluster): Promise<number> {
    return Number(/packets (\d+)/.exec(await member.shell('nft reset counter ip dial-out dials'))?.[1]);
  }
}
