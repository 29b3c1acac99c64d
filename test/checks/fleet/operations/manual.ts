/** Runs the manual's multi-node commands as they are written, apart from the lab's subnet and the join tokens. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { promisify } from 'node:util';
import { machineAddress } from '../../../../tools/lab/addresses.js';
import type { BareLab } from '../../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { installCommand, type PromptedCommand, promptedCommandsOf } from '../../../harness/manual.js';
import { shell } from '../../../harness/lab/machine-shell.js';
import { runClient, sees, type Scenario, write } from '../../../harness/lab/scenario.js';

const manualSubnet = '10.0.0.';
const labSubnet = machineAddress(1).slice(0, -1);

export const manual: Scenario = async (lab, progress) => {
  const m1 = lab.machines[0]!;
  const terminals = new Terminals(lab);
  const follow = (page: string, heading: string) =>
    progress.step(`${page}: ${heading}`, () => terminals.run(promptedCommandsOf(page, heading)));
  const uninstall = async () => {
    await follow('install/packages.md', 'Remove a multi-node cluster');
    for (const machine of lab.machines)
      for (const name of ['etc/troupe', 'var/lib/troupe-machine']) assert.ok(!existsSync(machine.fileIn(name)), name);
  };
  // Only /etc and /var/lib are private to a lab machine.
  shell(m1, 'mount -t tmpfs tmpfs /var/backups');

  await follow('install/multi-node.md', 'Create the cluster');
  await sees(m1, ['m1 control', 'm2 pods', 'm3 pods']);
  await follow('install/multi-node.md', 'Change the settings of a fleet');

  const [backUp] = promptedCommandsOf('operations/backup.md', 'Back up to a file');
  const [restore] = promptedCommandsOf('operations/restore.md', 'Restore from a file');
  await write(m1, 'kept');
  await progress.step('back up, reset and restore', () =>
    terminals.run([backUp!, { machine: 'm1', command: 'troupe reset --yes' }, restore!]),
  );
  assert.match(await runClient(m1, 'get', 'configmaps'), /^kept /m);
  await sees(m1, ['m1 control', 'm2 pods', 'm3 pods']);
  await uninstall();

  for (const heading of ['Set up high availability', 'Use virtual IPs']) {
    await follow('install/multi-node.md', heading);
    await sees(m1, ['m1 control', 'm2 control', 'm3 control']);
    await uninstall();
  }
};

/** A root shell on each machine. It remembers exported variables and the last join token that was printed. */
export class Terminals {
  readonly #bin: string;
  readonly #exports = new Map<string, string>();
  #token = 'TOKEN';

  constructor(private readonly lab: BareLab) {
    // Install inside a machine's directory. Another lab would delete a sibling directory at startup, mistaking it for
    // the remains of a dead machine.
    this.#bin = installCommand(lab.machines[0]!.directory);
  }

  /** Rejects at the first command that fails. */
  async run(commands: readonly PromptedCommand[]): Promise<void> {
    for (const { machine: name, command } of commands) {
      const machine = this.lab.machines.find(({ plan }) => plan.name === name);
      assert.ok(machine, `the lab has no machine ${name}`);
      if (command.startsWith('export ')) this.#exports.set(name, command);
      const output = await this.#runOn(
        machine,
        command.replaceAll(manualSubnet, labSubnet).replace('TOKEN', this.#token),
      );
      this.#token = /join (troupe1\.\S+)/.exec(output)?.[1] ?? this.#token;
    }
  }

  async #runOn(machine: LabMachine, command: string): Promise<string> {
    const env = {
      PATH: `${this.#bin}:${machine.plan.settings['PATH']}`,
      DOCKER_HOST: `unix://${machine.directory}/docker.sock`,
      HOME: machine.directory,
    };
    const script = `${this.#exports.get(machine.plan.name) ?? ''}\n${command}`;
    const { stdout } = await promisify(execFile)('nsenter', ['-a', '-t', machine.pid!, 'sh', '-ec', script], { env });
    return stdout;
  }
}
