import { deepEqual } from "node:assert/strict";
import { toProblem } from "./problem.ts";

Deno.test("the error of a full, read-only or failing disk is not called a defect", () => {
  const codeOf = (code) => toProblem(Object.assign(new Error(code), { code }), "write").code;
  deepEqual(
    ["EROFS", "ENOSPC", "EDQUOT", "EIO", "ENOENT", "constructor", undefined].map(codeOf),
    [...Array(4).fill("BASE_DISK"), ...Array(3).fill("BASE_INTERNAL")],
  );
});
