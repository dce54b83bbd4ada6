import {
  fail,
  type Message,
  message,
  type Problem,
  problem,
  type ProblemCode,
  ProblemError,
  theTemplate,
} from "../base/mod.ts";
import { selectInstances } from "../mesh/mod.ts";
import type { Effect, Step } from "../plan/mod.ts";
import {
  type ContractVersion,
  type HostCall,
  type HostFunctionInputs,
  type HostFunctionName,
  type HostFunctionOutputs,
  type Item,
  lastingMsMax,
  readHostCall,
  type Response,
  ShapeError,
  type StepHeader,
  type Verb,
} from "../plugin/mod.ts";
import { type FileInfo, ifMissing, type Logger } from "../ports/mod.ts";
import { type FileDigests, largeBytesMin, packageLimits, sha256 } from "../store/mod.ts";
import type {
  HostServices,
  Invocation,
  ObservedFiles,
  ObservedProcesses,
  PluginRef,
  PluginRequest,
} from "./invocation.ts";
import type { Permissions } from "./permissions.ts";

/** Limits for one plugin call. */
const hostCallsMax = 50_000;
const stepsMax = 20_000;
const readBytesMax = 1024 * 1024;
const digestBytesMax = packageLimits.bytesMax;
const messageLengthMax = 4096;
const seenMax = 10_000;

const observeTimeoutMs = 10_000;
const stepTimeoutMs = 30_000;

const reportFix = "Report it to the author of the plugin";

/** These verbs must not append steps. */
const readOnlyVerbs: readonly Verb[] = [
  "describe",
  "place",
  "observe",
  "interact",
  "logs",
  "doctor",
  "checkDrift",
  "findContainer",
];

interface HostFunctionPorts {
  /** Returns the file system that holds a path. */
  filesAt(path: string): ObservedFiles;
  readonly digests: FileDigests;
  readonly processes: ObservedProcesses;
  readonly logger: Logger;
  readonly services: HostServices;
  callPlugin(ref: PluginRef, request: PluginRequest): Promise<Response>;
}

export class HostFunctions {
  /** The key of the first step that this call has appended. The plugin may not observe after that step. */
  #firstStep?: string;
  #calls = 0;

  constructor(
    private readonly invocation: Invocation,
    private readonly permissions: Permissions,
    private readonly ports: HostFunctionPorts,
  ) {
  }

  /** Runs one host function, with JSON input and output. A `ProblemError` aborts the plugin call. */
  async serve(name: HostFunctionName, input: Uint8Array): Promise<Uint8Array> {
    if (++this.#calls > hostCallsMax) {
      limit(`It called host functions more than ${hostCallsMax} times in one call`);
    }
    const call = decode(name, input, this.invocation.plugin.manifest.contract);
    return new TextEncoder().encode(JSON.stringify(await this.#answer(call)));
  }

  async #answer(call: HostCall): Promise<object> {
    switch (call.name) {
      case "exec":
        return await this.#exec(call.input);
      // A path can be removed between its check and its read.
      case "read_file":
        return await this.#readFile(call.input).catch(ifMissing({ exists: false }));
      case "list_dir":
        return await this.#listDirectory(call.input.path).catch(
          ifMissing({ exists: false, entries: [] }),
        );
      case "write_file": {
        const { step, ...write } = call.input;
        return await this.#append(step, { write });
      }
      case "remove_file": {
        const { step, ...remove } = call.input;
        return await this.#append(step, { remove });
      }
      case "spawn": {
        const { step, ...spawn } = call.input;
        return await this.#append(step, { spawn });
      }
      case "end": {
        const { step, ...end } = call.input;
        return await this.#append(step, { end });
      }
      case "call_plugin":
        return await this.#callPlugin(call.input);
      case "log": {
        const { level, message } = call.input;
        const plugin = this.invocation.plugin.manifest.name;
        this.ports.logger.log(level, message.slice(0, messageLengthMax), { plugin });
        return {};
      }
      case "panic":
        throw this.#panicError(call.input);
      case "lookup":
        return await this.#lookUp(call.input);
      case "http":
        return await this.#http(call.input);
    }
  }

