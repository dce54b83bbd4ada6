/** Serves the dashboard and the API on loopback, backed by a scene instead of a cluster. */
import { ApiServer, type Caller, localCaller } from "../../../../core/api/server/mod.ts";
import type { AttachedProcess } from "../../../../core/ports/mod.ts";
import { buildDashboard } from "../../../../scripts/build/dashboard.ts";
import { type FakeAnswers, silent } from "../../../support/fake_agent.ts";
import { now, type Scene } from "./scene.ts";
import { type Event, sceneAgent, type SceneStage } from "./scene_agent.ts";

export interface ServedScene extends AsyncDisposable {
  /** The server's base URL, such as `http://127.0.0.1:41234`. */
  readonly address: string;
  /** Replaces the scene. Open pages fetch the new scene after the next event. */
  setScene(scene: Scene): void;
  /** Sends an event to all subscribed pages. */
  emit(event: Partial<Event>): void;
  /** Simulates a stopped agent: every request gets status 503, as from `khutulun dashboard`. */
  setUnreachable(isUnreachable: boolean): void;
  /** Changes the version that the agent reports. */
  setVersion(version: string): void;
  /** Returns the number of open event streams. */
  listeners(): number;
  /** Returns the paths that were requested since the last call. */
  takeRequests(): string[];
}

export interface SceneOptions {
  readonly answers?: FakeAnswers;
  readonly caller?: Caller;
}

let pages: Promise<string> | undefined;

/** Bundles the dashboard once per test file, so that tests never run against a stale build. */
function builtPages(): Promise<string> {
  return pages ??= (async () => {
    const folder = await Deno.makeTempDir({ prefix: "khutulun-pages-" });
    addEventListener("unload", () => Deno.removeSync(folder, { recursive: true }));
    await buildDashboard(folder);
    return folder;
  })();
}

export async function serveScene(scene: Scene, options: SceneOptions = {}): Promise<ServedScene> {
  const folder = await builtPages();
  const stage: SceneStage = { scene, version: "0.1.0", listeners: new Set() };
  const agent = sceneAgent(stage, options.answers);
  const open = () =>
    new ApiServer({
      agent,
      attach: ({ argv: [name] }) => {
        const log = logOf(stage.scene.logs?.[name] ?? []);
        // The log of a build ends.
        if (name === "build") log.kill("SIGTERM");
        return log;
      },
      upgrade: Deno.upgradeWebSocket,
      readPage: (name) => Deno.readFile(`${folder}/${name}`),
      version: stage.version,
      logger: silent,
    });
  let api: ApiServer | undefined = open();
  let requests: string[] = [];
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen: () => {} }, (request) => {
    const { pathname } = new URL(request.url);
    if (!pathname.includes(".")) requests.push(pathname);
    return api?.fetch(request, options.caller ?? localCaller) ??
      Response.json({ problems: [{ what: "The agent is unreachable" }] }, { status: 503 });
  });
  let count = 0;
  return {
    address: `http://127.0.0.1:${server.addr.port}`,
    setScene: (scene) => void (stage.scene = scene),
    emit(event) {
      const at = new Date(now).toISOString();
      const whole = { id: `e-${++count}`, at, host: "alpha", type: "ready", message: "", ...event };
      for (const listener of stage.listeners) listener(whole);
    },
    setUnreachable(isAway) {
      if (isAway) api?.close();
      api = isAway ? undefined : api ?? open();
    },
    setVersion: (version) => void (stage.version = version),
    listeners: () => stage.listeners.size,
    takeRequests() {
      const before = requests;
      requests = [];
      return before;
    },
    async [Symbol.asyncDispose]() {
      api?.close();
      await server.shutdown();
    },
  };
}

/** Returns a fake log command that prints timestamped lines and then keeps running. */
function logOf(lines: readonly string[]): AttachedProcess {
  const ended = Promise.withResolvers<number>();
  const text = lines.map((line, at) =>
    `${new Date(now - (lines.length - at) * 1_000).toISOString()} ${line}\n`
  ).join("");
  const stream = (first: string) => {
    let controller: ReadableStreamDefaultController<Uint8Array>;
    ended.promise.then(() => controller.close());
    return new ReadableStream<Uint8Array>({
      start(own) {
        controller = own;
        if (first) own.enqueue(new TextEncoder().encode(first));
      },
    });
  };
  return {
    stdin: new WritableStream(),
    stdout: stream(text),
    stderr: stream(""),
    exit: ended.promise,
    kill: () => ended.resolve(143),
  };
}
