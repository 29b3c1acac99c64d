/** HAProxy sizes its tables by the number of files that it may open. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { Haproxy } from '../../../node-agent/ingress-proxy/haproxy/haproxy.js';
import { CONFIG_FILE } from '../../../node-agent/ingress-proxy/haproxy/proxy-files.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { anIngress, aService, routingTableOf } from '../../harness/fixtures/ingress-fixtures.js';
import { IngressProxyFixture } from '../../harness/cluster/ingress-proxy-fixture.js';

const found = findServer('haproxy');
const TITLE = 'HAProxy uses the lower of its configured and its inherited limit of open files';

/** A test cannot raise its own hard limit, so the wrapper scales the configured one down from 262,144 to 2,621. */
const wrapper = (program: string, inherited: number) => `#!/bin/sh
for word; do [ ! -d "$word" ] || sed -i 's/fd-hard-limit 262144$/fd-hard-limit 2621/' "$word/${CONFIG_FILE}"; done
ulimit -n ${inherited} && exec ${program} "$@"
`;

if (found.binary === undefined) test.skip(`${TITLE}: ${found.why}`, () => {});
else
  test(TITLE, async (t) => {
    const directory = mkdtempSync(path.join(tmpdir(), 'troupe-files-'));
    t.teardown(() => rmSync(directory, { recursive: true }));
    const table = routingTableOf({
      ingresses: {
        'shop/a': anIngress(
          '{ ingressClassName: troupe, defaultBackend: { service: { name: web, port: { name: http } } } }',
        ),
      },
      services: { 'shop/web': aService() },
    });
    for (const inherited of [4_096, 1_024]) {
      const program = path.join(directory, `haproxy-${inherited}`);
      writeFileSync(program, wrapper(found.binary, inherited), { mode: 0o755 });
      const stand = await IngressProxyFixture.open(program);
      t.teardown(() => stand.close());
      await stand.end('web'); // The driver alone does not keep the process alive.
      await stand.serve(table);
      const haproxy = new Haproxy(program, stand.folder, new SystemClock());
      const info = await haproxy.sendCommand('show info').finally(() => haproxy.close());
      const sockets = Number(/^Maxsock: (\d+)/m.exec(info)?.[1]);
      const limit = Math.min(inherited, 2_621);
      t.true(sockets <= limit && sockets > limit - 100, `${sockets} sockets under ${inherited}`);
    }
  });
