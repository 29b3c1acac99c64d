import test from 'ava';
import { matchRegistryPattern } from '../../../../node-agent/containers/registry-pattern.js';

test('in a registry pattern, * matches within one label, ports must be equal and the path is a prefix', (t) => {
  for (const [pattern, image, fit] of [
    ['*.dkr.ecr.*.amazonaws.com', '123.dkr.ecr.eu-west-1.amazonaws.com/shop', 0],
    ['*.azurecr.*', 'shop.azurecr.io/app:1', 0],
    ['app*-eu.example.com', 'app7-eu.example.com/a', 0],
    ['app*pp.example.com', 'app.example.com/a', undefined],
    ['*.example.com', 'a.b.example.com/a', undefined],
    ['*.example.com', 'example.com/a', undefined],
    ['*.example.com', 'a.example.com:5000/a', undefined],
    ['example.com:*', 'example.com:5000/a', undefined],
    ['example.com.*', 'example.com:5000/a', undefined],
    ['https://example.com:5000/team/', 'example.com:5000/team/a', 4],
    ['example.com/team', 'example.com/other/a', undefined],
    ['https://index.docker.io/v1/', 'busybox', 0],
    ['docker.io/library', 'busybox:1', 7],
    ['docker.io/library/busybox', 'docker.io/busybox', 15],
    ['docker.io/library', 'team/busybox', undefined],
    ['example.com/library', 'example.com/busybox', undefined],
    ['https://example.com/v2/team', 'example.com/team/a', 4],
    ['https://example.com/v2/team', 'example.com/other/a', undefined],
    ['example.com/v2/team', 'example.com/v2/team/a', 7],
  ] as const)
    t.is(matchRegistryPattern(pattern, image), fit, `${pattern} for ${image}`);
});
