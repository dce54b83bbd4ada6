import { fail, lowerFirst, type Problem, ProblemError, sameJson, stableJson } from "../base/mod.ts";
import type { Step } from "../plan/mod.ts";
import {
  type HostFunctionName,
  type Item,
  type Manifest,
  readResponse,
  type Request,
  type Response,
  ShapeError,
  type Verb,
} from "../plugin/mod.ts";
import type { Logger, PluginRuntime } from "../ports/mod.ts";
import { FileDigests } from "../store/mod.ts";
import { HostFunctions, ItemProblemError } from "./host_functions.ts";
import type {
  HostServices,
  Invocation,
  ObservedFiles,
  ObservedProcesses,
  PluginCallOptions,
  PluginRef,
  PluginRequest,
  PluginSource,
} from "./invocation.ts";
import { Permissions } from "./permissions.ts";

const outputBytesMax = 16 * 1024 * 1024;

const depthMax = 4;

/** The message for each verb when a plugin rejects an item. */
const refusals: Partial<Record<Verb, (item: string) => string>> = {
  place: (item) => `Cannot create instance ${item} from its template`,
  reconcile: (item) => `Cannot create instance ${item} from its template`,
  interact: (item) => `Cannot run a command in ${item}`,
};

/** A plugin's response, with the steps that the plugin and its nested calls appended, in order. */
export interface PluginAnswer {
  readonly response: Response;
  readonly steps: readonly Step[];
}

/**
 * Calls plugins. A call never changes the host: it returns steps, which are the same for planning and applying. A
 * failed call returns no steps, and throws a `ProblemError` that names the plugin and the item.
 */
export class PluginInvoker {
  readonly #filesAt: (path: string) => ObservedFiles;
  readonly #digests: FileDigests;

  constructor(
    files: ObservedFiles | ((path: string) => ObservedFiles),
    private readonly processes: ObservedProcesses,
    private readonly runtime: PluginRuntime,
    private readonly logger: Logger,
    private readonly source: PluginSource,
    private readonly services: HostServices = {},
  ) {
    this.#filesAt = typeof files === "function" ? files : () => files;
    this.#digests = new FileDigests({
      readPart: (path, ...part) => this.#filesAt(path).readPart(path, ...part),
    }, async (path) => await services.fileNowMs?.(path));
  }

  async call(
    plugin: PluginRef,
    request: PluginRequest,
    options: PluginCallOptions = {},
  ): Promise<PluginAnswer> {
    const steps: Step[] = [];
    const response = await this.#invoke(plugin, request, options, [], steps);
    return { response, steps };
  }

  async #invoke(
    ref: PluginRef,
    request: PluginRequest,
    options: PluginCallOptions,
    callers: readonly string[],
    steps: Step[],
  ): Promise<Response> {
    checkChain(ref.name, callers);
    const plugin = await this.source.resolve(ref.name, ref.digest);
    const invocation = { plugin, request, options, chain: [...callers, ref.name], steps };
    try {
      const call = () => this.#run(invocation);
      return await (this.services.measure?.(ref.name, call) ?? call());
    } catch (error) {
      throw withCallContext(error, invocation);
    }
  }

  async #run(invocation: Invocation): Promise<Response> {
    const { plugin, request } = invocation;
    const { limits } = plugin.manifest;
    const pluginRequest = await this.#requestForContract(request, plugin.manifest);
    const permissions = new Permissions(
      plugin.manifest,
      this.#filesAt,
      pluginRequest.host,
      request.items,
    );
    const called: Response[] = [];
    const host = new HostFunctions(invocation, permissions, {
      filesAt: this.#filesAt,
      digests: this.#digests,
      processes: this.processes,
      logger: this.logger,
      services: this.services,
      callPlugin: async (ref, nested) => {
        const { options, chain, steps } = invocation;
        const answer = await this.#invoke(ref, nested, options, chain, steps);
        called.push(answer);
        return answer;
      },
    });
    const output = await this.runtime.call(
      plugin.module,
      new TextEncoder().encode(stableJson(pluginRequest)),
      (function_, input) => host.serve(function_ as HostFunctionName, input),
      { ...limits, outputBytesMax },
    );
    const response = inheritLineFormats(decodeResponse(output, pluginRequest), called);
    for (const item of response.items) if (item.command) permissions.checkAttach(item.command.argv);
    return response;
  }

  /** Returns the request with only the fields of the plugin's contract version. */
  async #requestForContract(
    request: PluginRequest,
    { contract, calls }: Manifest,
  ): Promise<Request> {
    const { host, items: [item] } = request;
    if (contract === 1) {
      const { quadlets: _, ...paths } = host.paths;
      // A plugin that delegates to the script plugin must know whether an item has scripts.
      const items = calls.includes("script") ? request.items : request.items.map(itemForContract1);
      return {
        contract,
        ...request,
        items,
        host: { ...host, paths },
        ...optionsForContract1(request),
      };
    }
    const peers = await this.services.peers?.(host.id) ?? [];
    const kept = item && this.services.kept?.(item);
    const paths = { ...host.paths, ...(kept !== undefined && { kept }) };
    return { contract, ...request, host: { ...host, paths, peers } };
  }
}

