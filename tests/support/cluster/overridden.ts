/** Returns a proxy of a port with some methods replaced. */
export function overridden<Port extends object>(port: Port, methods: Partial<Port>): Port {
  return new Proxy(port, {
    get(target, name) {
      const own = methods[name as keyof Port];
      if (own !== undefined) return own;
      const found = target[name as keyof Port];
      return typeof found === "function" ? found.bind(target) : found;
    },
  });
}
