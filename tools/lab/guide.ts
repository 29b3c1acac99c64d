/** The lab's messages to its user. */
import type { Lab } from './lab.js';
import type { LabMachine } from './lab-machine.js';

/** `lab` is the ID of the process that handles signals. */
export function formatGuide({ kubeconfig, network, controlPlane, machines }: Lab, lab = process.pid): string {
  const [first] = machines;
  const row = ({ plan, pid = 'off' }: LabMachine) => `  ${plan.name.padEnd(13)}  ${plan.address.padEnd(12)}  ${pid}`;
  return `
  export KUBECONFIG=${kubeconfig}
  kubectl get nodes -o wide

  MACHINE        ADDRESS       FIRST PROCESS
${[controlPlane, ...machines].map(row).join('\n')}

  nsenter -a -t ${first?.pid} sh        # open a shell in ${first?.plan.name}; docker works there
  kill -9 ${first?.pid}                 # cut its power
  kill -USR2 ${lab}              # power on all machines that are off
  nsenter -n -t ${network.pid} busybox ip link set ${first?.plan.name} down    # disconnect it from the network; "up" reconnects it

Ctrl-C removes everything.`;
}

export function formatPowerChange({ plan, pid }: LabMachine, lab = process.pid): string {
  return pid === undefined
    ? `${plan.name} is off. Run \`kill -USR2 ${lab}\` to power it on again.`
    : `${plan.name} is on again; its first process is ${pid}.`;
}
