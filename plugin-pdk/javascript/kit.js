/**
 * The kit for JavaScript plugins: `serve({ look, tell, make, remove })`. All items are observed before the first step.
 *
 * `kit.d.ts` documents each function.
 */
(() => {
  const newestContract = 2;
  const { host } = globalThis;
  delete globalThis.host;
  const ask = (name) => (input) => host[name](JSON.stringify(input));

  /** Read-only access to the host, valid until the first step is added. */
  const looking = (facts) => ({
    ...facts,
    exec: (...argv) => ask("exec")({ argv }),
    readFile: (path) => ask("read_file")({ path }),
    digestFile: (path) => ask("read_file")({ path, digestOnly: true }).digest,
    listDirectory: (path) => ask("list_dir")({ path }),
    lookup: (query = {}) => ask("lookup")(query).instances,
    http: ask("http"),
  });

  /** Collects the steps of one item, which run in the order added. */
  const planOf = (item) => {
    const keys = [];
    const step = (name, why, input, more = {}) => {
      let key = more.key ?? `${item.id}: ${why}`;
      while (keys.includes(key)) key += " again";
      const needs = [...more.needs ?? [], ...keys.slice(-1)];
      keys.push(key);
      ask(name)({ ...input, step: { ...more, key, item: item.id, why, needs } });
    };
    return {
      exec: (why, owns, ...argv) => step("exec", why, { argv }, { owns }),
      write: (why, path, mode, text) =>
        step("write_file", why, { path, mode, text }, { owns: [`file:${path}`] }),
      removeFile: (why, path) => step("remove_file", why, { path }),
      step,
    };
  };

  globalThis.callPlugin = (plugin, request) => ask("call_plugin")({ plugin, request });
  globalThis.log = (message, level = "info") => ask("log")({ level, message });
  globalThis.refuse = (item, why) => ask("panic")({ message: `${item.id}: ${why}` });

  const parts = {
    reconcile: (plugin, item, seen) => {
      plugin.make(item, seen, planOf(item));
    },
    observe: () => {},
    remove: (plugin, item, seen) => {
      plugin.remove(item, seen, planOf(item));
    },
  };

  globalThis.serve = (plugin) => {
    globalThis.call = (request) => {
      const { contract, verb, items } = request;
      if (contract > newestContract) {
        throw new Error(
          `the kit supports contracts up to ${newestContract}, but the manifest has ${contract}`,
        );
      }
      if (!(verb in parts)) return { items: plugin[verb]?.(request) ?? [] };
      const host = looking(request.host);
      const seen = plugin.lookAll?.(host, items) ?? items.map((item) => plugin.look(host, item));
      const answers = items.map((item, at) => ({
        ...(verb === "remove" ? { phase: "absent", owned: [] } : plugin.tell(item, seen[at])),
        id: item.id,
      }));
      items.forEach((item, at) => parts[verb](plugin, item, seen[at]));
      return { items: answers };
    };
  };
})();
