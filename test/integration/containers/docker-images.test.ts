/** Pulls and image garbage collection on the machine's Docker. The `platforms` check repeats them on other runtimes. */
import test from 'ava';
import Docker from 'dockerode';
import { dockerOptions } from '../../../node-agent/containers/docker-address.js';
import { type OwnEngine, startTestEngine } from '../../../tools/test-runner/test-engine.js';
import { checkStalledPull, imageStoreChecks, STALL_TITLE } from '../../contract/image-store.js';
import { dockerImageStage } from '../../contract/docker-image-stage.js';
import { findDocker } from '../../harness/cluster/images.js';

const why = process.getuid?.() === 0 ? ((await findDocker()).docker ? '' : 'no Docker Engine') : 'needs root';

if (why) test.skip(`images are pulled and collected (skipped: ${why})`, () => {});
else {
  let own: OwnEngine;
  test.before(async () => void (own = await startTestEngine()));
  test.after.always(() => own.stop());
  for (const [title, check] of Object.entries({ ...imageStoreChecks, [STALL_TITLE]: checkStalledPull }))
    test.serial(title, async (t) => {
      const { engine, entering } = own;
      if (engine.kind === 'absent') return t.fail(engine.reason);
      await t.notThrowsAsync(check(dockerImageStage(new Docker(dockerOptions(engine.docker)), 5_000, entering)));
    });
}
