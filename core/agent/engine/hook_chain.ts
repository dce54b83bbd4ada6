// deno-lint-ignore no-explicit-any
type Hook<Hooks, Name extends keyof Hooks> = Extract<Hooks[Name], (...args: any[]) => unknown>;
type Args<Hooks, Name extends keyof Hooks> = Parameters<Hook<Hooks, Name>>;
type Result<Hooks, Name extends keyof Hooks> = ReturnType<Hook<Hooks, Name>>;

/** Calls one hook of every feature that implements it, in the order in which the features were added. */
export class HookChain<Hooks> {
  readonly all: Hooks[];

  constructor(all: readonly Hooks[] = []) {
    this.all = [...all];
  }

  /** Calls synchronous hooks, and returns their results. */
  call<Name extends keyof Hooks>(name: Name, ...args: Args<Hooks, Name>): Result<Hooks, Name>[] {
    return [...this.#invoke(name, args)];
  }

  /** Calls asynchronous hooks one at a time, and returns their results. */
  async run<Name extends keyof Hooks>(
    name: Name,
    ...args: Args<Hooks, Name>
  ): Promise<Awaited<Result<Hooks, Name>>[]> {
    const results: Awaited<Result<Hooks, Name>>[] = [];
    for (const result of this.#invoke(name, args)) results.push(await result);
    return results;
  }

  /** Calls a hook that only one feature implements. Returns `undefined` if no feature does. */
  first<Name extends keyof Hooks>(
    name: Name,
    ...args: Args<Hooks, Name>
  ): Result<Hooks, Name> | undefined {
    return this.#invoke(name, args).next().value ?? undefined;
  }

  *#invoke<Name extends keyof Hooks>(
    name: Name,
    args: Args<Hooks, Name>,
  ): Generator<Result<Hooks, Name>, undefined> {
    for (const hooks of this.all) {
      const hook = hooks[name];
      if (typeof hook === "function") yield hook.apply(hooks, args);
    }
  }
}
