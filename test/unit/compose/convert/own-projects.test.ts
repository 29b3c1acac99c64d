import test from 'ava';
import { convertProject } from '../../../../compose/convert/convert-project.js';
import { loadProject } from '../../../../compose/load/load-project.js';
import { keys } from '../../../reference/compose/cases/keys.js';
import { optionsOf, portsOf } from '../../../reference/compose/own-case.js';
import { LOCAL, REMOTE } from './converted.js';

test("the key table knows every key in the loader's test projects, and each notice has a line", async (t) => {
  let count = 0;
  for (const [name, own] of Object.entries(keys)) {
    const loaded = await loadProject(optionsOf(own), portsOf(own)).catch(() => undefined);
    if (!loaded) continue;
    count++;
    for (const facts of [{}, LOCAL, REMOTE]) {
      const { refusals, warnings } = convertProject(loaded, facts);
      const faulty = [...refusals, ...warnings].filter(({ code, line }) => code === 'unknown-key' || !(line >= 1));
      t.deepEqual(faulty, [], name);
    }
  }
  t.true(count > 10);
});
