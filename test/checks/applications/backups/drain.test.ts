/** PostgreSQL moves between two lab machines, through an S3 server. */
import test from 'ava';
import { parseJoinToken } from '../../../harness/lab/machine-commands.js';
import { skipIf } from '../../../harness/skip-if.js';
import { startLab } from './disaster-lab.js';
import { whyNoBackupCheck } from '../../../harness/programs/backup-programs.js';

skipIf(whyNoBackupCheck, test.serial)(
  'a drain moves a database with every row, and a move brings it back',
  async (t) => {
    const [m1, m2] = await startLab(t, 2);
    await m1.run('troupe init');
    await m2.run(`troupe join ${parseJoinToken(await m1.run('troupe machines token'))}`);
    await m1.deploy('db', 'm2');
    const drain = 'troupe machines drain m2 --move-volumes';
    await t.throwsAsync(m1.run(drain), { message: /backups are not enabled/ });
    await m1.backUp(m2);
    await m1.sql('db', "insert into orders values (0, 'after the backup')");
    const orders = await m1.orders('db');
    t.regex(await m1.run(`${drain} --dry-run`), /data-db-0 will move to node m1.*No changes/s);
    const output = await m1.run(drain);
    t.log(output);
    t.regex(output, /Moved data-db-0 to node m1.*can be shut down\. To schedule/s);
    t.is(await m1.orders('db'), orders);
    t.regex(await m1.run('troupe volume list'), / m1 +\S+( \w+)?$/);
    await m1.run('unset KUBECONFIG; troupe machines uncordon m2; troupe volume move default/data-db-0 --to m2');
    t.is(await m1.orders('db'), orders);
  },
);