  async #exec(input: HostFunctionInputs["exec"]): Promise<object> {
    const { step, timeoutMs, okExit, joinable, lasting, whole, ...command } = input;
    if (this.permissions.classify(input) === "change") {
      if (step === undefined) misuse("exec", "A command that changes something needs a step");
      if (timeoutMs !== undefined) misuse("exec", "Set timeoutMs on the step, not on its command");
      if (lasting && step.sole) misuse("exec", "A step with sole cannot be lasting");
      const exec = {
        ...command,
        ...(okExit && { okExit }),
        ...(joinable && { joinable }),
        ...(lasting && { lasting }),
        ...(whole && { whole }),
      };
      return await this.#append(step, { exec });
    }
    if (step !== undefined) misuse("exec", "A command that only observes cannot be a step");
    if (lasting !== undefined || whole !== undefined) {
      misuse("exec", "lasting and whole are allowed only for commands that change something");
    }
    if (okExit !== undefined || joinable !== undefined) {
      misuse("exec", "okExit and joinable are allowed only for commands that change something");
    }
    this.#checkMayObserve(`the command ${JSON.stringify(input.argv.join(" "))}`);
    const { commands, signal } = this.invocation.options;
    const limited = {
      ...command,
      timeoutMs: timeoutMs ?? observeTimeoutMs,
      outputBytesMax: readBytesMax,
      ...(this.invocation.plugin.manifest.environment.includes("HTTPS_PROXY") &&
        { usesProxy: true }),
    };
    const run = () => this.ports.processes.run(limited, signal);
    const { exit, failure, stdout, stderr } =
      await (commands?.resultOf(limited, this, run) ?? run());
    return { exit, failure, stdout, stderr } satisfies HostFunctionOutputs["exec"];
  }

  async #readFile(
    { path, digestOnly = false }: HostFunctionInputs["read_file"],
  ): Promise<HostFunctionOutputs["read_file"]> {
    const files = this.ports.filesAt(path);
    this.#checkMayObserve(`the file "${path}"`);
    const info = await this.permissions.checkRead(path);
    if (info === undefined) return { exists: false };
    const { kind, sizeBytes, modifiedMs } = info;
    const bytesMax = digestOnly ? digestBytesMax : readBytesMax;
    if (sizeBytes > bytesMax) limit(`"${path}" has ${sizeBytes} bytes, the limit is ${bytesMax}`);
    const content = kind !== "file"
      ? {}
      : digestOnly
      ? { digest: await this.#digestOf(path, info) }
      : { text: await files.readText(path) };
    const mode = info.mode.toString(8).padStart(4, "0");
    return { exists: true, kind, mode, modifiedMs, sizeBytes, ...content };
  }

  /** Small files are always hashed again, because an edit may preserve the modification time. */
  async #digestOf(path: string, info: FileInfo): Promise<string> {
    const { digests } = this.ports;
    if (info.sizeBytes >= largeBytesMin) return await digests.of(path, info);
    return sha256(await this.ports.filesAt(path).readBytes(path));
  }

  async #listDirectory(path: string): Promise<HostFunctionOutputs["list_dir"]> {
    this.#checkMayObserve(`the directory "${path}"`);
    const info = await this.permissions.checkRead(path);
    if (info?.kind !== "directory") return { exists: false, entries: [] };
    return { exists: true, entries: await this.ports.filesAt(path).list(path) };
  }

  async #append(header: StepHeader, effect: Effect): Promise<object> {
    const { steps, request } = this.invocation;
    if (readOnlyVerbs.includes(request.verb)) {
      misuse("step", `"${header.key}" is a step, and "${request.verb}" must change nothing`);
    }
    if (!request.items.some((item) => item.id === header.item)) {
      misuse(
        "step",
        `"${header.key}" is for "${header.item}", which is not an item of the request`,
      );
    }
    try {
      await this.permissions.checkEffect(effect);
    } catch (error) {
      throw error instanceof ProblemError
        ? new ItemProblemError(error.problem, header.item)
        : error;
    }
    if (steps.length >= stepsMax) limit(`It appended more than ${stepsMax} steps`);
    this.#firstStep ??= header.key;
    steps.push(stepOf(header, effect));
    return {};
  }

  async #callPlugin({ plugin, request }: HostFunctionInputs["call_plugin"]): Promise<Response> {
    const { request: own, options, steps } = this.invocation;
    this.permissions.checkCall(plugin);
    if (readOnlyVerbs.includes(own.verb) && !readOnlyVerbs.includes(request.verb)) {
      misuse(
        "call_plugin",
        `"${own.verb}" must change nothing, so it cannot call "${request.verb}"`,
      );
    }
    const items = request.items.map((given) => overrideItem(given, own.items));
    const before = steps.length;
    const response = await this.ports.callPlugin(
      { name: plugin, digest: options.pinned?.[plugin] },
      { ...request, host: own.host, round: own.round, items },
    );
    if (steps.length > before) this.#firstStep ??= steps[before].key;
    return response;
  }

  /** Converts a plugin's panic to an error. A message that begins with an item id (`web-0: …`) rejects that item. */
  #panicError({ message, fix, unknown }: HostFunctionInputs["panic"]): ProblemError {
    if (unknown) {
      const defaultFix =
        "Check the host's load and disks, and that the command works there. The agent tries again automatically";
      return new ProblemError(panicProblem("PLUGIN_CANNOT_CHECK", message, fix ?? defaultFix));
    }
    const [id] = message.split(": ", 1);
    const isRefused = this.invocation.request.items.some((item) => item.id === id);
    if (!isRefused) {
      const defaultFix =
        "Correct the error that the plugin reports, or report it to the plugin's author";
      return new ProblemError(panicProblem("PLUGIN_PANIC", message, fix ?? defaultFix));
    }
    const why = message.slice(id.length + 2);
    return new ItemProblemError(panicProblem("PLUGIN_REFUSED", why, fix ?? refusalFix), id);
  }

  async #lookUp(query: HostFunctionInputs["lookup"]): Promise<HostFunctionOutputs["lookup"]> {
    const { request: { items }, options } = this.invocation;
    this.#checkMayObserve("other instances");
    if (items.length === 0) {
      misuse("lookup", "The request has no items, so there is no service to look up");
    }
    const { namespace, service } = items[0];
    const { own, others } = this.permissions.checkLookup(query, service);
    const seen = own ? [...options.seen?.() ?? []] : [];
    if (others !== undefined) {
      const { lookup } = this.ports.services;
      if (lookup === undefined) misuse("lookup", "This host does not provide this host function");
      for (const each of await lookup({ namespace, service: others, but: service })) {
        seen.push(each);
      }
    }
    const instances = selectInstances(seen, query);
    if (instances.length > seenMax) {
      limit(`It looked up ${instances.length} instances in one call, the limit is ${seenMax}`);
    }
    return { instances };
  }

  async #http(input: HostFunctionInputs["http"]): Promise<HostFunctionOutputs["http"]> {
    const { services } = this.ports;
    this.#checkMayObserve(`the URL "${input.url}"`);
    this.permissions.checkReach(input.url);
    if (!/^(GET|HEAD)$/.test(input.method)) {
      misuse("http", `A ${input.method} request may have side effects, which only a step may have`);
    }
    return await services.http?.(input) ??
      misuse("http", "This host does not provide this host function");
  }

  /** Steps run only after the plugin has returned, so an observation after a step would miss the step's effect. */
  #checkMayObserve(what: string): void {
    if (this.#firstStep === undefined) return;
    fail("PLUGIN_OBSERVE_AFTER_CHANGE", {
      what: "",
      why: `It observes ${what} after appending the step "${this.#firstStep}"`,
      fix: "Observe all items before appending any step, or request another round with again",
    });
  }
}

