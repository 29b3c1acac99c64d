import test from 'ava';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { KindCatalog } from '../../../../runtime/kinds/kind-catalog.js';
import { MemoryStore } from '../../../../runtime/snapshots/memory-store.js';
import { TypeCaches } from '../../../../runtime/views/type-caches.js';
import { UnservedTypeError } from '../../../../runtime/kinds/unserved-type-error.js';
import { createContainer } from '../../../../server/wiring/wiring.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { sourceFiles } from '../../../harness/source-rules.js';

const root = 'server/wiring/wiring.ts';

test('no other file in server/ constructs what the composition root provides', (t) => {
  const files = sourceFiles().filter(({ name }) => name.startsWith('server/'));
  const { text } = files.find(({ name }) => name === root)!;
  const parts = [...text.matchAll(/provide\(\s*container,\s*(\w+),/g)].map(([, part]) => part!);
  t.true(parts.length > 15);
  const makers = files.filter(({ name }) => name !== root);
  const again = makers.flatMap((file) =>
    parts.filter((part) => file.text.includes(`new ${part}(`)).map((part) => `${file.name} makes ${part}`),
  );
  t.deepEqual(again, []);
});

test('dependencies are singletons, and an override is injected into its dependents', async (t) => {
  const [clock, turn, incarnation] = [new ManualClock(), new SystemTurn(), 'a'];
  const store = new MemoryStore({ clock, turn, incarnation });
  const ports = { clock, turn, store, incarnation, bus: new MemoryBus(), random: new SystemRandom() };
  const container = createContainer({ ...ports, logger: silentLogger });
  container.registerInstance(KindCatalog, new KindCatalog([]));
  t.is(container.resolve(TypeCaches), container.resolve(TypeCaches));
  await t.throwsAsync(container.resolve(TypeCaches).of('pods'), { instanceOf: UnservedTypeError });
});
