import { Worker } from "node:worker_threads";
import { fail, type JsonObject, Mutex } from "../../base/mod.ts";
import type { JinjaFile, Renderer } from "../../ports/mod.ts";
import type { Rendered } from "./render.ts";
import type { RenderRequest } from "./render_worker.ts";
import type { TemplateFault } from "./template_fault.ts";

const fileBytesMax = 256 * 1_024;

/** The timeout applies to each started block of the values as JSON, because a front's values grow with the cluster's sites. */
const deadlineCharacters = 512 * 1_024;

export interface JinjaRendererOptions {
  /**
   * The timeout for rendering one file; 10 s by default. The fuel and memory limits stop most runaway templates within
   * 0.3 s. The timeout catches expensive filters, and is long enough that a valid file does not fail on a busy host.
   */
  readonly deadlineMs?: number;
  /** How long an idle worker thread is kept; 30 s by default. */
  readonly idleMs?: number;
}

/**
 * Renders Jinja files with minijinja, one at a time, in a worker thread that starts on demand and can be terminated.
 */
export class JinjaRenderer implements Renderer {
  readonly #deadlineMs: number;
  readonly #idleMs: number;
  #worker: Worker | undefined;
  #idle: ReturnType<typeof setTimeout> | undefined;
  readonly #mutex = new Mutex();
  #isClosed = false;
  /** Settles the running render. A string is the reason why the worker did not return a result. */
  #answer: ((answer: Rendered | string) => void) | undefined;

  constructor({ deadlineMs = 10_000, idleMs = 30_000 }: JinjaRendererOptions = {}) {
    this.#deadlineMs = deadlineMs;
    this.#idleMs = idleMs;
  }

  render(file: JinjaFile, values: JsonObject): Promise<string> {
    return this.#mutex.run(() => this.#render(file, values));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#answer?.("Khutulun is shutting down");
    await this.#mutex.idle();
    this.#end();
  }

  async #render({ name, text }: JinjaFile, values: JsonObject): Promise<string> {
    if (this.#isClosed) lost(name, "Khutulun is shutting down");
    const { length } = new TextEncoder().encode(text);
    if (length > fileBytesMax) {
      refuse(name, { why: `It has ${length} bytes, the limit is ${fileBytesMax}` });
    }
    clearTimeout(this.#idle);
    const answer = await this.#ask({ text, values });
    if (typeof answer === "string" || "isTrap" in answer) this.#end();
    else this.#idle = setTimeout(() => this.#end(), this.#idleMs);
    if (typeof answer === "string") lost(name, answer);
    if ("fault" in answer) refuse(name, answer.fault);
    return answer.text;
  }

  async #ask(request: RenderRequest): Promise<Rendered | string> {
    const { promise, resolve } = Promise.withResolvers<Rendered | string>();
    this.#answer = resolve;
    const deadlineMs = this.#deadlineMs *
      Math.ceil(JSON.stringify(request.values).length / deadlineCharacters);
    const deadline = setTimeout(
      () => resolve(`It was stopped after its time limit of ${deadlineMs} ms`),
      deadlineMs,
    );
    this.#worker ??= this.#start();
    this.#worker.postMessage(request);
    const answer = await promise;
    clearTimeout(deadline);
    this.#answer = undefined;
    return answer;
  }

  #start(): Worker {
    const worker = new Worker(new URL("./render_worker.ts", import.meta.url));
    const ended = (why: string) => {
      if (worker !== this.#worker) return;
      this.#end();
      this.#answer?.(why);
    };
    worker.on("message", (answer: Rendered) => {
      if (worker === this.#worker) this.#answer?.(answer);
    });
    worker.on("error", (error) => ended(`Its thread ended: ${error}`));
    worker.on("exit", () => ended("Its thread ended unexpectedly"));
    return worker;
  }

  #end(): void {
    clearTimeout(this.#idle);
    const worker = this.#worker;
    this.#worker = undefined;
    void worker?.terminate();
  }
}

function refuse(file: string, { why, line, column = 1 }: TemplateFault): never {
  fail("PLATFORM_TEMPLATE", {
    what: `Cannot render "${file}"`,
    ...(line !== undefined && { where: { position: { file, line, column } } }),
    why,
    fix: "Correct the file, then deploy the service again",
  });
}

function lost(file: string, why: string): never {
  fail("PLATFORM_RENDERER", { what: `Rendering "${file}" was interrupted`, why, fix: "Try again" });
}
