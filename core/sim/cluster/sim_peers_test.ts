import assert from "node:assert/strict";
import type { PeerHandlers } from "../../agent/mod.ts";
import type { Transport } from "../../ports/mod.ts";
import { Faults } from "../faults.ts";
import { SeededRandom } from "../seeded_random.ts";
import { VirtualClock } from "../virtual_clock.ts";
import { HostClock } from "./host_clock.ts";
import { SimNetwork } from "./sim_network.ts";
import { servePeer, simPeers } from "./sim_peers.ts";

/** Sets up one host that reads a byte stream from another host, chunk by chunk. */
async function reading(chunks: readonly string[]) {
  const clock = new VirtualClock();
  const network = new SimNetwork({ clock, random: new SeededRandom(1) });
  let isCancelled = false;
  const peer = {
    copyData: (id: string) => {
      let at = 0;
      return Promise.resolve(
        new ReadableStream<Uint8Array>({
          async pull(controller) {
            await clock.sleep(100);
            if (at < chunks.length) controller.enqueue(encode(`${id} ${chunks[at++]} `));
            else controller.close();
          },
          cancel: () => void (isCancelled = true),
        }, { highWaterMark: 0 }),
      );
    },
  } as unknown as PeerHandlers;
  const listen = async (number: number): Promise<[Transport, Faults]> => {
    const address = `10.0.0.${number}`;
    const host = { name: `h${number}`, address, clock: new HostClock(clock), isPowered: true };
    network.add(host);
    const process = new Faults({ clock });
    const transport = await network.transports(host, process).listen({ host: address, port: 7 }, {
      packet: () => {},
      connection: (connection) => void servePeer(connection, peer),
    });
    return [transport, process];
  };
  const [[asker], [asked, process]] = await clock.run(Promise.all([listen(1), listen(2)]));
  const address = { id: "h2", api: asked.local };
  const peers = simPeers(() => asker, clock).of(address);
  const stream = await clock.run(peers.copyData("7f3c", { ask: "size" }));
  return { clock, process, reader: stream.getReader(), isCancelled: () => isCancelled };
}

const encode = (text: string) => new TextEncoder().encode(text);

Deno.test("simPeers() streams a binary response", async () => {
  const { clock, reader } = await reading(["one", "two"]);
  let text = "";
  for (;;) {
    const { done, value } = await clock.run(reader.read());
    if (done) break;
    text += new TextDecoder().decode(value);
  }
  assert.equal(text, "7f3c one 7f3c two ");
});

Deno.test("simPeers() ends a binary stream on both sides if either side disconnects", async () => {
  const many = Array.from({ length: 1_000 }, String);
  const broken = await reading(many);
  broken.process.stop();
  const readAll = async () => {
    while (!(await broken.reader.read()).done);
  };
  await assert.rejects(broken.clock.run(readAll()), /reset/);

  const left = await reading(many);
  await left.clock.run(left.reader.cancel());
  await left.clock.advance(10_000);
  assert.ok(left.isCancelled());
});

Deno.test("simPeers() returns a client that async functions do not mistake for a promise", async () => {
  const clock = new VirtualClock();
  const peers = simPeers(() => undefined, clock);
  const find = async () =>
    await Promise.resolve(peers.of({ id: "h2", api: { host: "", port: 7 } }));
  assert.equal(typeof (await find()).copyData, "function");
});
