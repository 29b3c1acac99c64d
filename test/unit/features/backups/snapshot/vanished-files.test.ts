import { Restic } from '../../../../../features/backups/restic/restic.js';
import { type StartProcess, startChild } from '../../../../../features/backups/restic/start-process.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';
import { onLinux } from '../../../../harness/skip-if.js';

/** The stand-in for restic reports these errors and an incomplete snapshot. */
function backUp(allowsVanishedFiles: boolean, ...errors: string[]) {
  const lines = errors.map((message) => JSON.stringify({ message_type: 'error', error: { message } }));
  const script = `printf '%s\\n' "$@" >&2; echo '{"snapshot_id":"1"}'; exit 3`;
  const start: StartProcess = (_, env) => startChild(['sh', '-c', script, 'sh', ...lines], env);
  const access = { target: '/none', repository: 'cluster', password: 'password', credentials: {} };
  const restic = new Restic(access, { executable: 'restic', clock: new ManualClock(), start });
  return restic.backUpDirectory('/volume', { tag: 'tag', allowsVanishedFiles });
}

onLinux('only a live backup tolerates vanished files, and it tolerates no other read error', async (t) => {
  const gone = 'open volume/a: no such file or directory';
  t.like(await backUp(true, gone, gone), { id: '1' });
  await t.throwsAsync(backUp(true, gone, 'read volume/b: input/output error', gone), { message: /input\/output/ });
  await t.throwsAsync(backUp(true), { message: /could not be read/ });
  await t.throwsAsync(backUp(false, gone), { message: /could not be read/ });
});
