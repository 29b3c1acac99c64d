import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { loadAuthorizationConfig } from '../../../../server/auth/authorization-file.js';
import type { Authorizer } from '../../../../gateway/access/authorizer.js';
import type { Logger } from '../../../../runtime/process/logger.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const saying = (reason: string): Authorizer => ({
  authorize: () => ({ allowed: true, reason }),
  rulesFor: () => ({ resourceRules: [], nonResourceRules: [], incomplete: false }),
});

test('the authorization file is reloaded, but cannot remove an authorizer that was present at startup', async (t) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-authorizers-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, 'authorization.json');
  const write = (...types: readonly string[]) => {
    const authorizers = types.map((type) => ({ type, name: type.toLowerCase() }));
    const kind = 'AuthorizationConfiguration';
    writeFileSync(file, JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind, authorizers }));
  };
  const clock = new ManualClock();
  const said: unknown[] = [];
  const logger: Logger = { ...silentLogger, error: (facts: object) => void said.push(facts) };
  write('RBAC');
  const authorizer = (await loadAuthorizationConfig(file, { clock, logger, cleanups: [] }))(
    saying('a role'),
    saying('a node'),
  );
  const user = { name: 'jane', groups: [] };
  const place = { subresource: undefined, namespace: undefined, name: undefined };
  const reason = async () => {
    await clock.advance(5_000);
    return (await authorizer.authorize({ user, verb: 'get', group: '', version: 'v1', resource: 'pods', ...place }))
      .reason;
  };
  t.is(await reason(), 'a role');
  write('Node', 'RBAC');
  t.is(await reason(), 'a node');
  write('Node');
  t.is(await reason(), 'a node');
  t.deepEqual(said, [{ file, error: 'missing required types: [RBAC]' }]);
  write('RBAC');
  t.is(await reason(), 'a role', 'an authorizer added after startup can be removed');
});
