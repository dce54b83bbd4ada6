import {
  digestFile,
  exec,
  ExecResult,
  listDirectory,
  lookup,
  Query,
  ReadFile,
  readFile,
} from "./host";
import { Answer, Host, Item, Request, SeenInstance } from "./messages";
import { Plugin, serve } from "./plugin";
import { Step } from "./step";

/**
 * Base class for simple plugins. Implement four methods: `look` observes the host, `tell` reports an item's status,
 * `make` plans changes, and `remove` plans the removal. The kit observes all items before the first step, as the
 * contract requires.
 *
 *     export function call(): i32 {
 *       return new Folder().serve();
 *     }
 *
 * `Seen` is the class that holds the observed state of one item. For other verbs, or for a removal in several rounds,
 * extend `Plugin`.
 */
export abstract class ItemPlugin<Seen> {
  /** Returns the item's observed state. Properties may be missing during removal, so give each a default. */
  abstract look(host: SeenHost, item: Item): Seen;

  /** Returns the item's status: `ready([…])`, `pending("It is not there")`, or any other `Answer`. */
  abstract tell(item: Item, seen: Seen): Answer;

  /** Adds the steps that bring the item to its desired state. Adds no steps if the item is up to date. */
  abstract make(item: Item, seen: Seen, plan: Plan): void;

  /** Adds the steps that remove the item. */
  abstract remove(item: Item, seen: Seen, plan: Plan): void;

  /** Observes all items. Override this if one command can report on many items. */
  lookAll(host: SeenHost, items: Item[]): Seen[] {
    const seen: Seen[] = [];
    for (let i = 0; i < items.length; i++) seen.push(this.look(host, items[i]));
    return seen;
  }

  /** Handles the current plugin call. */
  serve(): i32 {
    return serve(new ItemCalls<Seen>(this));
  }
}

/** Read-only access to the host, valid until the first step is added. */
export class SeenHost {
  constructor(
    /** The host's id, address, directories (`data`, `runtime`, …) and facts. */
    readonly facts: Host,
  ) {}

  get data(): string {
    return this.facts.data;
  }

  exec(argv: string[]): ExecResult {
    return exec(argv);
  }

  readFile(path: string): ReadFile | null {
    return readFile(path);
  }

  digestFile(path: string): string {
    return digestFile(path);
  }

  listDirectory(path: string): string[] | null {
    return listDirectory(path);
  }

  lookup(query: Query): SeenInstance[] {
    return lookup(query);
  }
}

/**
 * The steps of one item, which run in the order added. `why` is a short description for users, such as "create /srv".
 */
export class Plan {
  private readonly keys: string[] = [];

  constructor(private readonly item: string) {}

  /** Starts a step with custom options: `plan.step("pull x").lasting().exec([…])`. */
  step(why: string): Step {
    let key = `${this.item}: ${why}`;
    while (this.keys.includes(key)) key += " again";
    const step = new Step(key, this.item, why).needingAll(this.keys.slice(-1));
    this.keys.push(key);
    return step;
  }

  /** Adds a command. `owns` lists the resources that the command creates, such as `directory:/srv/x`. */
  exec(why: string, owns: string[], argv: string[]): void {
    this.owning(why, owns).exec(argv);
  }

  /** Adds a step that writes a file, and records the item as the file's owner. */
  write(why: string, path: string, mode: string, text: string): void {
    this.owning(why, [`file:${path}`]).write(path, mode, text);
  }

  /** Adds a step that removes a file. */
  removeFile(why: string, path: string): void {
    this.step(why).remove(path);
  }

  private owning(why: string, owns: string[]): Step {
    const step = this.step(why);
    for (let i = 0; i < owns.length; i++) step.owning(owns[i]);
    return step;
  }
}

/** Reports that an item is in its desired state and owns these resources. */
export function ready(owned: string[]): Answer {
  return new Answer("").phase("ready").owned(owned);
}

/** Reports why an item is not in its desired state yet, and which resources it already owns. */
export function pending(why: string, owned: string[] = []): Answer {
  return new Answer("").phase("pending", why).owned(owned);
}

/** Adapts an `ItemPlugin` to the verbs of the contract. */
class ItemCalls<Seen> extends Plugin {
  constructor(private readonly plugin: ItemPlugin<Seen>) {
    super();
  }

  describe(): string {
    return "";
  }

  override reconcile(request: Request): Answer[] {
    const seen = this.look(request);
    const answers = this.tell(request, seen);
    for (let i = 0; i < seen.length; i++) {
      const item = request.items[i];
      this.plugin.make(item, seen[i], new Plan(item.id));
    }
    return answers;
  }

  override observe(request: Request): Answer[] {
    return this.tell(request, this.look(request));
  }

  override remove(request: Request): Answer[] {
    const seen = this.look(request);
    const answers: Answer[] = [];
    for (let i = 0; i < seen.length; i++) {
      const item = request.items[i];
      this.plugin.remove(item, seen[i], new Plan(item.id));
      answers.push(new Answer(item.id).phase("absent").owned([]));
    }
    return answers;
  }

  private look(request: Request): Seen[] {
    return this.plugin.lookAll(new SeenHost(request.host), request.items);
  }

  private tell(request: Request, seen: Seen[]): Answer[] {
    const answers: Answer[] = [];
    for (let i = 0; i < seen.length; i++) {
      const item = request.items[i];
      const answer = this.plugin.tell(item, seen[i]);
      answer.json.setText("id", item.id);
      answers.push(answer);
    }
    return answers;
  }
}
