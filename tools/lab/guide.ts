/** The lab's messages to its user. */
import type { Lab } from './lab.js';
import type { LabMachine } from './lab-machine.js';

/** `lab` is the ID of the process that handles signals. */
export function guideTo({ kubeconfig, network, controlPlane, machines }: Lab, lab = process.pid): string {
  const [first] = machines;
  const row = ({ plan, pid = 'off' }: LabMachine) => `  ${plan.name.padEnd(13)}  ${plan.address.padEnd(12)}  ${pid}`;
  return `
  export KUBECONFIG=${kubeconfig}
  kubectl get nodes -o wide

  MACHINE        ADDRESS       FIRST PROCESS
${[controlPlane, ...machines].map(row).join('\n')}

  nsenter -a -t ${first?.pid} sh        # goes into ${first?.plan.name}, where docker works, too
  kill -9 ${first?.pid}                 # cuts its power
  kill -USR2 ${lab}              # switches on what is off
  nsenter -n -t ${network.pid} busybox ip link set ${first?.plan.name} down    # pulls its cable; up: plugs it in

Ctrl-C removes everything.`;
}

export function turnOf({ plan, pid }: LabMachine, lab = process.pid): string {
  return pid === undefined
    ? `${plan.name} is off. \`kill -USR2 ${lab}\` switches it on again.`
    : `${plan.name} is on again; its first process is ${pid}.`;
}
