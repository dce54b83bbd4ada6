import { deepEqual, throws } from "node:assert/strict";
import { readDriftReport } from "./drift_report.ts";

const manifest = {
  commands: [{ kind: "observe", words: ["list"] }, { kind: "change", words: ["reload", "*"] }],
  reads: ["/proc/*/comm"],
  writes: [],
};

const read = (data) => readDriftReport({ lost: [], ...data }, manifest, {});
const faults = (...repair) => [{ id: "a", title: "A", why: "B", resources: [], repair }];

Deno.test("a drift report may name only the commands and files that the manifest allows", () => {
  const watch = { commands: [["list"]], files: ["/proc/7/comm"] };
  const report = read({ watch, faults: faults(["reload", "web"]) });
  deepEqual([report.watch, report.faults[0].repair], [watch, [["reload", "web"]]]);
  throws(() => read({ faults: faults(["reload"]) }), /faults\[0\]\.repair\[0\].*"change"/);
  throws(() => read({ watch: { commands: [["reload", "web"]] } }), /commands\[0\].*"observe"/);
  throws(() => read({ watch: { files: ["/proc/7/environ"] } }), /files\[0\].*"reads"/);
  throws(() => read({ watch: { commands: Array(17).fill(["list"]) } }), /more than 16/);
});

Deno.test("a drift report with only lost resources watches and repairs nothing", () => {
  const { faults, lost, watch } = read({ lost: ["rule:a"] });
  deepEqual([lost, faults, watch], [["rule:a"], [], { commands: [], files: [] }]);
});
