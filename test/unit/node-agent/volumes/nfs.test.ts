import test from 'ava';
import { nfsTask } from '../../../../node-agent/volumes/nfs.js';

test('an NFS source is formatted for mount(8), with brackets around IPv6 addresses', (t) => {
  const source = (server: string) => nfsTask({ server, path: '/data' }, '/v').source;
  t.deepEqual(['disks.example', 'fd00::1', '[fd00::1]'].map(source), [
    'disks.example:/data',
    '[fd00::1]:/data',
    '[fd00::1]:/data',
  ]);
  t.deepEqual(nfsTask({ server: 's', path: '/', readOnly: true }, '/v', ['nfsvers=4.1']).options, [
    'ro',
    'nfsvers=4.1',
  ]);
});