function decode(name: HostFunctionName, input: Uint8Array, contract: ContractVersion): HostCall {
  try {
    const text = new TextDecoder("utf-8", { fatal: true }).decode(input);
    return readHostCall(name, JSON.parse(text), contract);
  } catch (error) {
    if (error instanceof ShapeError) misuse(name, error.message);
    if (error instanceof SyntaxError || error instanceof TypeError) {
      misuse(name, `Its input is not JSON: ${error.message}`);
    }
    throw error;
  }
}

function stepOf(header: StepHeader, effect: Effect): Step {
  const isLasting = "exec" in effect && effect.exec.lasting;
  const { key, item, why, needs = [], owns = [], gate, sole, fix } = header;
  const timeoutMs = header.timeoutMs ?? (isLasting ? lastingMsMax : stepTimeoutMs);
  const step = { key, item, why, needs, owns, timeoutMs, do: effect };
  return { ...step, ...(gate && { gate }), ...(sole && { sole }), ...(fix && { fix }) };
}

/** Applies the caller's overrides to one of the caller's items. The item's identity cannot be overridden. */
function overrideItem(given: Pick<Item, "id"> & Partial<Item>, items: readonly Item[]): Item {
  const own = items.find((item) => item.id === given.id);
  if (!own) misuse("call_plugin", `"${given.id}" is not an item of the request`);
  const { name, namespace, service, epoch, revision, owned, artifacts, boot } = own;
  const { operations, isMoved } = own;
  const fixed = { name, namespace, service, epoch, revision, owned, artifacts, boot };
  return { ...own, ...given, ...fixed, operations, isMoved };
}

const refusalFix = message("Correct ", theTemplate, ", then deploy again");

function panicProblem(code: ProblemCode, why: string, fix: Message): Problem {
  const shortFix = typeof fix === "string" ? fix.slice(0, messageLengthMax) : fix;
  return problem(code, { what: "", why: why.slice(0, messageLengthMax), fix: shortFix });
}

function misuse(name: string, why: string): never {
  fail("PLUGIN_HOST_CALL", { what: "", why: `${name}: ${why}`, fix: reportFix });
}

function limit(why: string): never {
  fail("PLUGIN_LIMIT", { what: "", why, fix: reportFix });
}

/** A problem that concerns one specific item. */
export class ItemProblemError extends ProblemError {
  constructor(problem: ProblemError["problem"], readonly item: string) {
    super(problem);
  }
}
