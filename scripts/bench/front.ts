import { type FrontSite, LocalFront, run } from "../../tests/support/front/local_front.ts";
import { type Benchmark, type PreparedBench, timeMs } from "./runner/benchmark.ts";
import { delayingRelay } from "./support/delaying_relay.ts";

const requests = 50_000;

/** Benchmarks the template of `library/front` on loopback. */
export const rows: readonly Benchmark[] = [
  {
    name: "front: upload 10 MiB over HTTP/2, with a round trip of 100 ms",
    unit: "ms",
    rounds: 5,
    floor: "HTTP/1.1",
    target: { ratioAtMost: 1.5 },
    skipReason,
    prepare: prepareUpload,
  },
  {
    name: "front: 50,000 requests with 1,000 sites",
    unit: "ms",
    rounds: 9,
    floor: "minimal HAProxy",
    target: { ratioAtMost: 1 / 0.8 },
    skipReason,
    prepare: prepareRequests,
  },
  {
    name: "front: render and load 10,000 sites",
    unit: "ms",
    rounds: 1,
    floor: "1,000 sites",
    skipReason,
    prepare: () => Promise.resolve({ sample: () => loadMs(10_000), floor: () => loadMs(1_000) }),
  },
];

function skipReason(): Promise<string | undefined> {
  return run("sh", "-c", "PATH=$PATH:/usr/sbin; command -v haproxy && command -v h2load")
    .then(() => undefined, () => "needs the packages haproxy and nghttp2-client");
}

/** Each group of ten sites has the same two replicas. */
function manySites(count: number, port: number): FrontSite[] {
  return Array.from(
    { length: count },
    (_, at) => ({ name: `s${at}.test`, backend: `b${Math.floor(at / 10)}`, to: [port, port] }),
  );
}

function replica(): Deno.HttpServer<Deno.NetAddr> {
  return Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    await request.body?.pipeTo(new WritableStream());
    return new Response("ok");
  });
}

async function loadMs(count: number): Promise<number> {
  await using web = replica();
  return await timeMs(async () => {
    await using front = await LocalFront.start(manySites(count, web.addr.port));
    await front.curl(`s${count - 1}.test`, "--fail");
  });
}

async function prepareUpload(): Promise<PreparedBench> {
  await using stack = new AsyncDisposableStack();
  const front = stack.use(await LocalFront.start(manySites(1, stack.use(replica()).addr.port)));
  const { port } = stack.use(await delayingRelay(front.ports.https, 100));
  const file = `${front.folder}/upload`;
  await Deno.writeFile(file, new Uint8Array(10 * 2 ** 20));
  const upload = (version: string) => (): Promise<number> =>
    timeMs(() =>
      run(
        ...`curl -fsSk -m 60 --noproxy * ${version} -H Expect: --connect-to ::127.0.0.1:${port} https://s0.test/ -T`
          .split(" "),
        file,
      )
    );
  const owned = stack.move();
  return {
    sample: upload("--http2"),
    floor: upload("--http1.1"),
    close: () => owned.disposeAsync(),
  };
}

async function prepareRequests(): Promise<PreparedBench> {
  await using stack = new AsyncDisposableStack();
  const { port } = stack.use(replica()).addr;
  const front = stack.use(await LocalFront.start(manySites(1_000, port)));
  const minimal = new LocalFront();
  stack.use(
    await minimal.load(() =>
      `global
listen site
  mode http
  bind 127.0.0.1:${minimal.ports.https} ssl crt tls.pem alpn h2,http/1.1
  log stdout format raw daemon
  option httplog
  server replica 127.0.0.1:${port}
`
    ),
  );
  const load = ({ ports }: LocalFront) => (): Promise<number> =>
    timeMs(async () => {
      const report = await run(
        ...`h2load -n ${requests} -c 20 --connect-to 127.0.0.1:${ports.https} https://s500.test/`
          .split(" "),
      );
      if (!report.includes(`${requests} 2xx`)) {
        throw new Error(`Requests failed: ${/status codes.*/.exec(report)}`);
      }
    });
  const owned = stack.move();
  return { sample: load(front), floor: load(minimal), close: () => owned.disposeAsync() };
}