/** Removes the item fields that contract 1 lacks. */
function itemForContract1(item: Item): Item {
  if (item.operations === undefined && item.isMoved === undefined) return item;
  const { operations: _, isMoved: __, ...known } = item;
  return known;
}

/** Removes the options that contract 1 lacks. */
function optionsForContract1({ options }: PluginRequest): Pick<PluginRequest, "options"> {
  if (options?.terminal === undefined) return {};
  const { terminal: _, ...known } = options;
  return { options: known };
}

/** If a plugin forwards a command from a nested call, copies the command's `lines` format from the nested response. */
function inheritLineFormats(response: Response, called: readonly Response[]): Response {
  const known = called.flatMap(({ items }) => items)
    .flatMap(({ command }) => command?.lines ? [command] : []);
  if (known.length === 0) return response;
  const items = response.items.map((item) => {
    const { command } = item;
    const lines = command?.lines ??
      known.find(({ argv }) => sameJson(argv, command?.argv))?.lines;
    return command === undefined || lines === undefined
      ? item
      : { ...item, command: { ...command, lines } };
  });
  return { items };
}

function checkChain(name: string, callers: readonly string[]): void {
  const chain = [...callers, name].map((each) => `"${each}"`).join(" → ");
  const parts = {
    what: `Cannot call plugin "${name}"`,
    where: { subject: `plugin ${callers.at(-1)}` },
    fix: "Report it to the author of the calling plugin",
  };
  if (callers.includes(name)) {
    fail("PLUGIN_CYCLE", { ...parts, why: `The plugins call each other in a cycle: ${chain}` });
  }
  if (callers.length >= depthMax) {
    const why = `Plugin calls may be nested at most ${depthMax} deep: ${chain}`;
    fail("PLUGIN_DEPTH", { ...parts, why });
  }
}

function decodeResponse(output: Uint8Array, request: Request): Response {
  try {
    const text = new TextDecoder("utf-8", { fatal: true }).decode(output);
    const ids = request.items.map((item) => item.id);
    return readResponse(JSON.parse(text), request.verb, ids, request.contract);
  } catch (error) {
    const isMalformed = error instanceof ShapeError || error instanceof SyntaxError ||
      error instanceof TypeError;
    if (!isMalformed) throw error;
    fail("PLUGIN_ANSWER", {
      what: "Its answer cannot be read",
      why: output.length === 0 ? "It is empty" : error.message,
      fix: "Report it to the author of the plugin",
    });
  }
}

/** Adds the plugin, verb and items to an error, because the code that threw the error knew only the cause. */
function withCallContext(error: unknown, { plugin, request }: Invocation): unknown {
  if (!(error instanceof ProblemError)) return error;
  const { problem } = error;
  if (problem.where?.path !== undefined) return error;
  const { name } = plugin.manifest;
  const items = error instanceof ItemProblemError ? `"${error.item}"` : listItems(request);
  const refusal = problem.code === "PLUGIN_REFUSED" ? refusals[request.verb] : undefined;
  const what = problem.code === "PLUGIN_CANNOT_CHECK"
    ? `Cannot check the state of ${items}`
    : refusal?.(items) ?? `Plugin "${name}" cannot ${request.verb} ${items}`;
  const complete: Problem = {
    ...problem,
    what: problem.what === "" ? what : `${what}: ${lowerFirst(problem.what)}`,
    where: {
      ...problem.where,
      host: request.host.id,
      subject: `plugin ${name}`,
      path: `${request.verb} ${items}`,
    },
  };
  return new ProblemError(complete);
}

function listItems({ items }: PluginRequest): string {
  const ids = items.slice(0, 3).map((item) => `"${item.id}"`).join(", ");
  return items.length > 3 ? `${ids} and ${items.length - 3} more` : ids || "anything";
}
