import { match } from "node:assert/strict";
import { describeFailedBuild } from "./build_output.ts";

Deno.test("a failed build shows the start and the end of its last instruction, and the way to its log", () => {
  const stderr = `STEP 1/2: FROM a\nSTEP 2/2: RUN make\nthe cause\n${
    "noise\n".repeat(50)
  }Error: exit status 2\n`;
  match(
    String(
      describeFailedBuild({ exit: 2, stdout: "", stderr }, { namespace: "team", service: "shop" }),
    ),
    /\): STEP 2\/2: RUN make\nthe cause\n(noise\n){10}\[29 more lines\]\n(noise\n){11}Error: .*\n.* logs team\/shop --build$/,
  );
});
