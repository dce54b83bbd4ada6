import assert from "node:assert/strict";
import { wrapText } from "./wrap.ts";

Deno.test("wrapText() wraps at spaces, and indents continuation lines to their column", () => {
  const text = [
    "USAGE",
    "  khutulun service deploy NAME [TEMPLATE] [--input NAME=VALUE]...",
    "",
    "Deploy a service, or change it to what is asked for",
    "  -o, --output FORM  Form of the output: table (default) or json",
  ].join("\n");
  assert.equal(
    wrapText(text, 50),
    [
      "USAGE",
      "  khutulun service deploy NAME [TEMPLATE]",
      "      [--input NAME=VALUE]...",
      "",
      "Deploy a service, or change it to what is asked",
      "for",
      "  -o, --output FORM  Form of the output: table",
      "                     (default) or json",
    ].join("\n"),
  );
  assert.equal(wrapText(text, 200), text);
});

Deno.test("wrapText() moves the second column to the next line if space is short, and never breaks a word", () => {
  assert.equal(
    wrapText("  --input NAME=VALUE  Set an input of the template", 40),
    "  --input NAME=VALUE\n        Set an input of the template",
  );
  assert.equal(wrapText(`a ${"b".repeat(50)} c`, 20), `a\n${"b".repeat(50)}\nc`);
});
