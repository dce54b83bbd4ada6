/** Serves pages as an agent does, on loopback, with a scene in place of a cluster. */
import { ApiServer, type Caller, localCaller } from "../../../../core/api/server/mod.ts";
import type { AttachedProcess } from "../../../../core/ports/mod.ts";
import { buildDashboard } from "../../../../scripts/build_dashboard.ts";
import { type FakeAnswers, silent } from "../../../support/fake_agent.ts";
import { now, type Scene } from "./scene.ts";
import { type Event, sceneAgent, type SceneStage } from "./scene_agent.ts";

export interface ServedScene extends AsyncDisposable {
  /** `http://127.0.0.1:41234` */
  readonly address: string;
  /** Shows another scene from now on; pages ask for it once something is told. */
  show(scene: Scene): void;
  /** Tells all pages that something has happened. */
  tell(event: Partial<Event>): void;
  /** While away it answers as the command does whose agent has stopped. */
  beAway(isAway: boolean): void;
  /** From now on it is an agent of another version. */
  update(version: string): void;
  /** How many pages listen to events. */
  listeners(): number;
  /** The paths that were asked for since the last call. */
  asked(): string[];
}

export interface SceneOptions {
  readonly answers?: FakeAnswers;
  readonly caller?: Caller;
}

let pages: Promise<string> | undefined;

/** Bundles the pages once for all tests of a file; a page of an older checkout would test nothing. */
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
      attach: ({ argv: [name] }) => logOf(stage.scene.logs?.[name] ?? []),
      upgrade: Deno.upgradeWebSocket,
      readPage: (name) => Deno.readFile(`${folder}/${name}`),
      version: stage.version,
      logger: silent,
    });
  let api: ApiServer | undefined = open();
  let asked: string[] = [];
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen: () => {} }, (request) => {
    const { pathname } = new URL(request.url);
    if (!pathname.includes(".")) asked.push(pathname);
    return api?.fetch(request, options.caller ?? localCaller) ??
      Response.json({ problems: [{ what: "The agent does not answer" }] }, { status: 503 });
  });
  let count = 0;
  return {
    address: `http://127.0.0.1:${server.addr.port}`,
    show: (scene) => void (stage.scene = scene),
    tell(event) {
      const at = new Date(now).toISOString();
      const whole = { id: `e-${++count}`, at, host: "alpha", type: "ready", message: "", ...event };
      for (const hear of stage.listeners) hear(whole);
    },
    beAway(isAway) {
      if (isAway) api?.close();
      api = isAway ? undefined : api ?? open();
    },
    update: (version) => void (stage.version = version),
    listeners: () => stage.listeners.size,
    asked() {
      const before = asked;
      asked = [];
      return before;
    },
    async [Symbol.asyncDispose]() {
      api?.close();
      await server.shutdown();
    },
  };
}

/** A command that prints a log with its times and waits for more. */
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
