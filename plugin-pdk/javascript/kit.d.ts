/** Type declarations of `kit.js`, for editors. The kit's functions are global, so a plugin needs no imports. */
import type * as contract from "./contract.d.ts";

/** Read-only access to the host, valid until the first step is added. */
interface Host extends contract.HostFacts {
  /** Runs a command that the manifest lists under `observe`. */
  exec(...argv: string[]): contract.ExecOutput;
  readFile(path: string): contract.ReadFileOutput;
  digestFile(path: string): string | undefined;
  listDirectory(path: string): contract.ListDirOutput;
  /** Returns the instances that match a query. The manifest's `sees` limits the scope. */
  lookup(query?: contract.LookupInput): contract.SeenInstance[];
  http(request: contract.HttpInput): contract.HttpOutput;
}

/** The inputs of the changing host functions, by function name. */
interface Effects {
  exec: contract.ExecInput;
  write_file: contract.WriteFileInput;
  remove_file: contract.RemoveFileInput;
  spawn: contract.SpawnInput;
  end: contract.EndInput;
}

/** The steps of one item, which run in the order added. `why` is a short description for users. */
interface Plan {
  /**
   * Adds a command that the manifest lists under `change`. `owns` lists the resources that it creates, such as
   * `directory:/srv/x`.
   */
  exec(why: string, owns: string[], ...argv: string[]): void;
  /** Adds a step that writes a file, which the item then owns. `mode` is octal, such as `"0644"`. */
  write(why: string, path: string, mode: string, text: string): void;
  removeFile(why: string, path: string): void;
  /** Adds a step with custom options: `step("exec", "pull x", { argv, lasting: true }, { owns, fix })`. */
  step<Name extends keyof Effects>(
    name: Name,
    why: string,
    input: Omit<Effects[Name], "step">,
    more?: Partial<Omit<contract.StepHeader, "item" | "why">>,
  ): void;
}

type Verb = (request: contract.Request) => contract.ItemResponse[];

/** The functions of a plugin. `Seen` is the observed state of one item, which `look` returns. */
interface Plugin<Seen> {
  /** Returns the item's observed state. Properties may be missing during removal, so give each a default. */
  look?(host: Host, item: contract.Item): Seen;
  /** Observes all items at once, instead of `look`. */
  lookAll?(host: Host, items: contract.Item[]): Seen[];
  /** Returns the item's status and the resources that it owns. */
  tell(item: contract.Item, seen: Seen): Omit<contract.ItemResponse, "id">;
  /** Adds the steps that bring the item to its desired state, if any. */
  make(item: contract.Item, seen: Seen, plan: Plan): void;
  /** Adds the steps that remove the item. */
  remove(item: contract.Item, seen: Seen, plan: Plan): void;
  place?: Verb;
  interact?: Verb;
  logs?: Verb;
}

declare global {
  /** Registers the plugin's functions. */
  function serve<Seen>(plugin: Plugin<Seen>): void;
  /** Aborts the call because the item's template is invalid. */
  function refuse(item: contract.Item, why: string): never;
  /** Writes to the agent's log. */
  function log(message: string, level?: "debug" | "info" | "warning" | "error"): void;
  /** Calls another plugin that the manifest lists under `calls`. That plugin's steps are added to the same plan. */
  function callPlugin(
    name: string,
    request: contract.CallPluginInput["request"],
  ): contract.Response;
}
