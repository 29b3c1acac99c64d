/** Three control machines go over to another version and one of them back, while somebody writes. */
import assert from 'node:assert/strict';
import { appendFileSync, cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { okIn, typedOf } from '../harness/typed-in-machine.js';
import { Writer } from '../life/writer.js';
import { clientOf, sees, type Story, threeControlMachines } from './story.js';

const root = path.resolve(import.meta.dirname, '..', '..', '..');

/** The same program with another content, and so with another name. */
function anotherVersion(): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-next-'));
  process.once('exit', () => rmSync(folder, { recursive: true }));
  for (const name of ['build/bundle', 'build/schemas/openapi/generated', 'cli/node-flags'])
    cpSync(path.join(root, name), path.join(folder, name), { recursive: true });
  appendFileSync(path.join(folder, 'build', 'bundle', 'main.js'), '\n// The next version.\n');
  return folder;
}

export const upgrades: Story = async (lab, progress) => {
  const next = anotherVersion();
  await threeControlMachines(lab, progress);
  const client = await clientOf(lab);
  const writer = new Writer(client);
  const look = async (title: string) => {
    await sees(lab.machines[0]!, ['m1 control', 'm2 control', 'm3 control']);
    const { written, lost, pauseMs } = await writer.look();
    progress.say(`  ${title}: ${written} writes acknowledged, the longest pause was ${pauseMs} ms`);
    assert.deepEqual(lost, []);
  };
  // Root's umask is that on hardened machines, and the commands inherit it.
  const umask = process.umask(0o077);
  for (const machine of lab.machines.slice(0, 3)) {
    const { name } = machine.plan;
    const { code, stderr } = await progress.step(`upgrade on ${name}`, () => typedOf(next, machine, 'upgrade'));
    assert.equal(code, 0, stderr);
    assert.match((await typedOf(next, machine, 'upgrade')).stderr, /runs .* already/);
    await look(`${name} upgraded`);
  }
  process.umask(umask);
  await progress.step('m2 goes back', () => okIn(lab.machines[1]!, 'upgrade', 'back'));
  await look('m2 went back');
  await writer.end();
  client.close();
};
