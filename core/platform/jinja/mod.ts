/**
 * Implements the `Renderer` port with minijinja, compiled to WebAssembly, in a worker thread that can be terminated.
 * This module limits a template's memory, steps and time. The caller determines which values a template can see.
 *
 *     const renderer = new JinjaRenderer();
 *     await renderer.render({ name: "motd.j2", text: "Hello {{ name }}" }, { name: "Ada" });
 *     await renderer.close();
 */
export { JinjaRenderer, type JinjaRendererOptions } from "./jinja_renderer.ts";
