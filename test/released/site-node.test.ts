import { replay } from '../harness/releases/replay.js';

replay(
  'site-node',
  'a site node starts its pod offline, with its configuration, volume and Service',
  async (t, node) => {
    // The supervisor runs until the lab stops.
    const page = await Promise.race([node.troupe('run'), node.fetch('http://10.96.0.80/')]);
    t.is(page, 'hello sesame\n'.repeat(2), 'one line from the release, and one from this start');
  },
);
