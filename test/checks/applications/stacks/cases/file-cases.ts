/** Cases about volumes, bind mounts and projects of several files. */
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { RunningStack, StackCase } from '../stack-case.js';
import { API, soon, get, once, post, sh, variable, write } from './questions.js';

export const uploads: StackCase = {
  name: 'uploads',
  questions: [
    soon(
      "nginx serves a volume that was filled from another service's image",
      get(8104, '/static/site.css'),
      'body { margin: 0 }',
    ),
    once('a new volume has the files of the image', get(8104, '/notes'), 'from the image'),
    once('and their owner and mode', sh('app', 'stat -c "%U %a" /srv/data /srv/data/notes'), 'app 750\napp 640'),
    once('a user without root writes to it', post(8104, '/notes', 'first upload'), 'saved'),
    once('another service reads the same volume', sh('backup', 'tail -n 1 /backup/uploads/notes'), 'first upload'),
    once('but cannot write to it', write('backup', '/backup/uploads/notes'), 'refused'),
    once('nocopy leaves a volume empty', sh('backup', 'ls -A /srv/data | wc -l'), '0'),
  ],
  data: {
    // If the volume were filled again, the file would lose the uploads, or the deleted asset would return.
    write: async (stack) => [await post(8104, '/notes', 'second upload')(stack), await replaceAsset(stack)],
    read: async (stack) => `${await get(8104, '/notes')(stack)}\n${await sh('app', 'ls /srv/www/static')(stack)}`,
    expected: 'from the image\nfirst upload\nsecond upload\nnew.css',
  },
};

const replaceAsset = sh('app', 'mv /srv/www/static/site.css /srv/www/static/new.css');

export const development: StackCase = {
  name: 'development',
  environment: { DEBUG: 'on' },
  questions: [
    soon('the override file mounts and serves the working copy', get(8105, '/'), 'the working copy'),
    soon('an edit on the host shows at once', editAndGet, 'edited'),
    once('a read-only bind mount refuses writes', write('web', '/workspace/src/new'), 'refused'),
    once('a single file is mounted', sh('web', 'tail -n 1 /etc/app/settings.ini'), 'reload = true'),
    once('the environments are merged', sh('web', 'echo $MODE $REGION'), 'development north'),
    once("the command's environment is interpolated", variable('web', 'DEBUG'), 'on'),
    once(
      'a .env file with a byte-order mark and CRLF is read',
      sh('web', 'echo "[$GREETING][$EMPTY]"'),
      '[good morning][]',
    ),
    once('a variable without a value is not set', variable('web', 'NEVER_SET'), 'not set'),
    once('working_dir is set', sh('web', 'pwd'), '/workspace'),
    once('extra_hosts is in /etc/hosts', sh('web', "awk '/payments.test/ { print $1 }' /etc/hosts"), '192.0.2.10'),
    soon('the active profile runs', get(8115, `${API}/name`), 'mail catcher'),
    once('the other profile does not', get(8125, `${API}/name`), 'no response'),
  ],
  data: {
    write: sh('web', 'echo draft > state/session'),
    read: async (stack) => {
      const onHost = await readFile(path.join(stack.directory, 'var/state/session'), 'utf8').catch(() => 'missing');
      return `${onHost.trim()} on the host, ${await sh('web', 'cat state/session')(stack)} in the container`;
    },
    expected: 'draft on the host, draft in the container',
  },
};

async function editAndGet(stack: RunningStack): Promise<string> {
  await writeFile(path.join(stack.directory, 'src/index.html'), 'edited\n');
  return get(8105, '/')(stack);
}

export const monorepo: StackCase = {
  name: 'monorepo',
  files: ['compose.yaml', 'compose.production.yaml'],
  questions: [
    soon('an included service is interpolated from its own .env', get(8106, `${API}/upstream`), 'billing in EUR'),
    once('its paths are relative to its own file', sh('billing', 'head -n 1 /etc/rates.csv'), 'standard,23'),
    once(
      "an extended service's env_file is relative to its own file",
      variable('storefront', 'TIMEZONE'),
      'Europe/Lisbon',
    ),
    once('the later file wins', variable('storefront', 'TIER'), 'production'),
    soon(
      'extends is resolved before the files are merged',
      sh('admin', 'echo $APP_NAME $TIER $DEBUG'),
      'admin staging 1',
    ),
    once('!override replaces the ports', get(8116, `${API}/name`), 'no response'),
    once('!reset removes the ports', get(8126, `${API}/name`), 'no response'),
  ],
  data: {
    write: sh('billing', 'echo "invoice 7" > /srv/data/notes'),
    read: sh('billing', 'cat /srv/data/notes'),
    expected: 'invoice 7',
  },
};
