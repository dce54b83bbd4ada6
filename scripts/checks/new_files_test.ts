import assert from "node:assert/strict";
import { languageOf } from "./new_files.ts";

Deno.test("languageOf() recognises a script by its suffix or its shebang", () => {
  const cases = [
    ["a/sourced.sh", "x=1\n", "shell"],
    ["a/run", "#!/bin/sh\n", "shell"],
    ["a/run", "#! /bin/bash -e\n", "shell"],
    ["a/run", "#!/usr/bin/env bash\n", "shell"],
    ["a/run", "#!/usr/bin/env -S LC_ALL=C bash -e\n", "shell"],
    ["a/module.py", "", "python"],
    ["a/run", "#!/usr/bin/python3 -IS\n", "python"],
    ["a/run", "#!/usr/bin/env python3.11\n", "python"],
    ["a/run", "#!/usr/bin/env fish\n", undefined],
    ["a/run", "#!/usr/bin/env node\n", undefined],
    ["a/service.yaml", "script: |\n#!/bin/sh\n", undefined],
    ["a/empty", "", undefined],
  ];
  for (const [path, text, language] of cases) {
    assert.equal(languageOf(path, text), language, `${path}: ${text}`);
  }
});

Deno.test("languageOf() recognises the sources of plugins and kits by their folder", () => {
  const cases = [
    ["plugins-wasm/podman/drift/find_drift.ts", "assemblyscript"],
    ["plugin-pdk/assemblyscript/drift.ts", "assemblyscript"],
    ["plugin-pdk/javascript/kit.js", "javascript"],
    ["plugin-pdk/javascript/kit.d.ts", "javascript"],
    ["plugins-wasm/source-folder/run.sh", "shell"],
    ["plugins-wasm/podman/plugin.yaml", undefined],
    ["core/plugin/contract.ts", undefined],
  ];
  for (const [path, language] of cases) assert.equal(languageOf(path, ""), language, path);
});
