import test from 'ava';
import { isSelfContainedNode } from '../../../../runtime/process/self-contained-node.js';

test('a build is self-contained unless it loads libnode or another of its parts as a shared library', (t) => {
  const official = { node_shared: false, node_shared_openssl: false, node_shared_zlib_include_dirs: '', napi: true };
  t.true(isSelfContainedNode(official));
  t.false(isSelfContainedNode({ ...official, node_shared: true }));
  t.false(isSelfContainedNode({ ...official, node_shared_openssl: true }));
});
