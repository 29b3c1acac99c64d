import test from 'ava';
import { PodCertificateCleaner } from '../../../../../actors/controllers/access/pod-certificate-cleaner.js';
import { formatTime } from '../../../../../schemas/meta/time.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const REQUESTS = 'podcertificaterequests.certificates.k8s.io';

test('a PodCertificateRequest is deleted 15 minutes after its creation', async (t) => {
  const [stage, controller] = [new Stage(), new PodCertificateCleaner()];
  await stage.start(controller);
  for (const [name, minutes] of Object.entries({ old: 15, young: 14 })) {
    const creationTimestamp = formatTime(stage.clock.now() - minutes * 60_000);
    stage.store.put(REQUESTS, { metadata: { name, namespace: 'default', creationTimestamp } });
  }
  await stage.run(controller);
  t.like(stage.list(REQUESTS), [{ metadata: { name: 'young' } }]);
  t.like(stage.outcomes[1], { kind: 'again', afterMs: 60_000 });
});
