/**
 * A writer for the many-writers test: increments its own counter in the shared document until the counter reaches
 * COUNT.
 *
 *     deno run -A tests/system/store/_writer.ts STATE NAME COUNT locks|no-locks ACKNOWLEDGED_FILE
 *
 * The writer may be killed and restarted at any moment. It resumes from the document's value, which must equal the last
 * acknowledged value or exceed it by one.
 */
import { ProblemError } from "../../../core/base/mod.ts";
import { LocalFiles, LocalLocks, systemClock, systemRandom } from "../../../core/platform/mod.ts";
import { SeededRandom } from "../../../core/sim/seeded_random.ts";
import { counters, lastAcknowledged } from "./_counters.ts";

const [root, name, count, lockMode, acknowledgedPath] = Deno.args;
const backoff = new SeededRandom(name);
const documents = counters({
  clock: systemClock,
  random: systemRandom,
  files: new LocalFiles(),
  locks: lockMode === "locks" ? new LocalLocks() : { tryLock: () => Promise.resolve(undefined) },
  root,
  writer: { host: name, boot: String(Deno.pid) },
  // Without locks, writers do not wait, so they conflict as often as possible.
  lockWaitMs: lockMode === "locks" ? 5_000 : 0,
});

for (let acknowledged = lastAcknowledged(acknowledgedPath);;) {
  const now = await documents.listed();
  const mine = now?.spec.counters[name] ?? 0;
  if (mine < acknowledged || mine > acknowledged + 1) {
    console.error(`${name}: acknowledged ${acknowledged}, but the document says ${mine}`);
    Deno.exit(2);
  }
  // The writer was killed before recording its last write. Record that write first, because the same may happen to the
  // next one.
  if (mine > acknowledged) recordAcknowledged(mine);
  acknowledged = mine;
  if (mine >= Number(count)) break;
  const spec = { counters: { ...now?.spec.counters, [name]: mine + 1 } };
  try {
    await documents.write(spec, now?.generation ?? 0);
  } catch (error) {
    if (!(error instanceof ProblemError) || error.problem.code !== "STATE_CONFLICT") throw error;
    await systemClock.sleep(backoff.next() * 20);
    continue;
  }
  acknowledged = mine + 1;
  recordAcknowledged(acknowledged);
}

function recordAcknowledged(acknowledged: number): void {
  Deno.writeTextFileSync(acknowledgedPath, `${acknowledged}\n`, { append: true });
}
