import { deepEqual } from "node:assert/strict";
import { ComposeHost } from "../support/cli/compose_host.ts";

Deno.test("the pins of all replicas take one command and one reload, when they are added or removed", () =>
  ComposeHost.with(async (it, faults) => {
    const counts = [];
    let reloads = 0;
    const attempt = faults.attempt.bind(faults);
    faults.attempt = (each) => {
      if (/podman (tag|image rm) .*localhost/.test(each.subject)) {
        counts.push(each.subject.match(/localhost/g).length);
      }
      if (each.subject.includes("daemon-reload")) reloads++;
      return attempt(each);
    };
    it.files["compose.yaml"] =
      'services: { web: { image: "example.org/web:1", deploy: { replicas: 4 } } }';
    await it.succeed("service deploy shop compose.yaml");
    await it.succeed("service delete shop");
    deepEqual({ counts, reloads }, { counts: [4, 4], reloads: 2 });
  }));
