import test from 'ava';
import { readFirstArgument } from '../../../../compose/operate/read-arguments.js';

/** The local project is `shop`. It and all deployed stacks have the services `shop`, `web` and `db`. */
const CASES: readonly (readonly [line: string, deployed: string, meaning: string])[] = [
  ['logs web', 'shop', 'service'],
  ['logs web', 'web', 'stack'],
  ['logs web', 'shop web', 'ambiguous'],
  ['logs shop', 'shop', 'stack'],
  ['logs shop db', 'shop', 'stack'],
  ['stop shop', 'shop', 'ambiguous'],
  ['stop shop db', 'shop', 'ambiguous'],
  ['exec shop db psql', 'shop', 'stack'],
  ['exec shop ls -l', 'shop', 'service'],
  ['exec web db', 'shop web', 'service'],
  ['exec web db psql', 'shop web', 'ambiguous'],
  ['deploy web', '', 'stack'],
  ['up web', '', 'ambiguous'],
  ['up web db', '', 'service'],
  ['up web', 'shop', 'service'],
  ['up web', 'web', 'stack'],
  ['up shop', '', 'stack'],
  ['rm web', '', 'stack'],
  ['rm web', 'shop web', 'ambiguous'],
];

for (const [line, deployed, meaning] of CASES)
  test(`with the stacks [${deployed}], the argument of \`${line}\` is: ${meaning}`, (t) => {
    const [command = '', ...words] = line.split(' ');
    const namesakeServices = deployed.includes(words[0]!) ? ['shop', 'web', 'db'] : [];
    t.is<string, string>(
      readFirstArgument({
        command,
        words,
        project: 'shop',
        isProjectDeployed: deployed.includes('shop'),
        namesakeServices,
      }),
      meaning,
    );
  });
