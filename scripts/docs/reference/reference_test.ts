import assert from "node:assert/strict";
import { operations } from "../../../core/api/mod.ts";
import { problemCodes } from "../../../core/base/mod.ts";
import { helpPage, loadRoutes, subcommandsOf } from "../../../core/cli/help/mod.ts";
import { walkFiles } from "../../lib/walk_files.ts";
import { manPages } from "../man_pages.ts";
import { readReference, toMarkdown } from "./mod.ts";
import { code, paragraphs, terms } from "./page.ts";

const root = new URL("../../..", import.meta.url).pathname;
const edition = { version: "1.2.3", date: "2026-01-02" };

Deno.test("the reference covers commands, types, problem codes, API routes and metrics", async (test) => {
  const reference = await readReference();

  await test.step("nested commands and inherited properties are listed", () => {
    const cluster = reference.commands.pages.find(({ name }) => name === "cluster")!;
    assert.match(toMarkdown(cluster), /^### cluster token create\n[^#]*`--single-use`/m);
    const types = reference.types.groups.flatMap(({ pages }) => pages);
    assert.equal(new Set(types.map(({ path }) => path)).size, types.length, "paths are unique");
    const container = toMarkdown(types.find(({ title }) => title === "Container")!);
    assert.match(container, /```yaml\n[^]*`registry_login`[^]*`memory_limit`/);
  });

  await test.step("grouped lists have the help's groups, with every command and option", async () => {
    const routes = await loadRoutes();
    const index = toMarkdown(reference.commands.index);
    assert.match(index, /^## Deploy and run\n[^#]*\(service\.md#service-deploy\)/m);
    for (const { name } of subcommandsOf(routes)) assert.ok(index.includes(`(${name}.md)`), name);
    const page = toMarkdown(reference.commands.pages.find(({ name }) => name === "service")!);
    assert.match(page, /^## service deploy\n[^#]*^Rolling update:\n[^#]*`--hold`/m);
    const service = subcommandsOf(routes).find(({ name }) => name === "service")!;
    for (const { name, target } of subcommandsOf(service.target)) {
      assert.ok(page.includes(`(#service-${name})`), name);
      const section = page.split("\n## ").find((each) => each.startsWith(`service ${name}\n`))!;
      for (const [option] of helpPage(target, ["service", name]).options) {
        assert.ok(section.includes(`| \`${option.trim()}\` |`), `${name} ${option}`);
      }
    }
  });

  await test.step("every problem code and API route has a heading", () => {
    const text = toMarkdown(reference.problemCodes) + toMarkdown(reference.apiRoutes);
    const routes = Object.values(operations).map(({ method, path }) => `${method} ${path}`);
    const names = [...Object.keys(problemCodes), ...routes];
    assert.deepEqual(names.filter((name) => !text.includes(`\n### ${name}\n`)), []);
  });

  await test.step("every metric that the agent's code names is listed", () => {
    const text = toMarkdown(reference.metrics);
    const names = [...walkFiles(root, ["core/agent"], ".ts")]
      .filter((path) => !path.endsWith("_test.ts"))
      .flatMap((path) =>
        Deno.readTextFileSync(root + path).match(/(?<=name: ")khutulun_\w+/g) ?? []
      );
    assert.ok(names.length > 20, "the metrics were found");
    names.push(
      "khutulun_host_cpu_usage_ratio",
      "khutulun_host_disk_usage_ratio",
      "process_cpu_seconds_total",
    );
    assert.deepEqual(names.filter((name) => !text.includes(`### ${name}`)), []);
  });

  await test.step("each top-level command has a man page, and the pages are ASCII", () => {
    const pages = manPages(reference, edition);
    assert.match(pages.get("man1/khutulun.1")!, /^\.TH KHUTULUN 1 2026-01-02 "khutulun 1\.2\.3"\n/);
    assert.equal(pages.size, reference.commands.pages.length + 5);
    for (const [path, text] of pages) assert.match(text, /^[ -~\n]+$/, path);
  });

  await test.step("Markdown and roff syntax in a text is escaped", () => {
    const blocks = [
      ...paragraphs(".hidden *-*-* <b> a_b `_x_`…"),
      ...terms("Option", [["--a|b", "a \\ b"]]),
      code("text", ".x"),
    ];
    const page = { path: "metrics", title: "Title", blocks };
    const markdown = toMarkdown(page);
    assert.ok(markdown.includes(".hidden \\*-\\*-\\* \\<b> a_b `_x_`…"), markdown);
    assert.ok(markdown.includes("| `--a\\|b` | a \\\\ b |"), markdown);
    const roff = manPages({ ...reference, metrics: page }, edition).get("man7/khutulun-metrics.7")!;
    assert.ok(roff.includes(String.raw`\&.hidden *\-*\-* <b> a_b \fB_x_\fR\[u2026]`), roff);
    assert.ok(roff.includes("\na \\e b\n.PP\n.RS 4\n.nf\n\\&.x\n"), roff);
  });
});
