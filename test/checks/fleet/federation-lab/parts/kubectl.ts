/** kubectl reaches the pods and APIs of all members through the hub, although the hub cannot connect to any of them. */
import assert from 'node:assert/strict';
import { API_PORT, type LabCluster } from '../lab-cluster.js';
import type { Federation, Part } from '../federation.js';
import { MEMBERS, Shop } from '../shop.js';

async function usePod({ kubectl }: Shop, federation: Federation, pod: string): Promise<void> {
  assert.equal(await kubectl.ok(`logs ${pod}`), `serving as ${pod}\n`);
  // Older clients use SPDY.
  for (const websockets of ['true', 'false']) {
    const env = { KUBECTL_REMOTE_COMMAND_WEBSOCKETS: websockets, KUBECTL_PORT_FORWARD_WEBSOCKETS: websockets };
    const script = 'read line; echo $line $(hostname); exit 7';
    const { code, stdout, stderr } = await kubectl.run(['exec', '-i', pod, '--', 'sh', '-c', script], {
      input: 'hello\n',
      env,
    });
    assert.deepEqual({ code, stdout }, { code: 7, stdout: `hello ${pod}\n` }, stderr);
    const forward = kubectl.start(`port-forward ${pod} :80`, { env });
    try {
      const [, address] = await forward.prints(/Forwarding from (127\S+)/);
      assert.equal(await federation.shell(`timeout 60 busybox wget -Y off -qO- http://${address}`), `v1 USD ${pod}\n`);
    } finally {
      await forward.stop();
    }
  }
}

async function useProxy({ kubectl }: Shop, { hub }: Federation, member: LabCluster): Promise<void> {
  const server = `--server https://${hub.address}:${API_PORT}/clusters/${member.name}`;
  assert.equal(await kubectl.ok(`${server} get nodes -o name`), `node/${member.machine.plan.name}\n`);
  assert.match(await kubectl.ok(`${server} auth whoami`), /^Username +federation:/m);
  // The hub lets jane do everything, and the member only what the RoleBinding allows.
  assert.match(await kubectl.ok(`${server} --as jane get pods`), /^web-/m);
  assert.match(await kubectl.fails(`${server} --as jane get secrets`), /User "federation:jane" cannot list/);
}

export const part: Part = {
  members: MEMBERS,
  async run(federation) {
    const { hub, members, progress } = federation;
    const shop = await Shop.deploy(federation, 'kubectl', {}, 1);
    await shop.kubectl.ok('create clusterrolebinding jane --clusterrole cluster-admin --user jane');
    await shop.kubectl.ok('create rolebinding jane --clusterrole view --user federation:jane');
    const pods = await shop.servesEverywhere('v1 USD');
    const table = await shop.kubectl.ok('get pods');
    progress.print(table);
    for (const [index, member] of members.entries()) {
      assert.match(table, new RegExp(`^${pods[index]} +1/1 +Running .* ${member.name}$`, 'm'));
      await usePod(shop, federation, pods[index]!);
      await member.kubectl.in(shop.namespace).ok('wait --for create rolebinding/jane');
      await useProxy(shop, federation, member);

      assert.equal(await federation.takeHubDials(member), 0, `the hub has tried to connect to ${member.name}`);
      const connect = `busybox nc -w 2 ${member.address} ${API_PORT} -e true`;
      await federation.shell(connect);
      await assert.rejects(hub.shell(connect), `the firewall of ${member.name} has let the hub in`);
      assert.ok((await federation.takeHubDials(member)) > 0, `the firewall of ${member.name} counts attempts`);
    }
    await shop.remove();
  },
};
