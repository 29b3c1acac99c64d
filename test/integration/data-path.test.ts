import { onIsolatedMachine } from '../harness/isolated-machine.js';
import { until } from '../harness/kubectl-session.js';
onIsolatedMachine('a new node reports that its data path works', async (t, machine) => {
  const troupe = await machine.start();
  t.regex(
    await until(
      async () => troupe.output,
      (output) => output.includes('data path test'),
    ),
    /test passed/,
  );
  t.log(troupe.output, troupe.log());
});
