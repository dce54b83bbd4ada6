import type { Renderer } from "../ports/mod.ts";

/** A renderer that returns templates unchanged. Jinja rendering has its own tests. */
export const modelRenderer: Renderer = {
  render: ({ text }) => Promise.resolve(text),
  close: () => Promise.resolve(),
};
